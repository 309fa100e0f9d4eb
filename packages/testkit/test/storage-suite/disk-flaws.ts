import { RaftError } from '@raft/core';
import type { Storage } from '@raft/core';
import type { File, FileSystem } from '@raft/storage-file';
import { over } from './flaws.js';

/** A flaw that shows only on a disk that is full, fails or loses power. */
export interface DiskFlaw {
  readonly name: string;
  /** Prefixes of the names of the cases that must fail. */
  readonly breaks: readonly string[];
  fileSystem?(real: FileSystem): FileSystem;
  /** `isFull` returns whether the world's disk is full. */
  wrap?(storage: Storage, isFull: () => boolean): Storage;
}

function withFiles(real: FileSystem, change: (file: File) => File): FileSystem {
  return { ...real, open: async (path, mode) => change(await real.open(path, mode)) };
}

function isFullError(error: unknown): boolean {
  return error instanceof RaftError && error.code === 'RAFT_STORAGE_FULL';
}

export const diskFlaws: readonly DiskFlaw[] = [
  {
    name: 'acknowledges before anything is synced',
    breaks: [
      'acknowledged entries',
      'a vote written',
      'acknowledged truncations and resets',
      'entries retained by a compaction',
      'a committed snapshot',
      'a crash loses no acknowledged batch',
      'no acknowledged write is lost, whichever disk operation fails: kill',
      'no acknowledged write is lost, whichever disk operation fails: torn write',
      'survives a second crash',
    ],
    fileSystem: (real) => ({
      ...real,
      open: async (path, mode) => ({
        ...(await real.open(path, mode === 'durable' ? 'write' : mode)),
        sync: async () => {},
      }),
      syncDirectory: async () => {},
    }),
  },
  {
    name: 'treats a failed write as successful',
    breaks: [
      'no acknowledged write is lost, whichever disk operation fails: EIO once',
      'no acknowledged write is lost, whichever disk operation fails: EIO for ever',
      'no acknowledged write is lost, whichever disk operation fails: ENOSPC once',
      'no acknowledged write is lost, whichever disk operation fails: ENOSPC for ever',
    ],
    fileSystem: (real) =>
      withFiles(real, (file) => ({
        ...file,
        write: (source, position) => file.write(source, position).catch(() => source.length),
      })),
  },
  {
    name: 'keeps compacting after a failed write',
    breaks: [
      'no acknowledged write is lost, whichever disk operation fails: EIO once',
      'no acknowledged write is lost, whichever disk operation fails: EIO for ever',
    ],
    wrap(storage) {
      let hasFailed = false;
      return over(storage, {
        append: (batch) =>
          storage.append(batch).catch((error: unknown) => {
            hasFailed = !isFullError(error);
            throw error;
          }),
        compact: async (through) => (hasFailed ? undefined : storage.compact(through)),
      });
    },
  },
  {
    name: 'ignores short writes',
    breaks: ['no acknowledged write is lost, whichever disk operation fails: short write'],
    fileSystem: (real) =>
      withFiles(real, (file) => ({
        ...file,
        write: (source, position) => file.write(source, position).then(() => source.length),
      })),
  },
  {
    name: 'acknowledges some batches that the full disk rejected',
    breaks: ['a full disk', 'a storage closed'],
    wrap(storage) {
      let count = 0;
      return over(storage, {
        append: (batch) =>
          storage.append(batch).catch((error: unknown) => {
            if (!isFullError(error) || count++ % 2 === 1) throw error;
          }),
      });
    },
  },
  {
    name: 'truncates the log for a rejected batch',
    breaks: ['a rejected batch'],
    wrap: (storage) =>
      over(storage, {
        async append(batch) {
          try {
            await storage.append(batch);
          } catch (error) {
            await storage.append({ truncateFrom: batch.truncateFrom, entries: [] });
            throw error;
          }
        },
      }),
  },
  {
    name: 'drops votes while the disk is full',
    breaks: ['a commit index that is reset', 'a vote on a full disk'],
    wrap: (storage, isFull) =>
      over(storage, {
        append: async (batch) => (isFull() && batch.entries.length === 0 ? undefined : storage.append(batch)),
      }),
  },
  {
    name: 'loses the current snapshot when the disk is full',
    breaks: ['a snapshot that runs out of space'],
    wrap: (storage, isFull) =>
      over(storage, { openSnapshot: async () => (isFull() ? undefined : storage.openSnapshot()) }),
  },
];
