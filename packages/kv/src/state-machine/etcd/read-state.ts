import type { LogIndex } from '@raft/core';
import { fromBinary } from '../../bytes.js';
import type { History } from '../history.js';
import type { KvStore } from '../store.js';
import { type KeySource, rangeOf } from './key-view.js';
import type { EtcdKeys, EtcdOperation } from './types.js';

/** The state that a request reads. */
export interface ReadState {
  readonly keys: KeySource;
  readonly history: Pick<History, 'after'>;
  readonly revision: LogIndex;
  readonly oldestReadable: LogIndex;
}

/** An empty etcd has revision 1. No write gets that revision here, because a log begins with a configuration. */
export function revisionOf(store: KvStore): LogIndex {
  return Math.max(1, store.history.latest);
}

/** Valid until the store changes. */
export function liveState(store: KvStore): ReadState {
  const { map, history, oldestReadable } = store;
  return { keys: map, history, revision: revisionOf(store), oldestReadable };
}

/** Keeps the current state readable for one operation while the store changes, until it is closed. */
export function frozenState(store: KvStore, operation: EtcdOperation): ReadState & { close(): void } {
  const selections = selectionsOf(operation);
  // Only the live index can count keys without reading them, so do that now, in one pass for all ranges.
  const ranges = selections.flatMap((keys) => rangeOf(keys) ?? []);
  const ranks = store.map.ranksOf(ranges.flatMap(({ start, end }) => [start, end]));
  const count: KeySource['count'] = ({ start, end }) => ranks.get(end)! - ranks.get(start)!;
  const history = store.history.freeze(selections.flatMap(({ revision = 0 }) => (revision > 0 ? revision : [])));
  const map = store.map.freeze();
  return {
    ...liveState(store),
    history,
    keys: {
      count,
      find: (bytes, start, end) => map.find(bytes, start, end),
      get: (key) => map.find(fromBinary(key), 0, key.length),
      cursorAt(range) {
        const items = map.scan(range.start, count(range));
        return { next: () => items.next().value };
      },
    },
    close() {
      map.close();
      store.onFreed?.();
    },
  };
}

function selectionsOf({ range, txn }: EtcdOperation): (EtcdKeys & { readonly revision?: number })[] {
  if (range) return [range];
  return txn ? [...txn.compare, ...[...txn.success, ...txn.failure].flatMap(selectionsOf)] : [];
}
