import { checkObject } from '../check-arguments.js';
import { InvalidArgumentError } from '../errors.js';
import type { CommandVersions } from '../node/commands/command-versions.js';
import { joined } from '../node/snapshots/chunks.js';
import type { Codec, StateMachine } from '../state-machine.js';
import { checkFunctions, digestOf, dispatchCalls, runCommand, runQuery } from './calls.js';
import { formatOf } from './format.js';
import { isObjectsSnapshot } from './keyed/snapshot.js';

/**
 * Functions by name. Each receives the state, followed by the caller's arguments. By default, all of these values must
 * be JSON.
 */
// eslint-disable-next-line typescript/no-explicit-any -- `any` lets each function declare its own parameter types.
export type StateFunctions<State> = Readonly<Record<string, (state: State, ...args: any[]) => unknown>>;

export type ArgumentsOf<Function> = Function extends (state: never, ...args: infer Arguments) => unknown
  ? Arguments
  : never;

/** The return type of a command or query function. */
export type ResultOf<Function> = Function extends (...args: never) => infer Result ? Result : never;

/** A function call as a tuple: the function's name, followed by its arguments without the state. */
export type FunctionCall<Functions> = {
  readonly [Name in keyof Functions]: readonly [Name, ...ArgumentsOf<Functions[Name]>];
}[keyof Functions];

/** The return type of `Functions[Name]`. */
export type FunctionResult<Functions, Name extends keyof Functions = keyof Functions> = ResultOf<Functions[Name]>;

/** A state machine whose commands and queries are function calls. */
export interface FunctionsStateMachine<Commands, Queries> extends StateMachine<
  FunctionCall<Commands>,
  FunctionResult<Commands>,
  FunctionCall<Queries>,
  FunctionResult<Queries>
> {
  /** Exists only at the type level, so that the compiler can infer the result type of each call. */
  readonly functions?: { readonly commands: Commands; readonly queries: Queries };
}

export interface StateMachineDefinition<State, Commands, Queries> {
  /**
   * The state before the first command: a plain JSON object or array, which commands mutate in place.
   *
   * Never change this value after a cluster has started, not even to add a field. Nodes that restore a snapshot would
   * lack the field while nodes that replay the log would have it, so the replicas would silently diverge. Instead, make
   * the field optional and create it in a new command: `state.bids ??= []`.
   */
  readonly initial: State;
  /**
   * Functions that mutate the state and return a result to the caller. They must be deterministic: the same state and
   * arguments must have the same effect on every node, so pass timestamps and random numbers as arguments.
   *
   * If a command throws, the caller receives a {@link CommandRejectedError}. Changes made before the throw are not
   * rolled back, so validate before you mutate.
   *
   * Without a codec, the state may contain only plain objects, arrays, strings, numbers, booleans, null and undefined.
   * Any other value makes snapshots fail (see {@link NodeStatus.snapshotError}).
   */
  readonly commands: Commands;
  /**
   * Functions that read the state. A query runs on only one node, so one that tries to mutate the state fails with
   * {@link InvalidArgumentError}.
   */
  readonly queries: Queries;
  /**
   * Encodes commands, results and the state instead of JSON. Use {@link structuredCodec} for `Map`, `Set`, `Date`,
   * `bigint` and `Uint8Array`. With any other codec, each snapshot is decoded and compared with the state before it is
   * stored, and queries are not checked for mutations. The codec must remain able to decode all data that the cluster
   * has stored.
   */
  readonly codec?: Codec<unknown>;
  /**
   * Returns what {@link RaftNode.check} compares between members, without changing the state. Default: the whole state.
   */
  readonly digest?: (state: State) => string | Uint8Array;
  /**
   * Guards a change that the names of the commands do not show, such as a new argument. A new command needs no version:
   * it is rejected with {@link CommandVersionError} while a member lacks it.
   */
  readonly commandVersions?: CommandVersions<FunctionCall<Commands>> | undefined;
}

/**
 * Defines a state machine from plain functions. By default, commands, results and snapshots are encoded as JSON.
 * Returns a factory, because a node needs a new instance each time it starts.
 *
 * A snapshot serializes the whole state in one step, so use {@link defineObjects} if the state is large.
 * Throws {@link InvalidArgumentError} if the initial state cannot be encoded.
 */
export function defineStateMachine<
  State,
  Commands extends StateFunctions<State>,
  Queries extends StateFunctions<State>,
>(definition: StateMachineDefinition<State, Commands, Queries>): () => FunctionsStateMachine<Commands, Queries> {
  checkObject('definition', definition);
  const format = formatOf(definition.codec);
  const initial = format.encodeInitial(definition.initial);
  checkFunctions(definition);
  const { commands, queries, digest, commandVersions } = definition;
  return () => {
    let state = format.decode(initial) as State;
    const machine: FunctionsStateMachine<Commands, Queries> = {
      ...dispatchCalls<Commands, Queries>(format, {
        commands,
        queries,
        commandVersions,
        execute: (name, args) => runCommand(format, name, () => commands[name]!.call(undefined, state, ...args)),
        query: (name, args) => runQuery(format, name, state, (view) => queries[name]!.call(undefined, view, ...args)),
      }),
      async *snapshot() {
        yield format.encodeState(state);
      },
      async restore(chunks) {
        const parts: Uint8Array[] = [];
        for await (const chunk of chunks) parts.push(chunk);
        const bytes = joined(parts);
        if (isObjectsSnapshot(bytes))
          throw new InvalidArgumentError(
            'cannot restore the snapshot: it was written by defineObjects, but this node uses defineStateMachine',
          );
        state = format.decode(bytes) as State;
      },
    };
    const { canonical } = format;
    if (digest !== undefined) machine.digest = () => digestOf(format, state, digest);
    else if (canonical !== undefined) machine.digest = () => canonical(state);
    return machine;
  };
}
