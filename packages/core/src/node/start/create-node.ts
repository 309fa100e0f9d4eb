import { warnOfMisspeltOptions } from '../../util/check-options.js';
import type { StateMachine } from '../../state-machine.js';
import type { NodeFor } from '../api.js';
import { Node } from '../node.js';
import { optionNames } from '../options/option-names.js';
import type { RaftNodeOptions } from '../options/options.js';

/**
 * Creates a member of a Raft group. The node does nothing until `start` is called. Throws {@link InvalidArgumentError}
 * for invalid options. `openSession` is available only if the state machine has a `resultCodec` or its results do not
 * need one.
 */
export function createNode<
  Command = Uint8Array,
  Result = unknown,
  Query = unknown,
  Answer = unknown,
  Machine = StateMachine<Command, Result, Query, Answer>,
>(
  options: RaftNodeOptions<Command, Result, Query, Answer> & { readonly stateMachine: Machine },
): NodeFor<Command, Result, Query, Answer, Machine> {
  warnOfMisspeltOptions<object>(options, optionNames);
  return new Node(options);
}
