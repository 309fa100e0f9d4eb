import { status as Status } from '@grpc/grpc-js';
import { realTime } from '@raft/core/internal';
import { maxBytesPerIteration, SerialWriter, ServedClient } from '@raft/net/internal';
import type { ClientContext } from '@raft/net/internal';
import { DecodeError } from '@raft/proto';
import { encodeReplies } from '@raft/proto/internal';
import type { AcceptedConnection } from './accepted-connection.js';
import { readMessages, writeMessage } from './direct-messages.js';
import { readOneAhead, serverInternals } from './internals.js';
import { endStream, plainStatus } from './status.js';
import type { ServerStream } from './status.js';

export interface ClientStream {
  readonly stream: ServerStream;
  readonly connection: AcceptedConnection | undefined;
  readonly maxReplyBytes: number;
  /** Called once. `fault` is set if the client violated the protocol or a limit. */
  readonly closed: (fault: string | undefined) => void;
}

/** Reads a client's requests from its pipelined stream, and writes the responses to it. */
export class GrpcServedClient extends ServedClient {
  readonly #link: ClientStream;
  readonly #writer: SerialWriter;
  readonly #unobserve: (() => void) | undefined;
  /** Bytes of requests since this stream last yielded to the event loop. */
  #bytesInIteration = 0;
  /** The unsent message: its number, when it was first seen, and when the connection last sent anything. */
  #unsent: { readonly number: number; readonly since: number; movedAt: number } | undefined;
  /** The client has ended its side of the stream. */
  #isHalfClosed = false;
  /** Further requests are ignored. */
  #isFinishing = false;
  #fault: string | undefined;

  constructor(context: ClientContext, link: ClientStream) {
    super(context);
    const { stream, connection } = link;
    const internals = serverInternals(stream);
    this.#link = link;
    this.#writer = new SerialWriter(
      (message, sent) => writeMessage(stream, internals, message, sent),
      () => this.#nextBatch(),
    );
    this.#unobserve = connection?.observe((isSending, now) => this.#checkReading(isSending, now));
    readOneAhead(stream);
    readMessages(stream, internals, (bytes) => this.#onData(bytes));
    stream.on('end', () => {
      this.#isHalfClosed = true;
      this.#endIfComplete();
    });
    stream.on('cancelled', () => this.close());
  }

  /**
   * Sends the queued responses, then a status. Until the client has read them, it keeps its slot and remains subject
   * to the limits.
   */
  disconnect(reason: string, code: Status = Status.UNAVAILABLE): void {
    if (this.isClosed || this.#isFinishing) return;
    this.#isFinishing = true;
    this.calls.cancelAll();
    this.#writer.drain(() => {
      this.close();
      endStream(this.#link.stream, plainStatus(code, reason));
      this.#link.connection?.dismiss();
    });
  }

  override close(): void {
    if (this.isClosed) return;
    this.#writer.stop();
    this.#unobserve?.();
    super.close();
    this.#link.closed(this.#fault);
  }

  protected get unsentBytes(): number {
    return this.#writer.unsentBytes;
  }

  protected get isCongested(): boolean {
    return this.#bytesInIteration >= maxBytesPerIteration || this.pendingBytes >= this.limits.maxClientRequestBytes;
  }

  protected setPaused(isPaused: boolean): void {
    if (isPaused) this.#link.stream.pause();
    else this.#link.stream.resume();
  }

  protected onQueued(): void {
    if (this.pendingBytes > this.#link.maxReplyBytes) return this.#dropSlowClient();
    this.applyBackpressure();
    this.#writer.wake();
    this.#endIfComplete();
  }

  #onData(bytes: Uint8Array): void {
    // An empty message only shows that the client is alive.
    if (this.isClosed || this.#isFinishing || bytes.length === 0) return;
    this.#bytesInIteration += bytes.length;
    if (this.#bytesInIteration >= maxBytesPerIteration) {
      realTime.setImmediate(() => {
        this.#bytesInIteration = 0;
        this.applyBackpressure();
      });
    }
    try {
      this.receive(bytes);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#fault = error.message;
      this.disconnect(error.message, Status.INVALID_ARGUMENT);
    }
  }

  #nextBatch(): Uint8Array | undefined {
    const replies = this.takeReplies();
    // By the next tick, the responses that were taken count as unsent.
    if (this.calls.needsRoom) realTime.nextTick(() => this.calls.grantRoom());
    this.applyBackpressure();
    return replies && encodeReplies(replies);
  }

  #endIfComplete(): void {
    if (!this.#isHalfClosed || this.#isFinishing || this.isClosed || this.requests > 0) return;
    this.#writer.drain(() => {
      this.close();
      this.#link.stream.end();
    });
  }

  /**
   * Drops a client that accepts no bytes for `silenceTimeoutMs`. Responses to pings also look like progress, so each
   * message is limited to `frameTimeoutMs` as well. Returns whether further checks are needed.
   */
  #checkReading(isSending: boolean, now: number): boolean {
    const { unsentBytes, sentMessages } = this.#writer;
    if (unsentBytes === 0) return this.isBusy;
    if (this.#unsent?.number !== sentMessages) this.#unsent = { number: sentMessages, since: now, movedAt: now };
    if (isSending) this.#unsent.movedAt = now;
    const { since, movedAt } = this.#unsent;
    if (now - movedAt >= this.limits.silenceTimeoutMs || now - since > this.limits.frameTimeoutMs) {
      this.#dropSlowClient();
    }
    return true;
  }

  #dropSlowClient(): void {
    this.#fault ??= `the client is not reading its responses (${this.pendingBytes} bytes pending)`;
    this.close();
    this.#link.connection?.socket.destroy();
  }
}
