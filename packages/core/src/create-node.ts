import { warnOfMisspeltOptions } from './util/check-options.js';
import type { FunctionsStateMachine } from './definitions/types.js';
import { InvalidArgumentError } from './errors.js';
import type { StateMachine, WithoutPromises } from './state-machine.js';
import type { NodeFor } from './node/api.js';
import type { FunctionsNode } from './functions-node.js';
import { createUnhidden } from './node/machine/hidden-definitions.js';
import { Node } from './node/node.js';
import { optionNames } from './node/options/option-names.js';
import type { RaftNodeOptions } from './node/options/options.js';

/**
 * Types `this` in an inline state machine while the compiler infers what its methods return. Otherwise `this` would be the
 * union of a state machine and a definition, which has no methods. Using a type parameter here would end its inference early.
 * @inline
 */
// oxlint-disable-next-line typescript/no-explicit-any -- A marker for types that are not known yet.
export type ThisDuringInference = ThisType<StateMachine<any, any, any, any>>;

// `createNode` has one signature, because overloads lose their type arguments in `options.map(createNode)` or a wrapper.
/** @inline */
type IfDefinition<Machine, Instance> = Machine extends () => FunctionsStateMachine<infer _Commands, infer _Queries>
  ? (() => Instance) & ThisDuringInference
  : never;

// The first case is for `any` and `never`, which would otherwise pass for a definition.
type CreatedNode<Command, Result, Query, Answer, Machine> = PropertyKey extends keyof Machine
  ? NodeFor<Command, Result, Query, Answer, Machine>
  : Machine extends () => FunctionsStateMachine<infer Commands, infer Queries>
    ? FunctionsNode<Commands, Queries>
    : NodeFor<Command, Result, Query, Answer, Machine>;

/**
 * Creates a member of a Raft group on a transport that several groups can share. For one group, use {@link startNode}.
 *
 * You start and close the transport, and the node does nothing until `start` is called. `openSession` is available only
 * if the state machine has a `resultCodec` or its results do not need one.
 *
 * Throws {@link InvalidArgumentError} for invalid options.
 *
 * @example
 * ```ts
 * import { createNode } from '@raft/core';
 * import { fileStorage } from '@raft/storage-file';
 * import { tcpTransport } from '@raft/transport-tcp';
 * import { game } from './game.js'; // see defineTables
 *
 * const bootstrap = { 1: '127.0.0.1:7001' };
 * const transport = tcpTransport({ nodeId: '1', clusterId: 'raft', listen: bootstrap[1] });
 * await transport.start();
 * for (const groupId of ['east', 'west']) {
 *   const storage = fileStorage({ directory: `data/${groupId}` });
 *   await createNode({ id: '1', groupId, bootstrap, storage, transport, stateMachine: game }).start();
 * }
 * ```
 */
export function createNode<
  Command = Uint8Array,
  Result = unknown,
  Query = unknown,
  Answer = unknown,
  Machine = StateMachine<Command, Result, Query, Answer>,
>(
  options: Omit<RaftNodeOptions<Command, Result, Query, Answer>, 'stateMachine'> & {
    /** A state machine, or a definition such as the result of {@link defineTables}, from which the node creates one. */
    readonly stateMachine: Machine &
      NoInfer<WithoutPromises<Result>> &
      (
        | StateMachine<Command, Result, Query, Answer>
        | IfDefinition<Machine, StateMachine<Command, Result, Query, Answer>>
      );
  },
): CreatedNode<Command, Result, Query, Answer, Machine>;
export function createNode(given: { readonly stateMachine: unknown; readonly auth?: unknown }): object {
  warnOfMisspeltOptions<object>(given, optionNames);
  if (given.auth !== undefined) throw new InvalidArgumentError('createNode does not support auth; use startNode');
  const options = isFactory(given.stateMachine) ? { ...given, stateMachine: instanceOf(given.stateMachine) } : given;
  return new Node(options as RaftNodeOptions<unknown, unknown, unknown, unknown>);
}

/** A function with its own `apply` method is a state machine. */
const isFactory = (value: unknown): value is () => unknown =>
  typeof value === 'function' && !Object.hasOwn(value, 'apply');

function instanceOf(factory: () => unknown): unknown {
  if ('apply' in Object(factory.prototype))
    throw new InvalidArgumentError(
      'invalid stateMachine: got a class; pass an instance, or a function that creates one',
    );
  return createUnhidden(factory);
}
