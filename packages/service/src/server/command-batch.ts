import { PartialFailureError, type ProposeOptions, RaftError } from '@raft/core';
import type { DecodeError } from '@raft/proto';
import type { ServiceContext } from './context.js';
import type { RouteOptions } from './route.js';

interface Memory {
  /**
   * Reserves memory and returns a function that releases it. Throws {@link RaftError} if the bytes do not fit. A higher
   * `priority` than the default of 0 may use more memory.
   */
  admit(bytes: number, priority?: number): () => void;
}

/** Where a batch is proposed. */
export interface CommandTarget<Command, Result, Reply> {
  /** An application's own node object may lack `proposeMany`. */
  readonly node: {
    propose(command: Command, options: ProposeOptions): Promise<Result>;
    proposeMany?(commands: readonly Command[], options: ProposeOptions): Promise<Result[]>;
  };
  readonly memory?: Memory | undefined;
  /** The priority to pass to `memory.admit`. Called only when memory is nearly full. */
  priorityOf?(command: Command): number;
  /** Returns a command that is safe to keep in the log, if `command` may be a view of a receive buffer. */
  detach?(command: Command): Command;
  /** Converts results as soon as they are known, before the state machine can modify them. */
  repliesOf(results: Result[]): Reply[];
  /** May replace replies before they are sent. Failed commands have none. A returned promise must not reject. */
  review?(replies: (Reply | undefined)[], commands: readonly Command[]): Promise<unknown> | undefined;
}

/**
 * The commands of one request, from validation until each has a reply or an error. A command that is invalid or does
 * not fit in memory keeps its position, because positions determine the sequence numbers in a session.
 */
export class CommandBatch<Command, Result, Reply> {
  /** By position. Valid once {@link propose} has resolved, wherever {@link errorAt} is undefined. */
  replies: Reply[] = [];
  readonly #context: ServiceContext;
  readonly #target: CommandTarget<Command, Result, Reply>;
  readonly #commands: Command[] = [];
  readonly #growthBytes: number[] = [];
  /** By position. Undefined as long as no command has failed, which is the common case. */
  #errors: Map<number, RaftError | DecodeError> | undefined;
  #release: (() => void) | undefined;

  constructor(context: ServiceContext, target: CommandTarget<Command, Result, Reply>) {
    this.#context = context;
    this.#target = target;
  }

  get size(): number {
    return this.#commands.length;
  }

  errorAt(position: number): RaftError | DecodeError | undefined {
    return this.#errors?.get(position);
  }

  /** `growthBytes` is the memory that the command may add. With 0, it is accepted even when memory is full. */
  add(command: Command, growthBytes: number): void {
    this.#commands.push(command);
    this.#growthBytes.push(growthBytes);
  }

  addInvalid(error: RaftError | DecodeError): void {
    this.#fail(this.size, error);
    this.add(undefined as Command, 0);
  }

  /** Replaces a reply with an error, and frees its memory. */
  omit(position: number, error: RaftError): void {
    this.#fail(position, error);
    this.replies[position] = undefined as Reply;
  }

  /**
   * Proposes the valid commands that fit in memory, or returns undefined if there are none. Throws or rejects only with
   * an error that is true of every command: either none was proposed, or the node failed all of them with that error.
   */
  propose(request: RouteOptions): Promise<this> | undefined {
    this.#admit();
    if (this.#errors?.size === this.size) return undefined;
    if (request.session === undefined) this.#detach();
    const { node } = this.#target;
    const isOneCall = this.#errors === undefined && node.proposeMany !== undefined;
    let proposing: Promise<Result[] | void>;
    try {
      proposing = this.#context.propose<Result[] | void>(request, (options) =>
        isOneCall ? node.proposeMany!(this.#commands, options) : this.#proposeRuns(options),
      );
    } catch (error) {
      // A follower that does not forward throws synchronously.
      this.#release?.();
      throw error;
    }
    return proposing.then(
      (results) => {
        this.#release?.();
        if (results) this.replies = this.#target.repliesOf(results);
        return this.#reviewed();
      },
      (error: unknown) => {
        this.#release?.();
        if (!(error instanceof PartialFailureError)) throw error;
        this.#failRun(0, this.size, error);
        return this.#reviewed();
      },
    );
  }

  #reviewed(): this | Promise<this> {
    return this.#target.review?.(this.replies, this.#commands)?.then(() => this) ?? this;
  }

  #admit(): void {
    const { memory } = this.#target;
    if (memory === undefined) return;
    let totalBytes = 0;
    for (const bytes of this.#growthBytes) totalBytes += bytes;
    if (totalBytes === 0) return;
    try {
      this.#release = memory.admit(totalBytes);
    } catch (error) {
      if (!(error instanceof RaftError)) throw error;
      this.#admitEach(memory, totalBytes, error);
    }
  }

  /** Memory is nearly full, so admit the commands that still fit, as if each had been sent on its own. */
  #admitEach(memory: Memory, totalBytes: number, totalError: RaftError): void {
    const releases: (() => void)[] = [];
    this.#release = () => {
      for (const release of releases) release();
    };
    // Errors are costly to create, so reuse one for every command of the same priority that is at least as large.
    const smallestRejected = new Map([[0, { bytes: totalBytes, error: totalError }]]);
    for (const [position, bytes] of this.#growthBytes.entries()) {
      if (bytes === 0) continue;
      const priority = this.#target.priorityOf?.(this.#commands[position]!) ?? 0;
      const rejected = smallestRejected.get(priority);
      if (rejected !== undefined && bytes >= rejected.bytes) {
        this.#fail(position, rejected.error);
        continue;
      }
      try {
        releases.push(memory.admit(bytes, priority));
      } catch (thrown) {
        const error = this.#context.changeError(thrown);
        smallestRejected.set(priority, { bytes, error });
        this.#fail(position, error);
      }
    }
  }

  /** Not needed in a session, where the node copies each command into its log entry. */
  #detach(): void {
    const target = this.#target;
    if (target.detach === undefined) return;
    for (let at = 0; at < this.size; at++) {
      if (this.errorAt(at) === undefined) this.#commands[at] = target.detach(this.#commands[at]!);
    }
  }

  /** The node numbers the commands of a call consecutively, so each run between two failed commands needs its own. */
  async #proposeRuns(options: ProposeOptions): Promise<void> {
    const { node } = this.#target;
    const runs: Promise<void>[] = [];
    for (let start = 0; start < this.size; start++) {
      if (this.errorAt(start) !== undefined) continue;
      let last = start;
      while (node.proposeMany !== undefined && last + 1 < this.size && this.errorAt(last + 1) === undefined) last++;
      runs.push(this.#proposeRun(start, last + 1, options));
      start = last;
    }
    await Promise.all(runs);
  }

  async #proposeRun(start: number, end: number, batchOptions: ProposeOptions): Promise<void> {
    const { node } = this.#target;
    const { session } = batchOptions;
    const options = { ...batchOptions, session: session && { ...session, sequence: session.sequence + start } };
    try {
      const results =
        node.proposeMany === undefined
          ? [await node.propose(this.#commands[start]!, options)]
          : await node.proposeMany(this.#commands.slice(start, end), options);
      for (const [offset, reply] of this.#target.repliesOf(results).entries()) this.replies[start + offset] = reply;
    } catch (error) {
      this.#failRun(start, end, error);
    }
  }

  #failRun(start: number, end: number, error: unknown): void {
    if (!(error instanceof PartialFailureError)) {
      const shared = this.#context.changeError(error);
      for (let at = start; at < end; at++) this.#fail(at, shared);
      return;
    }
    for (const [offset, outcome] of (error as PartialFailureError<Result>).outcomes.entries()) {
      if (outcome.status === 'rejected') this.#fail(start + offset, this.#context.changeError(outcome.reason));
      else this.replies[start + offset] = this.#target.repliesOf([outcome.value])[0]!;
    }
  }

  #fail(position: number, error: RaftError | DecodeError): void {
    (this.#errors ??= new Map()).set(position, error);
  }
}
