import type { ArgumentsOf, FunctionCall, FunctionResult } from './definitions/types.js';
import type { CallOptions, ProposeOptions, RaftNode, ReadOptions, Session, SubscribeOptions } from './node/api.js';

/** A node whose commands and queries are function calls. Each call resolves with its function's return value. */
export interface FunctionsNode<Commands, Queries> extends Omit<
  RaftNode<FunctionCall<Commands>, unknown, FunctionCall<Queries>, unknown>,
  'propose' | 'proposeMany' | 'read' | 'subscribe' | 'openSession'
> {
  /**
   * Like {@link RaftNode.propose}. If the function throws, rejects with a {@link CommandRejectedError} that wraps the
   * thrown value.
   */
  propose<Name extends keyof Commands>(
    command: readonly [Name, ...ArgumentsOf<Commands[Name]>],
    options?: ProposeOptions,
  ): Promise<FunctionResult<Commands, Name>>;
  /** {@link RaftNode.proposeMany}. Each result has the type that its command's function returns. */
  proposeMany<const Calls extends readonly FunctionCall<Commands>[]>(
    commands: Calls,
    options?: ProposeOptions,
  ): Promise<{ -readonly [Position in keyof Calls]: FunctionResult<Commands, Calls[Position][0] & keyof Commands> }>;
  /** {@link RaftNode.read} */
  read<Name extends keyof Queries>(
    query: readonly [Name, ...ArgumentsOf<Queries[Name]>],
    options?: ReadOptions,
  ): Promise<FunctionResult<Queries, Name>>;
  /** {@link RaftNode.subscribe} */
  subscribe<Name extends keyof Queries>(
    query: readonly [Name, ...ArgumentsOf<Queries[Name]>],
    listener: (value: FunctionResult<Queries, Name>, previous: FunctionResult<Queries, Name> | undefined) => unknown,
    options?: SubscribeOptions,
  ): () => void;
  /** {@link RaftNode.openSession} */
  openSession(options?: CallOptions): Promise<FunctionsSession<Commands>>;
}

export interface FunctionsSession<Commands> extends Omit<Session<FunctionCall<Commands>, unknown>, 'propose'> {
  propose<Name extends keyof Commands>(
    command: readonly [Name, ...ArgumentsOf<Commands[Name]>],
    options?: CallOptions,
  ): Promise<FunctionResult<Commands, Name>>;
}
