import { InvalidArgumentError } from '../../errors.js';
import type { LogIndex } from '../../types.js';
import type { MachineHosts } from './hosts.js';
import { traitsOf } from './traits.js';

// A node finds a definition's traits through the state machine or one of its codecs. If a wrapper hides all of those, the node would
// log commands, and every member would run them. The wrapper may also replace every argument and result, so no value can carry a mark
// through it. Instead, the node opens a `DefinitionWatch` around its call, and a definition marks that watch when the call reaches it.
// If the start does not detect the definition, the first command fails, or stops the node.

type Call = 'create' | 'encode' | 'apply';

let openWatch: DefinitionWatch | undefined;

/** The first index of the latest batch that a hidden definition has applied. It detects a wrapper that awaits before it forwards. */
export let latestHiddenBatch: { readonly index: LogIndex } | undefined;

/** What definitions have done during one synchronous call. */
export class DefinitionWatch {
  /** Whether any definition has encoded or applied commands. */
  isReached = false;
  /** The calls of definitions that should log rows, but that no node knows. A restore counts as `apply`. */
  readonly hidden: Record<Call, number> = { create: 0, encode: 0, apply: 0 };
  clients = 0;
}

export function watching<T>(watch: DefinitionWatch, task: () => T): T {
  const outer = openWatch;
  openWatch = watch;
  try {
    return task();
  } finally {
    openWatch = outer;
  }
}

export function noteCall(call: Call, logsRows: boolean, hosts: MachineHosts, index: LogIndex = 0): void {
  const isHidden = logsRows && hosts.size === 0;
  if (isHidden && call === 'apply') latestHiddenBatch = { index };
  if (openWatch === undefined) return;
  if (call !== 'create') openWatch.isReached = true;
  if (isHidden) openWatch.hidden[call]++;
}

/** A client's instance of a definition runs no commands, even if the factory of another state machine has created it. */
export function noteClient(): void {
  if (openWatch !== undefined) openWatch.clients++;
}

export const hiddenDefinitionError = (): InvalidArgumentError =>
  new InvalidArgumentError(
    "a wrapper hides the codecs of a definition, so the node cannot log its rows; use spread syntax, as in { ...machine, attach }, or set replicate: 'commands' in every version; see docs/library/state-machines.md#wrappers",
  );

/** Throws {@link InvalidArgumentError} if `create` wraps a new instance of a definition in this way. */
export function createUnhidden<Machine>(create: () => Machine): Machine {
  const watch = new DefinitionWatch();
  const machine = watching(watch, create);
  if (watch.hidden.create > watch.clients && traitsOf(Object(machine)).hosts === undefined)
    throw hiddenDefinitionError();
  return machine;
}
