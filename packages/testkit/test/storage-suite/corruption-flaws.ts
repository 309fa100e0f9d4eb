import { StorageError } from '@raft/core';
import type { Storage } from '@raft/core';
import type { DamagedPart } from '@raft/testkit';
import { over } from './flaws.js';

/** A flaw that a storage shows once its log or snapshot is corrupt. */
export interface DamageFlaw {
  readonly name: string;
  /** Prefixes of the names of the cases that must fail. */
  readonly breaks: readonly string[];
  wrap(storage: Storage, damaged: ReadonlySet<DamagedPart>): Storage;
}

const flipped = (bytes: Uint8Array): Uint8Array => bytes.map((byte, i) => (i === 500 ? byte ^ 1 : byte));

const damage = new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is corrupt');

/** Replaces how the storage reads snapshots. */
const reading = (storage: Storage, read: (chunks: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>): Storage =>
  over(storage, {
    async openSnapshot() {
      const reader = await storage.openSnapshot();
      return reader && { ...reader, size: reader.size, chunks: (offset) => read(reader.chunks(offset)) };
    },
  });

async function* changed(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield flipped(chunk);
}

export const damageFlaws: readonly DamageFlaw[] = [
  {
    name: 'has no checksums',
    breaks: ['a corrupt log', 'a corrupt snapshot'],
    wrap: (storage, damaged) =>
      over(
        reading(storage, (chunks) => (damaged.has('snapshot') ? changed(chunks) : chunks)),
        {
          async entries(from, to, maxBytes) {
            const read = await storage.entries(from, to, maxBytes);
            return damaged.has('log') ? read.map((entry) => ({ ...entry, data: flipped(entry.data) })) : read;
          },
        },
      ),
  },
  {
    name: 'truncates the log at a corrupt entry',
    breaks: ['a corrupt log'],
    wrap: (storage, damaged) =>
      over(storage, {
        async open(identity) {
          const restored = await storage.open(identity);
          if (!damaged.has('log')) return restored;
          await storage.append({ truncateFrom: 15, entries: [] });
          return { ...restored, lastIndex: 14 };
        },
      }),
  },
  {
    name: 'reports corruption only after returning the data',
    breaks: ['a corrupt snapshot'],
    wrap: (storage, damaged) =>
      reading(storage, async function* (chunks) {
        yield* damaged.has('snapshot') ? changed(chunks) : chunks;
        if (damaged.has('snapshot')) throw damage;
      }),
  },
  {
    name: 'rejects appends after reading a corrupt snapshot',
    breaks: ['a corrupt snapshot'],
    wrap: (storage, damaged) =>
      reading(
        over(storage, {
          append: async (batch) => {
            if (damaged.has('snapshot')) throw damage;
            return storage.append(batch);
          },
        }),
        async function* (chunks) {
          if (damaged.has('snapshot')) throw damage;
          yield* chunks;
        },
      ),
  },
];
