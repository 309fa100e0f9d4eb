import { setTimeout as sleep } from 'node:timers/promises';
import { RaftError, StorageError } from '@raft/core';
import type { Entry, LogBatch, Restored, SnapshotReader, SnapshotWriter, Storage } from '@raft/core';

/** A single flaw in an otherwise correct storage. */
export interface Flaw {
  readonly name: string;
  /** Prefixes of the names of the cases that must fail. */
  readonly breaks: readonly string[];
  wrap(storage: Storage): Storage;
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export function over(storage: Storage, changes: Partial<Storage>): Storage {
  return {
    open: (identity) => storage.open(identity),
    append: (batch) => storage.append(batch),
    entries: (from, to, maxBytes) => storage.entries(from, to, maxBytes),
    compact: (through) => storage.compact(through),
    createSnapshot: (meta) => storage.createSnapshot(meta),
    openSnapshot: () => storage.openSnapshot(),
    close: () => storage.close(),
    ...changes,
  };
}

/** Changes the state that `open` restores. */
const restoring = (name: string, breaks: readonly string[], change: (restored: Restored) => Restored): Flaw => ({
  name,
  breaks,
  wrap: (storage) => over(storage, { open: async (identity) => change(await storage.open(identity)) }),
});

const appending = (name: string, breaks: readonly string[], change: (batch: LogBatch) => LogBatch): Flaw => ({
  name,
  breaks,
  wrap: (storage) => over(storage, { append: async (batch) => storage.append(change(batch)) }),
});

const writing = (
  name: string,
  breaks: readonly string[],
  change: (writer: SnapshotWriter) => SnapshotWriter,
): Flaw => ({
  name,
  breaks,
  wrap: (storage) => over(storage, { createSnapshot: async (meta) => change(await storage.createSnapshot(meta)) }),
});

const reading = (
  name: string,
  breaks: readonly string[],
  change: (reader: SnapshotReader, storage: Storage) => SnapshotReader,
): Flaw => ({
  name,
  breaks,
  wrap: (storage) =>
    over(storage, {
      async openSnapshot() {
        const reader = await storage.openSnapshot();
        return reader && change(reader, storage);
      },
    }),
});

function codeOf(error: unknown): string {
  return error instanceof RaftError ? error.code : '';
}

let storesMade = 0;

export const flaws: readonly Flaw[] = [
  restoring('returns a new store id on every open', ['the storeId survives'], (restored) => ({
    ...restored,
    storeId: `store-${++storesMade}`,
  })),
  restoring('uses the same store id for every store', ['the storeId survives'], (restored) => ({
    ...restored,
    storeId: 'the only store',
  })),
  restoring('starts in term 1', ['a new storage is empty'], (restored) => ({
    ...restored,
    hardState: { ...restored.hardState, term: Math.max(1, restored.hardState.term) },
  })),
  restoring('truncates numbers to 32 bits', ['large terms', 'a snapshot retains'], (restored) => ({
    ...restored,
    hardState: { ...restored.hardState, term: restored.hardState.term % 2 ** 32 },
    snapshot: restored.snapshot && { ...restored.snapshot, index: restored.snapshot.index % 2 ** 32 },
  })),
  restoring(
    'forgets the term before the first entry',
    ['compaction removes a prefix', 'a fully compacted log', 'restores a log', 'a reset discards'],
    (restored) => ({
      ...restored,
      terms: restored.terms.map((run, i) => (i === 0 ? { ...run, term: 0 } : run)),
    }),
  ),
  restoring('restores only 100 terms', ['restores a log'], (restored) => ({
    ...restored,
    terms: restored.terms.slice(0, 100),
  })),
  restoring('drops the learners from a snapshot', ['a snapshot retains'], (restored) => ({
    ...restored,
    snapshot: restored.snapshot && {
      ...restored.snapshot,
      configuration: { ...restored.snapshot.configuration, learners: [] },
    },
  })),
  appending(
    'stores every entry as a command',
    ['entries of all types', 'every entry type', 'truncated and compacted'],
    (batch) => ({ ...batch, entries: batch.entries.map((entry): Entry => ({ ...entry, type: 1 })) }),
  ),
  appending(
    'ignores a truncation without replacement entries',
    ['truncation removes a suffix', 'truncating from lastIndex'],
    (batch) => (batch.entries.length > 0 ? batch : { ...batch, truncateFrom: undefined }),
  ),
  appending('ignores log resets', ['a reset discards', 'a reset to a lower index', 'the log continues'], (batch) => ({
    ...batch,
    resetTo: undefined,
  })),
  appending('truncates the data of large entries', ['stores batches of 70,000'], (batch) => ({
    ...batch,
    entries: batch.entries.map((entry) => ({ ...entry, data: entry.data.subarray(0, 1_000_000) })),
  })),
  appending('counts the entries of a batch in 16 bits', ['stores batches of 70,000'], (batch) => ({
    ...batch,
    entries: batch.entries.slice(0, 65_535),
  })),
  {
    name: 'changes its store id after a log reset',
    breaks: ['the storeId survives'],
    wrap(storage) {
      let resets = 0;
      return over(storage, {
        async open(identity) {
          const restored = await storage.open(identity);
          return { ...restored, storeId: `${restored.storeId}${resets || ''}` };
        },
        append(batch) {
          if (batch.resetTo) resets++;
          return storage.append(batch);
        },
      });
    },
  },
  appending(
    'drops a byte from some entries',
    ['random operations match', 'concurrent truncations take', 'compaction during appends'],
    (batch) => ({
      ...batch,
      entries: batch.entries.map((entry) =>
        entry.index % 5 === 3 ? { ...entry, data: entry.data.subarray(1) } : entry,
      ),
    }),
  ),
  {
    name: 'ignores a commit index of 0',
    breaks: ['the last commit index'],
    wrap: (storage) =>
      over(storage, {
        append: async (batch) =>
          batch.hardState?.commitIndex === 0 && batch.entries.length === 0 ? undefined : storage.append(batch),
      }),
  },
  {
    name: 'keeps the first hard state',
    breaks: [
      'the latest hard state',
      'restores the log',
      'concurrent writes of the hard state',
      'entries of all types',
    ],
    wrap(storage) {
      let isKept = false;
      return over(storage, {
        async append(batch) {
          const hardState = isKept ? undefined : batch.hardState && { ...batch.hardState, votedFor: 'n0' };
          isKept ||= hardState !== undefined;
          return storage.append({ ...batch, hardState });
        },
      });
    },
  },
  {
    name: 'drops pending appends on close',
    breaks: ['close waits for pending', 'reads in flight'],
    wrap(storage) {
      let closed = 0;
      return over(storage, {
        async append(batch) {
          const generation = closed;
          await sleep(1);
          if (closed !== generation) throw new StorageError('RAFT_STORAGE_CLOSED', 'closed');
          return storage.append(batch);
        },
        close() {
          closed++;
          return storage.close();
        },
      });
    },
  },
  {
    name: 'does not check the identity on open',
    breaks: ['open rejects another cluster'],
    wrap: (storage) => over(storage, { open: () => storage.open({ clusterId: 'c', nodeId: 'n', groupId: 'g' }) }),
  },
  {
    name: 'stores the vote of a rejected batch',
    breaks: ['an invalid batch changes'],
    wrap: (storage) =>
      over(storage, {
        async append(batch) {
          try {
            await storage.append(batch);
          } catch (error) {
            await storage.append({ hardState: batch.hardState, entries: [] });
            throw error;
          }
        },
      }),
  },
  {
    name: 'acknowledges appends out of order',
    breaks: ['concurrent appends resolve', 'an empty batch', 'concurrent writes of the hard state'],
    wrap(storage) {
      let count = 0;
      return over(storage, {
        async append(batch) {
          const waits = count++ % 2 === 0;
          await storage.append(batch);
          if (waits) await turn();
        },
      });
    },
  },
  {
    name: 'ignores maxBytes',
    breaks: ['a read returns', 'a large log'],
    wrap: (storage) => over(storage, { entries: (from, to) => storage.entries(from, to, Number.MAX_SAFE_INTEGER) }),
  },
  {
    name: 'reuses its read buffer',
    breaks: ['entries that were read', 'truncation removes a suffix'],
    wrap(storage) {
      const buffer = new Uint8Array(4_000_000);
      return over(storage, {
        async entries(from, to, maxBytes) {
          const read = await storage.entries(from, to, maxBytes);
          return read.map((entry) => {
            buffer.set(entry.data);
            return { ...entry, data: buffer.subarray(0, entry.data.length) };
          });
        },
      });
    },
  },
  {
    name: 'applies a truncating batch in two steps',
    breaks: ['concurrent truncations take', 'each read is consistent'],
    wrap: (storage) =>
      over(storage, {
        async append(batch) {
          if (batch.truncateFrom === undefined) return storage.append(batch);
          await storage.append({ ...batch, truncateFrom: batch.truncateFrom, entries: batch.entries.slice(0, 1) });
          await turn();
          await storage.append({ entries: batch.entries.slice(1) });
        },
      }),
  },
  {
    name: 'never compacts',
    breaks: ['compaction removes a prefix', 'compaction during appends', 'the log accepts appends'],
    wrap: (storage) => over(storage, { compact: async () => {} }),
  },
  {
    name: 'omits concurrently compacted entries from a read',
    breaks: ['a read during a compaction'],
    wrap: (storage) => {
      let first = 1;
      return over(storage, {
        async compact(through) {
          await storage.compact(through);
          first = through + 1;
        },
        async entries(from, to, maxBytes) {
          if (from < first) return storage.entries(from, to, maxBytes);
          await turn();
          return storage.entries(Math.max(from, first), to, maxBytes);
        },
      });
    },
  },
  {
    name: 'rejects every append after one rejection',
    breaks: ['an invalid batch does not affect', 'rejects batches that do not continue'],
    wrap(storage) {
      let refused: Error | undefined;
      return over(storage, {
        async append(batch) {
          await turn();
          if (refused !== undefined) throw refused;
          await storage.append(batch).catch((error: unknown) => {
            refused = error as Error;
            throw error;
          });
        },
      });
    },
  },
  {
    name: 'accepts invalid batches',
    breaks: ['rejects batches that do not continue', 'an invalid batch changes'],
    wrap: (storage) =>
      over(storage, {
        append: (batch) =>
          storage.append(batch).catch((error: unknown) => {
            if (codeOf(error) !== 'RAFT_INVALID_ARGUMENT') throw error;
          }),
      }),
  },
  {
    name: 'returns entries that are not durable yet',
    breaks: ['reads return only durable'],
    wrap(storage) {
      let last = Promise.resolve();
      return over(storage, {
        async append(batch) {
          await storage.append(batch);
          last = last.then(() => sleep(2));
          await last;
        },
      });
    },
  },
  {
    name: 'returns a snapshot before one is committed',
    breaks: ['a snapshot becomes'],
    wrap: (storage) =>
      over(storage, {
        async openSnapshot() {
          const meta = { index: 0, term: 0 } as SnapshotReader['meta'];
          const none: SnapshotReader = { meta, size: 0, async *chunks() {}, close: async () => {} };
          return (await storage.openSnapshot()) ?? none;
        },
      }),
  },
  writing('keeps the caller’s buffers', ['the snapshot writer'], (writer) => {
    const chunks: Uint8Array[] = [];
    return {
      write: async (chunk) => void chunks.push(chunk),
      async commit() {
        for (const chunk of chunks) await writer.write(chunk);
        await writer.commit();
      },
      abort: () => writer.abort(),
    };
  }),
  reading('returns the wrong membership for a snapshot', ['a snapshot becomes', 'a snapshot retains'], (reader) => ({
    ...reader,
    meta: { ...reader.meta, configuration: { ...reader.meta.configuration, voters: ['n9'] } },
    chunks: (offset) => reader.chunks(offset),
    close: () => reader.close(),
  })),
  writing('accepts chunks after a snapshot was aborted', ['an aborted or unfinished'], (writer) => {
    let isAborted = false;
    return {
      write: async (chunk) => (isAborted ? undefined : writer.write(chunk)),
      commit: () => writer.commit(),
      abort: async () => ((isAborted = true), writer.abort()),
    };
  }),
  writing('commits a snapshot twice', ['rejects a second snapshot'], (writer) => {
    let committed: Promise<void> | undefined;
    return {
      write: (chunk) => writer.write(chunk),
      commit: () => (committed ??= writer.commit()),
      abort: () => writer.abort(),
    };
  }),
  writing('commits an aborted snapshot', ['an aborted or unfinished'], (writer) => ({
    ...writer,
    abort: () => writer.commit().catch(() => undefined),
  })),
  {
    name: 'ignores snapshot aborts',
    breaks: ['an aborted snapshot'],
    wrap: (storage) =>
      over(storage, {
        async createSnapshot(meta) {
          const writer = await storage.createSnapshot(meta);
          return { ...writer, abort: async () => {} };
        },
      }),
  },
  {
    name: 'accepts concurrent and outdated snapshots',
    breaks: ['rejects a second snapshot'],
    wrap: (storage) =>
      over(storage, {
        createSnapshot: (meta) =>
          storage
            .createSnapshot(meta)
            .catch(() => ({ write: async () => {}, commit: async () => {}, abort: async () => {} })),
      }),
  },
  {
    name: 'acknowledges a snapshot commit that close interrupted',
    breaks: ['a snapshot commit', 'a snapshot being written'],
    wrap: (storage) =>
      over(storage, {
        async createSnapshot(meta) {
          const writer = await storage.createSnapshot(meta);
          return { ...writer, commit: () => turn().then(() => writer.commit().catch(() => undefined)) };
        },
      }),
  },
  {
    name: 'writes a new snapshot into the one being committed',
    breaks: ['a snapshot created'],
    wrap(storage) {
      let committing: SnapshotWriter | undefined;
      return over(storage, {
        async createSnapshot(meta) {
          if (committing) return { ...committing, commit: async () => {} };
          const writer = await storage.createSnapshot(meta);
          const commit = async (): Promise<void> => {
            committing = writer;
            for (let i = 0; i < 5; i++) await turn();
            await writer.commit().finally(() => (committing = undefined));
          };
          return { ...writer, commit };
        },
      });
    },
  },
  {
    name: 'rejects appends while a snapshot is being written',
    breaks: ['the log accepts appends'],
    wrap(storage) {
      let isWriting = false;
      return over(storage, {
        async createSnapshot(meta) {
          isWriting = true;
          const writer = await storage.createSnapshot(meta);
          return { ...writer, commit: () => writer.commit().finally(() => (isWriting = false)) };
        },
        async append(batch) {
          if (isWriting) throw new StorageError('RAFT_STORAGE_IO', 'a snapshot is being written');
          return storage.append(batch);
        },
      });
    },
  },
  reading('ignores the snapshot read offset', ['a snapshot can be read', 'two readers can read'], (reader) => ({
    ...reader,
    chunks: () => reader.chunks(),
  })),
  reading('switches open readers to the newest snapshot', ['an open reader survives'], (reader, storage) => ({
    ...reader,
    async *chunks(offset) {
      const newest = await storage.openSnapshot();
      yield* newest?.chunks(offset) ?? [];
    },
  })),
  reading('identifies snapshots only by index', ['an open reader survives another snapshot'], (reader, storage) => ({
    ...reader,
    async *chunks(offset) {
      const present = await storage.openSnapshot();
      yield* (present?.meta.index === reader.meta.index ? present : reader).chunks(offset);
    },
  })),
  {
    name: 'ends snapshot reads when the log is compacted',
    breaks: ['log compaction does not affect'],
    wrap(storage) {
      let compactions = 0;
      return over(storage, {
        compact(through) {
          compactions++;
          return storage.compact(through);
        },
        async openSnapshot() {
          const reader = await storage.openSnapshot();
          const before = compactions;
          return (
            reader && {
              ...reader,
              async *chunks(offset) {
                for await (const chunk of reader.chunks(offset)) {
                  if (compactions > before) return;
                  yield chunk;
                }
              },
            }
          );
        },
      });
    },
  },
  reading('allows reads from a closed snapshot reader', ['a closed snapshot reader'], (reader) => ({
    ...reader,
    close: async () => {},
  })),
  {
    name: 'shares one read position among all snapshot readers',
    breaks: ['two readers can read'],
    wrap(storage) {
      let shared: AsyncIterator<Uint8Array> | undefined;
      return over(storage, {
        async openSnapshot() {
          const reader = await storage.openSnapshot();
          return (
            reader && {
              ...reader,
              size: reader.size,
              chunks() {
                shared ??= reader.chunks()[Symbol.asyncIterator]();
                const { next } = shared;
                return { [Symbol.asyncIterator]: () => ({ next: () => next.call(shared) }) };
              },
            }
          );
        },
      });
    },
  },
  {
    name: 'accepts appends while closed',
    breaks: ['rejects calls before'],
    wrap: (storage) =>
      over(storage, {
        append: (batch) =>
          storage.append(batch).catch((error: unknown) => {
            if (codeOf(error) !== 'RAFT_STORAGE_CLOSED') throw error;
          }),
      }),
  },
  {
    name: 'allows a second open',
    breaks: ['rejects a second open'],
    wrap(storage) {
      let restored: Restored | undefined;
      return over(storage, {
        async open(identity) {
          restored = await storage.open(identity).catch((error: unknown) => {
            if (codeOf(error) === 'RAFT_STORAGE_IN_USE' && restored) return restored;
            throw error;
          });
          return restored;
        },
      });
    },
  },
];
