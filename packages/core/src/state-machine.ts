import type { LogIndex, Term } from './types.js';

/** A committed command at its place in the log. */
export interface Applied<Command> {
  readonly index: LogIndex;
  readonly term: Term;
  readonly command: Command;
}

/** Turns values into the bytes that the log, the network and the disk hold, and back. Every node needs the same one. */
export interface Codec<T> {
  encode(value: T): Uint8Array;
  /** `bytes` belong to the log: only read them. */
  decode(bytes: Uint8Array): T;
}

/** A {@link Codec} whose looser `decode` keeps a state machine assignable to a type with fewer queries. */
interface QueryCodec<Query> {
  encode(query: Query): Uint8Array;
  decode(bytes: Uint8Array): unknown;
}

/** The codecs of a {@link StateMachine}, which is all that a remote client needs of it. */
export interface StateMachineCodecs<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  readonly codec?: Codec<Command> | undefined;
  readonly resultCodec?: Codec<Result> | undefined;
  readonly queryCodec?: QueryCodec<Query> | undefined;
  readonly answerCodec?: Codec<Answer> | undefined;
}

/**
 * Says by `Command` whether a state machine may leave out its codec: when commands are bytes, or of a type that is not
 * known.
 */
type CodecPresence<Command> = {
  /** Encodes commands. Only a state machine whose commands are `Uint8Array` does without. */
  readonly codec?: unknown;
} & ([Command] extends [Uint8Array] ? unknown : unknown extends Command ? unknown : { readonly codec: unknown });

/**
 * The property `codec`, optional or required as in `Presence`. An interface can extend a mapped type, but no
 * conditional one.
 */
type CodecProperty<
  Command,
  Presence extends { readonly codec?: unknown } = CodecPresence<Command>,
  Name extends keyof Presence = 'codec',
> = { readonly [Key in Name]: Codec<Command> };

/**
 * The state that the cluster replicates. It must be deterministic: the same commands in the same order lead to the same
 * state and the same results on every node. So it uses no clock, no randomness and nothing else from outside.
 *
 * The node calls `apply` with one batch at a time, and each command exactly once, in the order of the log. An error
 * that `apply` throws stops the node, as its state would differ from that of the others.
 *
 * The state may live in memory: then every start restores the latest snapshot, and applies the log after it. A machine
 * that keeps its state on a disk has the method {@link appliedIndex}, and continues from there.
 *
 * An instance belongs to one node at a time. A node refuses to start with an instance that an earlier node has changed,
 * unless the instance has {@link appliedIndex} or the start restores a snapshot.
 */
export interface StateMachine<
  Command = Uint8Array,
  Result = unknown,
  Query = unknown,
  Answer = unknown,
> extends CodecProperty<Command> {
  /**
   * Encodes the results that sessions keep, in memory and in snapshots, for commands that are repeated. Without it,
   * only results that are `Uint8Array` or undefined can be kept, and the node warns of others. The compiler asks for it
   * where it sees the machine itself, and not a variable that is declared as `StateMachine`.
   */
  readonly resultCodec?: Codec<Result>;
  /** Encodes the queries of remote clients (`@raft/service`). Not needed if queries are `Uint8Array` or undefined. */
  readonly queryCodec?: QueryCodec<Query>;
  /** Encodes the answers to remote clients. Not needed if answers are `Uint8Array` or undefined. */
  readonly answerCodec?: Codec<Answer>;
  /**
   * Applies a batch and returns one result for each command, in order. Return a promise only if something has to be
   * awaited. Do not write to the bytes of commands, as they are those of the log.
   *
   * If it throws, the node's error names the indexes of the batch. Set `logIndex` on the thrown error to name the exact
   * command. A promise that is pending for an election timeout makes the node unhealthy until it settles.
   */
  apply(entries: readonly Applied<Command>[]): readonly Result[] | Promise<readonly Result[]>;
  /**
   * Only for a state that survives a restart: returns the index up to which it has applied the log, or 0 if it is new.
   * The node asks once, at its start, after it has opened and locked its storage, and applies only what follows.
   *
   * The index has to be written together with the state, atomically: that of the last entry in `apply`, and the given
   * one in `restore`. What `apply` has written need not be durable yet, as the log still has it: after a crash, the
   * machine returns the older index that belongs to its state.
   *
   * {@link RaftNode.stop} waits until such a machine has finished what it is doing, so that its files can be closed
   * afterwards.
   */
  appliedIndex?(): LogIndex | Promise<LogIndex>;
  /** Answers a query from the present state, and changes nothing. */
  query(query: Query): Answer | Promise<Answer>;
  /**
   * Returns the state at the time of the call, in chunks of any size. They are read while `apply` goes on. The node
   * requests the first one before it applies anything more, so a generator may copy the state when it begins to run.
   *
   * A machine with {@link appliedIndex} makes durable what it has applied before it ends the stream. If a crash leaves
   * it older than the snapshot, the next start has to restore it, as the log before the snapshot may be gone.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /**
   * Returns a value that is equal on two replicas exactly if their states are. {@link RaftNode.check} compares its SHA-256.
   * Default: the bytes of {@link snapshot}. Provide this method if equal states can have different snapshots, as with
   * database files or timestamps. It has to describe the state at the time of the call: `apply` continues while a
   * returned promise is pending.
   */
  digest?(): string | Uint8Array | Promise<string | Uint8Array>;
  /**
   * Replaces the state by that of a snapshot. Neither `apply` nor `query` is called meanwhile. The chunks throw
   * {@link StorageError} `RAFT_STORAGE_CORRUPT` if they are damaged, perhaps only at their end, where the last checksum
   * is. Do not catch that error: the node fetches another snapshot and calls `restore` again, whatever state the first
   * call has left.
   *
   * A machine with {@link appliedIndex} replaces its state by that of the snapshot, and its index by `index`, durably
   * and in one step after the last chunk, even if its own are newer. Killed before, it has the old ones, and the next
   * start restores the snapshot again.
   */
  restore(chunks: AsyncIterable<Uint8Array>, index?: LogIndex): Promise<void>;
  /**
   * Called at the first start after `storage recover`, when the surviving log has been applied. Commands that the old
   * cluster acknowledged may be lost, and the log continues after `index`, which is above every index that it used.
   * Invalidate whatever assumes an unbroken history, such as a change feed. The node then takes a snapshot and restores
   * it, and other members receive that snapshot instead of this call. A crash may cause a second call.
   */
  recovered?(index: LogIndex): void;
}
