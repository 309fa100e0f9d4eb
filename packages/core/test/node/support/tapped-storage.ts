import { memoryStorage } from '@raft/storage-memory';
import type { LogBatch, LogIndex, Storage } from '../../../src/index.js';

/** A storage wrapper that records its calls, and can be made to delay or fail them. */
export interface TappedStorage extends Storage {
  /** The appended batches, in call order. */
  readonly appends: LogBatch[];
  /** The ranges of entries that were read, in call order. */
  readonly reads: { readonly from: LogIndex; readonly to: LogIndex }[];
  readonly isOpen: boolean;
  readonly closes: number;
  /** Stalls later appends: they are written immediately, but do not resolve until `release` is called. */
  hold(): void;
  /** Resolves the stalled appends in order, and stops stalling new ones. */
  release(): void;
  /** Called before each append with its number, starting at 1. If it returns an error, the append rejects with it. */
  failAppend: ((call: number) => Error | undefined) | undefined;
  failRead: (() => Error | undefined) | undefined;
  failClose: (() => Error | undefined) | undefined;
  /** `open` awaits this promise after it has opened the underlying storage. */
  opening: Promise<void> | undefined;
}

/** Simulates a crash between storing a leader's snapshot and resetting the log, which forces a write during startup. */
export function snapshotWithoutLog(storage: TappedStorage): void {
  const { open } = storage;
  const configuration = { voters: ['1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const snapshot = { index: 5, term: 1, configuration, configurationIndex: 1 };
  storage.open = async (identity) => ({ ...(await open(identity)), snapshot });
}

export interface TappedStorageOptions {
  /** Whether to report a storage id, which leaders record in an extra entry. Default false, to keep indexes simple. */
  readonly hasIdentity?: boolean;
}

export function tappedStorage(
  inner: Storage = memoryStorage(),
  { hasIdentity = false }: TappedStorageOptions = {},
): TappedStorage {
  let gate: { readonly opened: Promise<void>; readonly open: () => void } | undefined;
  const storage: TappedStorage & { isOpen: boolean; closes: number } = {
    appends: [],
    reads: [],
    isOpen: false,
    closes: 0,
    failAppend: undefined,
    failRead: undefined,
    failClose: undefined,
    opening: undefined,
    hold() {
      let open = (): void => {};
      const opened = new Promise<void>((resolve) => (open = resolve));
      gate ??= { opened, open };
    },
    release() {
      gate?.open();
      gate = undefined;
    },
    async open(identity) {
      const restored = await inner.open(identity);
      storage.isOpen = true;
      await storage.opening;
      return hasIdentity ? restored : { ...restored, storeId: '' };
    },
    async append(batch) {
      const call = storage.appends.push(batch);
      const error = storage.failAppend?.(call);
      if (error !== undefined) throw error;
      const done = inner.append(batch);
      await gate?.opened;
      await done;
    },
    async entries(from, to, maxBytes) {
      storage.reads.push({ from, to });
      const error = storage.failRead?.();
      if (error !== undefined) throw error;
      return inner.entries(from, to, maxBytes);
    },
    compact: (through) => inner.compact(through),
    createSnapshot: (meta) => inner.createSnapshot(meta),
    openSnapshot: () => inner.openSnapshot(),
    async close() {
      storage.closes++;
      await inner.close();
      storage.isOpen = false;
      const error = storage.failClose?.();
      if (error !== undefined) throw error;
    },
  };
  return storage;
}
