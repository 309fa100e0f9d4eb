import type { ArgumentsOf, FunctionCall, FunctionResult } from './definitions/types.js';
import type {
  CallOptions,
  OpenSessionOptions,
  ProposeOptions,
  RaftNode,
  ReadOptions,
  Session,
  SubscribeOptions,
} from './node/api.js';

/** A node whose commands and queries are function calls. Each call resolves with its function's return value. */
export interface FunctionsNode<Commands, Queries> extends Omit<
  RaftNode<FunctionCall<Commands>, unknown, FunctionCall<Queries>, unknown>,
  'propose' | 'proposeMany' | 'read' | 'subscribe' | 'openSession'
> {
  /**
   * Replicates the command `[name, ...arguments]`, and resolves with its result once it is committed and applied on
   * this node. A follower forwards it to the leader. If the leader fails, the node retries, and it is applied once.
   *
   * If the command throws, rejects with {@link CommandRejectedError}, whose `cause` is a copy of the thrown value.
   * After {@link UnknownOutcomeError}, the command may have been applied or may still be, so another call can apply
   * it twice. {@link RaftNode.propose} lists the other errors.
   *
   * @example
   * ```ts
   * const score = await node.propose(['win', 'ada']);
   * ```
   */
  propose<Name extends keyof Commands>(
    command: readonly [Name, ...ArgumentsOf<Commands[Name]>],
    options?: ProposeOptions,
  ): Promise<FunctionResult<Commands, Name>>;
  /**
   * Proposes several commands in order, and resolves with their results. They are not atomic: each has its own outcome.
   * See {@link RaftNode.proposeMany} for the errors.
   */
  proposeMany<const Calls extends readonly FunctionCall<Commands>[]>(
    commands: Calls,
    options?: ProposeOptions,
  ): Promise<{ -readonly [Position in keyof Calls]: FunctionResult<Commands, Calls[Position][0] & keyof Commands> }>;
  /**
   * Runs the query `[name, ...arguments]` on this node, and resolves with its result. By default, it sees every write
   * acknowledged before the call ({@link ReadLevel}).
   *
   * Rejects with what the query throws, or with {@link TimeoutError} if no leader confirms the read in time.
   * {@link RaftNode.read} lists the other errors.
   *
   * @example
   * ```ts
   * const top = await node.read(['top']);
   * ```
   */
  read<Name extends keyof Queries>(
    query: readonly [Name, ...ArgumentsOf<Queries[Name]>],
    options?: ReadOptions,
  ): Promise<FunctionResult<Queries, Name>>;
  /**
   * Calls `listener` with the query's result once this node has caught up, and again whenever the result changes.
   * Intermediate results can be skipped. Returns the function that ends the subscription.
   *
   * If the query throws, `onError` gets the thrown value, and the subscription continues. Throws
   * {@link InvalidArgumentError} or {@link NodeStoppedError}.
   *
   * @example
   * ```ts
   * const unsubscribe = node.subscribe(['top'], (top) => console.log(top));
   * ```
   */
  subscribe<Name extends keyof Queries>(
    query: readonly [Name, ...ArgumentsOf<Queries[Name]>],
    listener: (value: FunctionResult<Queries, Name>, previous: FunctionResult<Queries, Name> | undefined) => unknown,
    options?: SubscribeOptions,
  ): () => void;
  /**
   * Opens an explicit session, whose `propose` retries even where the node's own does not, as during a `whileLeader`
   * job. Close it after use. Throws like {@link RaftNode.propose}.
   */
  openSession(options?: OpenSessionOptions): Promise<FunctionsSession<Commands>>;
}

export interface FunctionsSession<Commands> extends Omit<Session<FunctionCall<Commands>, unknown>, 'propose'> {
  /**
   * Like the node's `propose`, but retries until the deadline when the outcome is unknown, and applies the command at
   * most once. See {@link Session.propose} for the errors.
   */
  propose<Name extends keyof Commands>(
    command: readonly [Name, ...ArgumentsOf<Commands[Name]>],
    options?: CallOptions,
  ): Promise<FunctionResult<Commands, Name>>;
}
