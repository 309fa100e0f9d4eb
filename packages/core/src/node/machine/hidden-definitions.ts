import { InvalidArgumentError } from '../../errors.js';
import type { LogIndex } from '../../types.js';
import type { MachineHosts } from './hosts.js';
import { traitsOf } from './traits.js';

// A node finds a definition's traits through the state machine or one of its codecs. If a wrapper hides all of those, the node would
// log commands, and every member would run them. Such a definition shows itself only when the node's calls reach it.
// So if the start does not detect it, the first command fails, or stops the node.

type Call = 'create' | 'encode' | 'apply';

/** Rises whenever a definition encodes or applies commands. */
export const definitionCalls: { count: number } = { count: 0 };
/** The calls of definitions that should log rows, but that no node knows. A restore counts as `apply`. `lastIndex` is where the latest batch began. */
export const hiddenCalls: Record<Call | 'lastIndex', number> = { create: 0, encode: 0, apply: 0, lastIndex: 0 };

export function noteCall(call: Call, logsRows: boolean, hosts: MachineHosts, index: LogIndex = 0): void {
  if (call !== 'create') definitionCalls.count++;
  if (!logsRows || hosts.size > 0) return;
  hiddenCalls[call]++;
  if (call === 'apply') hiddenCalls.lastIndex = index;
}

/** A client's instance of a definition runs no commands, even if the factory of another state machine has created it. */
export const noteClient = (): void => void hiddenCalls.create--;

export const hiddenDefinitionError = (): InvalidArgumentError =>
  new InvalidArgumentError(
    "a wrapper hides the codecs of a definition, so the node cannot log its rows; use spread syntax, as in { ...machine, attach }, or set replicate: 'commands' in every version; see docs/library/state-machines.md#wrappers",
  );

/** Throws {@link InvalidArgumentError} if `create` wraps a new instance of a definition in this way. */
export function createUnhidden<Machine>(create: () => Machine): Machine {
  const before = hiddenCalls.create;
  const machine = create();
  if (hiddenCalls.create > before && traitsOf(Object(machine)).hosts === undefined) throw hiddenDefinitionError();
  return machine;
}
