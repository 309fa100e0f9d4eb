import {
  type ArgumentsOf,
  type CallOptions,
  type FunctionResult,
  type FunctionsStateMachine,
  InvalidArgumentError,
  type LogIndex,
  type RaftError,
  type ReadOptions,
  type StateMachine,
  type StateMachineCodecs,
} from '@raft/core';
import { decodeMessage, kvV1 } from '@raft/proto';
import { resultLost } from '../errors.js';
import { readLevelToProto } from '../wire/read-level.js';
import { protoRequest } from '../wire/request.js';
import { clusterResponseFrom } from '../wire/response.js';
import { valueFormats } from '../wire/values.js';
import { ClusterClient } from './cluster-client.js';
import { Dispatcher } from './dispatcher.js';
import { clientOptionNames, type ClientOptions } from './options.js';
import type { Protocol } from './request.js';
import { callOptionNames, noOptions } from './unknown-options.js';

const readOptionNames = [...callOptionNames, 'level'];

/** A client of a cluster whose nodes run `nodeService`. */
export interface Client<Command, Result, Query, Answer> extends ClusterClient {
  /**
   * Replicates a command and resolves with its result. In addition to the errors of {@link ClusterClient}, it rejects
   * with `RAFT_COMMAND_REJECTED` if the state machine rejected the command, and with `RAFT_RESULT_FORGOTTEN` if the
   * command was applied but its result is not available.
   */
  propose(command: Command, options?: CallOptions): Promise<Result>;
  /**
   * Resolves with the result of a query. By default it sees every write acknowledged before the call. Rejects with
   * `RAFT_INVALID_ARGUMENT` if the query throws.
   */
  read(query: Query, options?: ReadOptions): Promise<Answer>;
  /** A read at the level `{ atLeast: lastWriteIndex }` sees every command that has succeeded on this client. */
  readonly lastWriteIndex: LogIndex;
}

/** A {@link Client} for a state machine from `defineStateMachine`: each call has the result type of its function. */
export interface FunctionsClient<Commands, Queries>
  extends ClusterClient, Pick<Client<never, never, never, never>, 'lastWriteIndex'> {
  /** See {@link Client.propose}. */
  propose<Name extends keyof Commands>(
    command: readonly [Name, ...ArgumentsOf<Commands[Name]>],
    options?: CallOptions,
  ): Promise<FunctionResult<Commands, Name>>;
  /** See {@link Client.read}. */
  read<Name extends keyof Queries>(
    query: readonly [Name, ...ArgumentsOf<Queries[Name]>],
    options?: ReadOptions,
  ): Promise<FunctionResult<Queries, Name>>;
}

export interface StateMachineClientOptions<Machine> extends ClientOptions {
  /** The state machine that the nodes run, or its factory. The client uses only its codecs and types. */
  readonly stateMachine: Machine | (() => Machine);
}

/** Returns a client, which connects with its first call. Throws {@link InvalidArgumentError} for invalid options. */
export function connect<Commands, Queries>(
  options: StateMachineClientOptions<FunctionsStateMachine<Commands, Queries>>,
): FunctionsClient<Commands, Queries>;
export function connect<
  Command = Uint8Array,
  Result = Uint8Array | undefined,
  Query = Uint8Array | undefined,
  Answer = Uint8Array | undefined,
>(
  options: StateMachineClientOptions<
    StateMachine<Command, Result, Query, Answer> | StateMachineCodecs<Command, Result, Query, Answer>
  >,
): Client<Command, Result, Query, Answer>;
export function connect(options: StateMachineClientOptions<object>): ClusterClient {
  const { stateMachine } = options;
  const codecs: unknown = typeof stateMachine === 'function' ? stateMachine() : stateMachine;
  if (typeof codecs !== 'object' || codecs === null) {
    throw new InvalidArgumentError(
      'stateMachine is required: pass the state machine that the nodes run, or {} if commands, queries and results are all raw bytes',
    );
  }
  const dispatcher = new Dispatcher(options, protocol);
  dispatcher.checkOptions('connect', options, [...clientOptionNames, 'stateMachine']);
  return new StateMachineClient(dispatcher, codecs);
}

type StateMachineAnswer =
  | { readonly type: 'propose'; readonly result: Uint8Array | null | undefined; readonly index: LogIndex }
  | { readonly type: 'read'; readonly answer: Uint8Array | null | undefined };

const protocol: Protocol<StateMachineAnswer> = {
  decode(bytes) {
    const response = decodeMessage(kvV1.Response, bytes, 'response');
    const { propose, read } = response;
    if (propose) return { type: 'propose', result: propose.result, index: propose.index ?? 0 };
    return read ? { type: 'read', answer: read.answer } : clusterResponseFrom(response);
  },
  observe(answer, history, epoch) {
    if (answer.type === 'propose') history.note(epoch, answer.index);
  },
};

class StateMachineClient extends ClusterClient implements Client<unknown, unknown, unknown, unknown> {
  readonly #dispatcher: Dispatcher<StateMachineAnswer>;
  readonly #formats: ReturnType<typeof valueFormats>;
  #lastWriteIndex: LogIndex = 0;
  #lastWriteEpoch = 0;

  constructor(dispatcher: Dispatcher<StateMachineAnswer>, codecs: StateMachineCodecs) {
    super(dispatcher);
    this.#dispatcher = dispatcher;
    this.#formats = valueFormats(codecs);
  }

  get lastWriteIndex(): LogIndex {
    return this.#lastWriteIndex;
  }

  async propose(command: unknown, options: CallOptions = noOptions): Promise<unknown> {
    this.#dispatcher.checkOptions('propose', options);
    const encode = protoRequest({ propose: { command: this.#formats.command.encode(command) } });
    const { result, index } = await this.#dispatcher.call({ type: 'propose', encode, kind: 'command' }, options);
    // In a new history, indexes may be lower than before.
    const { epoch } = this.#dispatcher.history;
    if (index > this.#lastWriteIndex || epoch !== this.#lastWriteEpoch) this.#lastWriteIndex = index;
    this.#lastWriteEpoch = epoch;
    try {
      return this.#formats.result.decode(result);
    } catch (error) {
      throw resultLost(error as RaftError);
    }
  }

  async read(query: unknown, options: ReadOptions = noOptions): Promise<unknown> {
    this.#dispatcher.checkOptions('read', options, readOptionNames);
    const read = { query: this.#formats.query.encode(query), level: readLevelToProto(options.level) ?? null };
    const epoch = this.#dispatcher.history.epochOfLevel(options.level);
    const request = { type: 'read', encode: protoRequest({ read }), kind: 'read', epoch } as const;
    return this.#formats.answer.decode((await this.#dispatcher.call(request, options)).answer);
  }
}
