import { AbortedError } from '@raft/core';
import type { EtcdContext } from '../context.js';
import type { EtcdError } from '../errors.js';
import { lengthOf } from '../wire/large.js';
import type { Connection, OpenCall } from './connection.js';
import { bufferBytes, type Protocol } from './protocol.js';

/** Sends the responses of one call with backpressure, and counts them toward the connection's memory limit. */
export class ResponseWriter {
  readonly #call: OpenCall;
  readonly #connection: Connection;
  readonly #protocol: Protocol;
  #isStopped = false;
  #isClosed = false;
  #needsDrain = false;
  #unreadBytes = 0;
  #reservedBytes = 0;
  #waitingForRoom: (() => void)[] | undefined;

  constructor(call: OpenCall, connection: Connection, protocol: Protocol) {
    this.#call = call;
    this.#connection = connection;
    this.#protocol = protocol;
  }

  /** Whether this call alone has too many unread responses. */
  get isBacklogged(): boolean {
    return this.#unreadBytes >= bufferBytes;
  }

  /** If false, the call is woken when it may have changed. */
  get isWritable(): boolean {
    const isWritable = !this.#isStopped && !this.isBacklogged && this.#connection.mayWrite(this.#call);
    this.#needsDrain ||= !isWritable;
    return isWritable;
  }

  async whenRoom(bytes: number, answers: EtcdContext['service']['answers']): Promise<void> {
    // `bytes` is an estimate, so the responses that were built during the wait may have used up the capacity.
    do {
      this.#reserve(0);
      while (!this.#isStopped && !this.#connection.mayWrite(this.#call)) {
        await new Promise<void>((resolve) => (this.#waitingForRoom ??= []).push(resolve));
      }
      if (this.#isStopped) throw new AbortedError('the call has ended');
      this.#reserve(bytes);
      await new Promise<void>((resolve) => answers.schedule(undefined, bytes, resolve));
    } while (this.#isStopped || this.#connection.isBacklogged);
  }

  releaseRoom(): void {
    this.#reserve(0);
  }

  write(bytes: Buffer): void {
    this.#addUnread(bytes.length);
    this.#reserve(0);
    this.#needsDrain ||= this.isBacklogged;
    this.#protocol.begin();
    this.#protocol.output.write(bytes, () => {
      this.#addUnread(-bytes.length);
      if (this.#needsDrain) this.#call.wake();
    });
  }

  /** Ends the response, after `last` if given. */
  end(error: EtcdError | undefined, last?: readonly Uint8Array[]): void {
    if (last !== undefined) this.#addUnread(lengthOf(last));
    this.#protocol.end(error, last);
  }

  wake(): void {
    for (const resolve of this.#waitingForRoom?.splice(0) ?? []) resolve();
  }

  /** Returns true once each time that {@link isWritable} has become true again. */
  takeDrain(): boolean {
    if (!this.#needsDrain || !this.isWritable) return false;
    this.#needsDrain = false;
    return true;
  }

  /** No more responses will be built. Those that were sent count until {@link closed}. */
  stop(): void {
    this.#isStopped = true;
    this.#reserve(0);
    this.wake();
  }

  closed(): void {
    this.#addUnread(-this.#unreadBytes);
    this.#isClosed = true;
  }

  #reserve(bytes: number): void {
    this.#connection.addReplyBytes(bytes - this.#reservedBytes);
    this.#connection.estimatedBytes += bytes - this.#reservedBytes;
    this.#reservedBytes = bytes;
  }

  #addUnread(change: number): void {
    if (this.#isClosed) return;
    this.#unreadBytes += change;
    this.#connection.addReplyBytes(change);
  }
}
