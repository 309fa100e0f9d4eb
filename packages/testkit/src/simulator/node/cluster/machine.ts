import type { Applied, StateMachine } from '@raft/core';

export type Machine = StateMachine<Uint8Array, unknown, unknown, unknown>;

export interface MachineWatcher {
  applied(entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void;
  restored(): void;
}

/** Wraps a state machine so that the watcher observes all applied commands and restored snapshots. */
export function watchMachine<Result, Query, Answer>(
  machine: StateMachine<Uint8Array, Result, Query, Answer>,
  watcher: MachineWatcher,
): StateMachine<Uint8Array, Result, Query, Answer> {
  const report = (entries: readonly Applied<Uint8Array>[], results: readonly Result[]): readonly Result[] => {
    watcher.applied(entries, results);
    return results;
  };
  return {
    ...(machine.resultCodec === undefined ? {} : { resultCodec: machine.resultCodec }),
    ...(machine.appliedIndex === undefined ? {} : { appliedIndex: () => machine.appliedIndex!() }),
    apply(entries) {
      const results = machine.apply(entries);
      return results instanceof Promise ? results.then((all) => report(entries, all)) : report(entries, results);
    },
    query: (query) => machine.query(query),
    snapshot: () => machine.snapshot(),
    async restore(chunks, index) {
      await machine.restore(chunks, index);
      watcher.restored();
    },
  };
}
