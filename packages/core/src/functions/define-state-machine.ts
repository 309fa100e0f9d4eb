import { requireSync } from '../callbacks.js';
import { checkObject } from '../check-arguments.js';
import { CommandRejectedError, CommandVersionError, InvalidArgumentError } from '../errors.js';
import { COMMAND_NAMES, missingCommandMessage } from '../node/commands/command-names.js';
import type { CommandNames } from '../node/commands/command-names.js';
import type { CommandVersions } from '../node/commands/command-versions.js';
import { joined } from '../node/snapshots/chunks.js';
import { STATE_TOKEN } from '../node/start/machine-lease.js';
import type { Codec, StateMachine } from '../state-machine.js';
import { copyThrown, isFlatError } from './deep-copy.js';
import { formatOf } from './format.js';
import type { Format } from './format.js';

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
 * A snapshot serializes the whole state in one step, so implement {@link StateMachine} directly if the state is large.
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
  for (const [kind, functions] of Object.entries({ commands: definition.commands, queries: definition.queries })) {
    if (typeof functions !== 'object' || functions === null)
      throw new InvalidArgumentError(`${kind} is required: pass an object of functions, or {}`);
    const wrong = Object.keys(functions).find((name) => typeof functions[name] !== 'function');
    if (wrong !== undefined) throw new InvalidArgumentError(`${kind}.${wrong} is not a function`);
    const asyncName = Object.keys(functions).find((name) => functions[name]?.constructor.name === 'AsyncFunction');
    if (asyncName !== undefined)
      throw new InvalidArgumentError(
        `${kind}.${asyncName} is async, but must be synchronous; do any asynchronous work in the caller and pass the result as an argument`,
      );
  }
  if (definition.digest !== undefined && typeof definition.digest !== 'function')
    throw new InvalidArgumentError('digest is not a function');
  const { commands, queries, digest, commandVersions } = definition;
  const names: CommandNames = {
    all: Object.keys(commands),
    // A wrapper may have changed the type of the commands.
    of: (command) => (Array.isArray(command) ? String(command[0]) : undefined),
  };
  const extras = { [COMMAND_NAMES]: names, ...(commandVersions !== undefined && { commandVersions }) };
  return () =>
    Object.assign(makeStateMachine<State, Commands, Queries>(format, initial, { commands, queries, digest }), extras);
}

function makeStateMachine<State, Commands extends StateFunctions<State>, Queries extends StateFunctions<State>>(
  format: Format,
  initial: Uint8Array,
  functions: { commands: Commands; queries: Queries; digest: ((state: State) => string | Uint8Array) | undefined },
): FunctionsStateMachine<Commands, Queries> {
  const { commands, queries, digest } = functions;
  let state = format.decode(initial) as State;

  // Results and thrown values are copied, so that a caller cannot change the state through them.
  function execute([name, ...args]: readonly unknown[]): unknown {
    // Look up the command outside the try block. A node that does not know a command must stop, because skipping it
    // would make this replica diverge from the others.
    if (!Object.hasOwn(commands, name as string)) throw new CommandVersionError(missingCommandMessage(String(name)));
    const command = functionOf(commands, name);
    try {
      return format.copy(requireSync(command(state, ...args), String(name)), `the result of ${String(name)}`);
    } catch (error) {
      return Object.assign(new CommandRejectedError(error), { cause: copyThrown(error) });
    }
  }

  function runQuery([name, ...args]: readonly unknown[]): unknown {
    const query = functionOf(queries, name);
    try {
      const result = format.runQuery(state, (view) => requireSync(query(view, ...args), String(name)));
      return format.copy(result, `the result of ${String(name)}`);
    } catch (error) {
      // Rethrow a flat error unchanged, because a copy would lose its identity and its private fields.
      throw isFlatError(error) ? error : copyThrown(error);
    }
  }

  const machine: FunctionsStateMachine<Commands, Queries> = {
    codec: {
      encode(command) {
        const [name, ...args] = asCall(command);
        functionOf(commands, name);
        return format.encode([name, ...args], `the command ${String(name)}`);
      },
      decode: (bytes) => format.decode(bytes) as FunctionCall<Commands>,
    },
    resultCodec: {
      encode(result) {
        if (result instanceof CommandRejectedError) return format.encode({ error: result.message }, 'error');
        return format.encode(result === undefined ? {} : { result }, 'result');
      },
      decode(bytes) {
        const { result, error } = format.decode(bytes) as { result?: FunctionResult<Commands>; error?: string };
        return (error === undefined ? result : new CommandRejectedError(error)) as FunctionResult<Commands>;
      },
    },
    queryCodec: {
      encode(query) {
        const [name, ...args] = asCall(query);
        functionOf(queries, name);
        return format.encode([name, ...args], `the query ${String(name)}`);
      },
      decode: (bytes) => format.decode(bytes),
    },
    // The wrapper lets a query return undefined with any codec.
    answerCodec: {
      encode: (result) => format.encode(result === undefined ? {} : { result }, 'answer'),
      decode: (bytes) => (format.decode(bytes) as { result: FunctionResult<Queries> }).result,
    },
    apply: (entries) =>
      entries.map(({ command, index }) => {
        try {
          return execute(command) as FunctionResult<Commands>;
        } catch (error) {
          // Attach the entry's index. Otherwise the node could report only the index range of the batch.
          throw Object.assign(error as Error, { logIndex: index });
        }
      }),
    query: (query) => runQuery(asCall(query)) as FunctionResult<Queries>,
    async *snapshot() {
      yield format.encodeState(state);
    },
    async restore(chunks) {
      const parts: Uint8Array[] = [];
      for await (const chunk of chunks) parts.push(chunk);
      state = format.decode(joined(parts)) as State;
    },
  };
  const { canonical } = format;
  if (digest !== undefined) machine.digest = () => digestOf(format, state, digest);
  else if (canonical !== undefined) machine.digest = () => canonical(state);
  return Object.assign(machine, { [STATE_TOKEN]: {} });
}

/** Bytes are copied, because they may be part of the state, which changes while they are hashed. */
function digestOf<State>(format: Format, state: State, digest: (state: State) => unknown): string | Uint8Array {
  const result = format.runQuery(state, (view) => {
    const value = requireSync(digest(view), 'digest');
    if (value instanceof Uint8Array) return Uint8Array.from(value);
    if (typeof value === 'string') return value;
    throw new InvalidArgumentError(`digest must return a string or a Uint8Array, not ${typeof value}`);
  });
  return result as string | Uint8Array;
}

/** Requires an array, because destructuring would silently split a string into characters. */
function asCall(call: unknown): readonly unknown[] {
  if (Array.isArray(call)) return call;
  throw new InvalidArgumentError(
    `a command or query must be an array of the form ['name', ...arguments], not ${typeof call}`,
  );
}

function functionOf<State>(functions: StateFunctions<State>, name: unknown): StateFunctions<State>[string] {
  const found = Object.hasOwn(functions, name as string) ? functions[name as string] : undefined;
  if (found !== undefined) return found;
  const known = Object.keys(functions).join(', ');
  throw new InvalidArgumentError(
    `unknown function ${String(name)}; this version of the state machine defines: ${known}`,
  );
}
