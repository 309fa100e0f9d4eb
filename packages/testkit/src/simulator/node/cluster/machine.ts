import type { Applied, StateMachine } from '@raft/core';

export type Machine = StateMachine<Uint8Array, unknown, unknown, unknown>;

export interface MachineWatcher {
  applied(entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void;
  restored?(): void;
}

/** A command, with the cluster's command version at its position in the log. */
export interface VersionedCommand extends Applied<Uint8Array> {
  readonly commandVersion: number;
}

/** The members that a wrapper must have exactly if the wrapped machine has them, because the node checks for them. */
export function optionalMembers<Result, Query, Answer>(
  machine: StateMachine<Uint8Array, Result, Query, Answer>,
): Partial<StateMachine<Uint8Array, Result, Query, Answer>> {
  const { resultCodec, commandVersions, hasIsolatedReads, hasIsolatedSnapshots } = machine;
  return {
    ...(hasIsolatedReads && { hasIsolatedReads }),
    ...(hasIsolatedSnapshots && { hasIsolatedSnapshots }),
    ...(resultCodec && { resultCodec }),
    ...(commandVersions && { commandVersions }),
    ...(machine.upgraded && { upgraded: machine.upgraded.bind(machine) }),
    ...(machine.recovered && { recovered: machine.recovered.bind(machine) }),
    ...(machine.digest && { digest: machine.digest.bind(machine) }),
    ...(machine.attach && { attach: machine.attach.bind(machine) }),
  };
}

/** Applies commands without a node, and upgrades the machine where a node would. `onResult` follows each command. */
export async function replay<Command extends VersionedCommand>(
  machine: Machine,
  commands: readonly Command[],
  onResult?: (command: Command, result: unknown) => Promise<void>,
): Promise<void> {
  let version = 0;
  for (const one of commands) {
    const { index, term, command, commandVersion } = one;
    if (commandVersion > version) await Promise.resolve(machine.upgraded?.((version = commandVersion)));
    const [result] = await machine.apply([{ index, term, command }]);
    await onResult?.(one, result);
  }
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
    ...optionalMembers(machine),
    ...(machine.appliedIndex === undefined ? {} : { appliedIndex: () => machine.appliedIndex!() }),
    ...(machine.sync && { sync: machine.sync.bind(machine) }),
    apply(entries) {
      // The state machine may change the bytes.
      const given = entries.map((entry) => ({ ...entry, command: new Uint8Array(entry.command) }));
      const results = machine.apply(entries);
      return results instanceof Promise ? results.then((all) => report(given, all)) : report(given, results);
    },
    query: (query) => machine.query(query),
    snapshot: () => machine.snapshot(),
    async restore(chunks, index) {
      await machine.restore(chunks, index);
      watcher.restored?.();
    },
  };
}
