import type { StorageWorld } from '@raft/testkit';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Storage } from '@raft/core';

/**
 * Copies a directory, retrying until its file list is unchanged during the copy. LevelDB creates and removes files in
 * the background, which would make the copy inconsistent.
 */
function copyQuiet(from: string, to: string): void {
  const names = (): string => readdirSync(from, { recursive: true }).join();
  for (let attempt = 1; ; attempt++) {
    const before = names();
    try {
      cpSync(from, to, { recursive: true });
      if (names() === before) return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || attempt > 50) throw error;
    }
    rmSync(to, { recursive: true, force: true });
  }
}

/** Corrupts the largest database file, which holds the entries or the snapshot that the test wants to corrupt. */
function damageLargest(directory: string): void {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(log|ldb)$/.test(name),
  );
  const files = names.map((name) => join(directory, name)).map((path) => ({ path, bytes: readFileSync(path) }));
  const { path, bytes } = files.toSorted((a, b) => b.bytes.length - a.bytes.length)[0]!;
  bytes[bytes.length >> 1]! ^= 1;
  writeFileSync(path, bytes);
}

/**
 * Creates environments for the conformance suite. `make` returns a storage factory for a directory and a free space
 * function.
 */
export function worlds(
  make: (directory: string, freeBytes: () => Promise<number>) => () => Storage,
): () => StorageWorld {
  return () => {
    const root = mkdtempSync(join(tmpdir(), 'raft-storage-level-'));
    const made: Storage[] = [];
    let free = Number.POSITIVE_INFINITY;
    let life = 1;
    let place = make(join(root, '1'), async () => free);
    return {
      storage() {
        const storage = place();
        made.push(storage);
        return storage;
      },
      async dispose() {
        for (const storage of made) await storage.close();
        rmSync(root, { recursive: true });
      },
      // Copying the files while no write is in flight is equivalent to killing the process. See crash.long.test.ts for
      // kills during writes.
      async crash() {
        await made.at(-1)?.append({ entries: [] });
        copyQuiet(join(root, `${life}`), join(root, `${life + 1}`));
        life++;
        place = make(join(root, `${life}`), async () => free);
      },
      damage: async () => damageLargest(join(root, `${life}`)),
      fill: async () => void (free = 0),
      free: async () => void (free = Number.POSITIVE_INFINITY),
    };
  };
}
