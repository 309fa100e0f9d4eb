import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@raft/core';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { storageSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { SimulatedDisk } from './support/simulated-disk.js';

const segmentBytes = 128 * 1024;

/** Flips a bit in the data section of a segment or snapshot file. */
function flip(bytes: Buffer): void {
  bytes[5000]! ^= 1;
}

testSuite(
  storageSuite({
    name: 'storage-file',
    supports: { damage: true },
    open() {
      const directory = mkdtempSync(join(tmpdir(), 'raft-storage-file-'));
      const made: Storage[] = [];
      return {
        storage() {
          const storage = fileStorage({ directory, segmentBytes });
          made.push(storage);
          return storage;
        },
        async damage(part) {
          const name = readdirSync(directory).find((each) => each.endsWith(`.${part}`));
          const path = join(directory, name!);
          const bytes = readFileSync(path);
          flip(bytes);
          writeFileSync(path, bytes);
        },
        async dispose() {
          for (const storage of made) await storage.close();
          rmSync(directory, { recursive: true });
        },
      };
    },
  }),
);

testSuite(
  storageSuite({
    name: 'storage-file on a simulated disk',
    supports: { crash: true, fullDisk: true, faultyDisk: true, damage: true },
    open() {
      const disk = new SimulatedDisk(seededRandom(1));
      return {
        disk,
        storage: () => fileStorage({ directory: '/data', segmentBytes, fileSystem: disk.fileSystem() }),
        async dispose() {},
        crash: async () => disk.crash(),
        damage: async (part) =>
          disk.damage(
            [...disk.files.keys()].find((path) => path.endsWith(`.${part}`))!,
            flip,
          ),
        fill: async () => void (disk.capacity = disk.used),
        free: async () => void (disk.capacity = Number.POSITIVE_INFINITY),
      };
    },
  }),
);
