import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, describe, test } from 'vitest';
import { levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { seed as firstSeed } from '../../../tests/support/seed.js';
import { isLong, sweepStep } from '../../../tests/support/tier.js';
import { makeLoopDisk } from '../../storage-file/test/support/loop-disk.js';
import { contentOf, identity } from './support/model.js';
import { WriterProcess } from './support/writer-process.js';

// These tests use real failures: killed processes, file system shutdowns and a full file system. See
// faults.long.test.ts for faults in individual operations.

const kills = isLong ? 200 / sweepStep : 8;
const disks = [
  { kind: 'xfs', cuts: isLong ? 200 / sweepStep : 10 },
  { kind: 'ext4', cuts: isLong ? 200 / sweepStep : 5 },
] as const;
let root: string;

beforeEach(() => void (root = temporaryDirectory()));

function run(command: string, ...args: string[]): void {
  const { status, stderr, error } = spawnSync(command, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr ?? String(error)}`);
}

/** Tries to mount a file system and returns a skip reason if that fails. */
function skipReason(mount: () => void): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'requires root on Linux to mount a file system';
  try {
    mount();
    return undefined;
  } catch (error) {
    return String(error);
  }
}

describe('storage-level: crashes', { timeout: isLong ? 7_200_000 : 600_000 }, () => {
  test(`loses no acknowledged write when the process is killed ${kills} times while writing`, async () => {
    const writer = new WriterProcess(join(root, 'data'));
    let steps = 0;
    for (let seed = firstSeed; seed < firstSeed + kills; seed++) {
      await writer.start(seed);
      await sleep((seed * 97) % 400);
      steps += await writer.kill();
      await writer.verify(`seed ${seed}`);
    }
    console.log(`level: ${kills} processes killed, ${steps} steps acknowledged, none lost`);
    assert.ok(steps > 0);
  });

  test.for(disks)(
    'loses no acknowledged write when $kind is shut down $cuts times without a flush',
    async ({ kind, cuts }, context) => {
      const disk = makeLoopDisk(kind);
      if (typeof disk === 'string') return context.skip(disk);
      try {
        const writer = new WriterProcess(join(disk.path, 'data'));
        let steps = 0;
        for (let seed = firstSeed; seed < firstSeed + cuts; seed++) {
          await writer.start(seed);
          await sleep((seed * 97) % 200);
          writer.ignoreLaterAcks();
          await disk.cutPower();
          steps += await writer.kill();
          await disk.restorePower();
          await writer.verify(`seed ${seed}`);
        }
        console.log(`level: ${kind} shut down ${cuts} times, ${steps} steps acknowledged, none lost`);
      } finally {
        disk.remove();
      }
    },
  );

  test('on a full file system, rejects writes early with a reserve and fails without one, but loses no data', async (context) => {
    const place = join(root, 'place');
    mkdirSync(place);
    const reason = skipReason(() => run('mount', '-t', 'tmpfs', '-o', 'size=64m', 'tmpfs', place));
    if (reason !== undefined) return context.skip(reason);
    try {
      const directory = join(place, 'data');
      // The reserve must hold a compaction of everything that fits beside it, or LevelDB can fill the disk itself.
      const reserveBytes = 40 * 1024 * 1024;
      let storage = levelStorage({ directory, reserveBytes });
      await storage.open(identity);
      let last = 0;
      const append = async (): Promise<void> => {
        // Use random data so that LevelDB cannot compress it.
        await storage.append({ entries: [{ index: last + 1, term: 1, type: 1, data: randomBytes(100_000) }] });
        last++;
      };
      const untilRefused = async (): Promise<unknown> => {
        for (;;) {
          const error = await append().catch((reason: unknown) => reason);
          if (error !== undefined) return error;
        }
      };
      assert.equal(((await untilRefused()) as { code?: string }).code, 'RAFT_STORAGE_FULL');
      // Votes can still be written, and reads still work.
      await storage.append({ hardState: { term: 2, votedFor: 'n2', commitIndex: 0 }, entries: [] });
      assert.equal((await storage.entries(1, 1, 1)).length, 1);
      await storage.close();

      // Simulate another application using up the remaining space.
      storage = levelStorage({ directory, reserveBytes: 0 });
      await storage.open(identity);
      const other = join(place, 'other');
      assert.throws(() => {
        for (let i = 0; ; i++) writeFileSync(`${other}-${i}`, Buffer.alloc(1024 * 1024));
      }, /ENOSPC/);
      const error = (await untilRefused()) as { code?: string; message: string };
      assert.equal(error.code, 'RAFT_STORAGE_IO');
      assert.match(error.message, /No space left on device.*free some space/i);
      await assert.rejects(append());
      await storage.close().catch(() => undefined);
      for (let i = 0; i < 64; i++) rmSync(`${other}-${i}`, { force: true });
      storage = levelStorage({ directory, reserveBytes: 0 });
      const restored = await storage.open(identity);
      assert.ok(restored.lastIndex >= last, `entry ${last} was acknowledged, the last one is ${restored.lastIndex}`);
      assert.deepEqual(restored.hardState, { term: 2, votedFor: 'n2', commitIndex: 0 });
      await contentOf(storage, restored);
      await storage.close();
    } finally {
      run('umount', place);
    }
  });
});
