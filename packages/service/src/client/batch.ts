import type { CallOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { allocatePooled, varintBytes, writeVarint } from '@raft/proto/wire';
import { batchElementBytes, batchTag, startBatchElement } from '../wire/batch.js';
import { headerBytes, type RequestHeader, writeHeader } from '../wire/request.js';
import type { KnownHistory } from './known-history.js';
import type { Answer, BatchAnswer, BatchRequest, PreparedRequest, Protocol } from './request.js';

/** A change to the state machine that may share a request with others. */
export interface Command<Result = unknown> extends Pick<
  PreparedRequest,
  'type' | 'scope' | 'scopes' | 'epoch' | 'needsUpgrade'
> {
  /** The size of the command, serialized as a Request that has only a body. */
  readonly length: number;
  /**
   * Whether the result is known to be small. Any other command is sent on its own, because a server omits the results
   * that do not fit in the response to a batch.
   */
  readonly hasSmallResult: boolean;
  write(out: Uint8Array, at: number): void;
  /** Converts the response, which has the command's `type`, to the caller's result. */
  result(answer: Answer): Result;
}

/** Serializes a command with the generated code. */
export function protoCommand(body: kvV1.Request.$Properties): Pick<Command, 'length' | 'write'> {
  const bytes = kvV1.Request.encode(body).finish();
  return { length: bytes.length, write: (out, at) => out.set(bytes, at) };
}

/** A caller that waits for its command, and the position of the command in the batch's buffer. */
interface Member {
  readonly command: Command;
  readonly start: number;
  readonly end: number;
  readonly resolve: (result: never) => void;
  readonly reject: (error: unknown) => void;
}

/** Free space at the start of a buffer. It fits the largest header and the prefix of the `batch` field. */
const headroom = 64;

/** Consecutive commands that travel in one request. A batch of one is sent as a plain request. */
export class Batch implements BatchRequest {
  readonly kind = 'command';
  readonly #members: Member[];
  #buffer: Uint8Array;
  /** The first attempt writes its header in place. Later ones copy, because a channel may still hold the buffer. */
  #ownsHeadroom: boolean;

  private constructor(members: Member[], buffer: Uint8Array) {
    this.#members = members;
    this.#buffer = buffer;
    this.#ownsHeadroom = members.length === 0;
  }

  /** Creates an empty batch, which grows as needed. */
  static withCapacity(bytes: number): Batch {
    return new Batch([], allocatePooled(headroom + bytes));
  }

  get size(): number {
    return this.#members.length;
  }

  /** The size of the commands as elements of a BatchRequest. */
  get bytes(): number {
    const members = this.#members;
    return members.length === 0 ? 0 : members[members.length - 1]!.end - members[0]!.start;
  }

  get type(): string {
    return this.#members[0]!.command.type;
  }

  get epoch(): number | undefined {
    return this.#members[0]!.command.epoch;
  }

  get needsUpgrade(): boolean {
    return this.size === 1 && this.#members[0]!.command.needsUpgrade === true;
  }

  typeAt(position: number): string {
    return this.#members[position]!.command.type;
  }

  /** Copies the command into the request, and returns the caller's promise. */
  add<Result>(command: Command<Result>): Promise<Result> {
    const start = headroom + this.bytes;
    const end = start + batchElementBytes(command.length);
    if (end > this.#buffer.length) {
      const larger = allocatePooled(2 * end);
      larger.set(this.#buffer);
      this.#buffer = larger;
    }
    command.write(this.#buffer, startBatchElement(this.#buffer, start, command.length));
    return new Promise((resolve, reject) => void this.#members.push({ command, start, end, resolve, reject }));
  }

  slice(from: number, to: number): Batch {
    return new Batch(this.#members.slice(from, to), this.#buffer);
  }

  encode(header: RequestHeader): Uint8Array {
    const isLone = this.size === 1;
    const { end } = this.#members[this.size - 1]!;
    const bodyBytes = isLone ? this.#members[0]!.command.length : this.bytes;
    const prefixAt = headerBytes(header);
    const bodyAt = isLone ? prefixAt : prefixAt + varintBytes(batchTag) + varintBytes(bodyBytes);
    let out: Uint8Array;
    if (this.#ownsHeadroom) {
      this.#ownsHeadroom = false;
      out = this.#buffer.subarray(end - bodyBytes - bodyAt, end);
    } else {
      out = allocatePooled(bodyAt + bodyBytes);
      out.set(this.#buffer.subarray(end - bodyBytes, end), bodyAt);
    }
    writeHeader(out, header);
    if (!isLone) writeVarint(out, writeVarint(out, prefixAt, batchTag), bodyBytes);
    return out;
  }

  /** Gives each caller its result, after recording the log indexes in it. `answer` must not contain errors. */
  resolve(answer: Answer, protocol: Protocol<Answer>, history: KnownHistory, epoch: number): void {
    const members = this.#members;
    for (let position = 0; position < members.length; position++) {
      const { command, resolve, reject } = members[position]!;
      const own = members.length === 1 ? answer : (answer as BatchAnswer).answers[position]!;
      try {
        protocol.observe(own, history, epoch, command.scope, command.scopes);
        resolve(command.result(own) as never);
      } catch (error) {
        reject(error);
      }
    }
  }

  reject(error: unknown): void {
    for (const { reject } of this.#members) reject(error);
  }
}

/** A full batch is sent immediately, so that the server works on it while the client fills the next one. */
const maxCommands = 64;
/** Keeps a small command from waiting for a large one on a slow link. A larger command is sent on its own. */
const maxBytes = 30 * 1024;

const resolved = Promise.resolve();

/**
 * Collects consecutive commands into batches. Commands share a batch only if they have the same timeout, signal and
 * history epoch, so whatever ends a batch early would have ended each of its commands.
 */
export class Batcher {
  readonly #send: (batch: Batch, options: CallOptions) => void;
  #open: Batch | undefined;
  #options: CallOptions = {};
  /** The size of the last batch of several commands, or 0 after a lone one. It predicts the size of the next. */
  #lastBytes = 0;
  #isScheduled = false;

  constructor(send: (batch: Batch, options: CallOptions) => void) {
    this.#send = send;
  }

  add<Result>(command: Command<Result>, { timeoutMs, signal }: CallOptions): Promise<Result> {
    const bytes = batchElementBytes(command.length);
    let batch = this.#open;
    if (
      batch === undefined ||
      !command.hasSmallResult ||
      timeoutMs !== this.#options.timeoutMs ||
      signal !== this.#options.signal ||
      command.epoch !== batch.epoch ||
      batch.bytes + bytes > maxBytes
    ) {
      this.flush();
      batch = Batch.withCapacity(command.hasSmallResult ? Math.max(bytes, this.#lastBytes) : bytes);
    }
    const result = batch.add(command);
    if (batch.size === 1) this.#start(batch, { timeoutMs, signal });
    if (batch.size === maxCommands || !command.hasSmallResult) this.flush();
    return result;
  }

  flush(): void {
    const batch = this.#open;
    if (batch === undefined) return;
    this.#open = undefined;
    this.#lastBytes = batch.size === 1 ? 0 : batch.bytes;
    this.#send(batch, this.#options);
  }

  /** The flush is a microtask, so it follows the callers that are already runnable and does not wait for the event loop. */
  #start(batch: Batch, options: CallOptions): void {
    this.#open = batch;
    this.#options = options;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    void resolved.then(this.#flushScheduled);
  }

  readonly #flushScheduled = (): void => {
    this.#isScheduled = false;
    this.flush();
  };
}
