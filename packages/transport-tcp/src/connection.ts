import type { Socket } from 'node:net';
import type { Clock, Timer } from '@raft/core';
import { checksPerTimeout, socketEnd } from '@raft/net/internal';
import type { LinkEnd } from '@raft/net/internal';
import { DecodeError } from '@raft/proto';
import { FrameError, frameHeaderBytes, writeFrameHeader } from './frame.js';
import type { FrameKind } from './frame.js';
import { FrameReader } from './frame-reader.js';

/**
 * Up to this size header and payload are copied into one buffer; above it, two writes in one system call are cheaper.
 */
const copiedPayloadBytes = 4096;

const noBytes = new Uint8Array(0);

/** Milliseconds in which the other side must close after `finish`. */
const finishTimeoutMs = 500;

export interface ConnectionEvents {
  /** The payload may be a view on a chunk that it shares with other frames. */
  frame(kind: number, payload: Uint8Array): void;
  /** Called once, as the last event. */
  closed(end: ConnectionEnd): void;
}

export type ConnectionEnd = Pick<LinkEnd, 'reason' | 'fault' | 'failure'>;

/** A socket that carries frames. An error closes it and appears in `closed`. */
export class Connection {
  readonly #socket: Socket;
  readonly #reader: FrameReader;
  #end: ConnectionEnd | undefined;
  #reading = true;
  /**
   * After so many bytes, reading goes on in the next turn of the event loop. Node.js reads up to 2 MiB at once from each
   * connection, which may be thousands of requests, and whatever else is ready would wait behind all of them.
   */
  maxBytesPerTurn: number = Infinity;
  #bytesInTurn = 0;
  /** Reading goes on in the next turn. */
  #isResting = false;
  #isPaused = false;
  /** The connection is closed when a frame takes longer to arrive, or unsent bytes do not move for longer. */
  frameTime: { readonly timeoutMs: number; readonly clock: Clock } | undefined;
  /** Since when the incomplete frame has been read. */
  #frameSince: number | undefined;
  /** Since when unsent bytes have stood at this {@link progress}. */
  #standstill: { readonly progress: number; readonly since: number } | undefined;
  #pauseCheck: Timer | undefined;
  #report: (() => void) | undefined;

  constructor(socket: Socket, maxFrameBytes: number, events: ConnectionEvents) {
    this.#socket = socket;
    this.#reader = new FrameReader(maxFrameBytes, (kind, payload) => {
      this.#frameSince = undefined;
      events.frame(kind, payload);
    });
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('error', (error: NodeJS.ErrnoException) => this.destroy(socketEnd(error)));
    socket.on('close', () => {
      this.#stopReading();
      events.closed(this.#end ?? { reason: 'closed by the other side', failure: 'closed' });
    });
  }

  /** Bytes that the operating system has not accepted yet. */
  get unsentBytes(): number {
    return this.#socket.writableLength;
  }

  /** Changes when the operating system accepts more bytes. While some are unsent it changes for no other reason. */
  get progress(): number {
    // Node uses the same number for its idle timeout, to tell a slow write from a stalled one: a single write may be
    // megabytes.
    const handle = Reflect.get(this.#socket, '_handle') as { writeQueueSize?: number } | null | undefined;
    return this.#socket.bytesWritten - this.#socket.writableLength - (handle?.writeQueueSize ?? 0);
  }

  /** The last received frame is incomplete. */
  get isReceiving(): boolean {
    return this.#reader.isPartial;
  }

  set maxFrameBytes(bytes: number) {
    this.#reader.maxFrameBytes = bytes;
  }

  /**
   * Sends a frame. The payload must not change afterwards. `taken` runs once the operating system has accepted it, if
   * ever.
   */
  write(kind: FrameKind, payload: Uint8Array = noBytes, taken?: () => void): void {
    if (payload.length > copiedPayloadBytes) this.writeParts(kind, noBytes, payload, taken);
    else if (this.#isWritable) this.#socket.write(withHeader(kind, payload), taken);
  }

  /** Like {@link write}, for a payload that is a short `head`, and a long `rest` that is not copied. */
  writeParts(kind: FrameKind, head: Uint8Array, rest: Uint8Array, taken?: () => void): void {
    if (!this.#isWritable) return;
    this.#socket.cork();
    this.#socket.write(withHeader(kind, head, rest));
    this.#socket.write(rest, taken);
    this.#socket.uncork();
  }

  /** Sends the frames that `write` writes in one system call. */
  batch(write: () => void): void {
    this.#socket.cork();
    write();
    this.#socket.uncork();
  }

  pause(): void {
    this.#isPaused = true;
    this.#socket.pause();
    this.#checkWhilePaused();
  }

  resume(): void {
    this.#isPaused = false;
    this.#frameSince = undefined;
    // What arrived before the pause may be the last that ever comes.
    this.#socket.setTimeout(this.#socket.timeout ?? 0);
    if (!this.#isResting) this.#socket.resume();
  }

  /**
   * Sends an empty frame several times per timeout while a large frame is arriving, to show that this side is alive. On
   * a slow link, the other side's ping is queued behind that frame, and so is its pong.
   */
  reportReceiving(kind: FrameKind, clock: Clock, timeoutMs: number): void {
    let reportedAt = clock.now();
    this.#report = () => {
      if (clock.now() - reportedAt < timeoutMs / checksPerTimeout) return;
      reportedAt = clock.now();
      this.write(kind);
    };
  }

  /** Runs `task` each time when all unsent bytes have been accepted. */
  onDrain(task: () => void): void {
    this.#socket.on('drain', task);
  }

  /**
   * Runs `task` when unsent bytes have made no progress for `timeoutMs`, or when nothing has followed the beginning of a
   * frame. An idle connection does not count, nor one that this side does not read from.
   */
  onStall(timeoutMs: number, task: () => void): void {
    this.#socket.setTimeout(timeoutMs, () => {
      if (this.#socket.writableLength > 0) return task();
      if (!this.isReceiving || this.#socket.isPaused()) return;
      // After this process was blocked, the rest may be there but unread: it is read before the next immediate.
      const { bytesRead } = this.#socket;
      setImmediate(() => {
        if (this.#socket.bytesRead === bytesRead && !this.#socket.destroyed) task();
      });
    });
  }

  /** Sends what was written and closes, by force after a moment. Later frames of the other side are ignored. */
  finish(end: ConnectionEnd): void {
    this.#end ??= end;
    this.#stopReading();
    // Received bytes are read and discarded: the system would reset a connection with unread bytes, and lose what was
    // just written.
    this.#socket.resume();
    this.#socket.end();
    const timer = setTimeout(() => this.#socket.destroy(), finishTimeoutMs);
    this.#socket.once('close', () => clearTimeout(timer));
  }

  /** Closes at once. */
  destroy(end: ConnectionEnd): void {
    this.#end ??= end;
    this.#stopReading();
    this.#socket.destroy();
  }

  get #isWritable(): boolean {
    return !this.#socket.destroyed && this.#socket.writable;
  }

  #stopReading(): void {
    this.#reading = false;
    this.#reader.stop();
    this.#pauseCheck?.cancel();
  }

  #restUntilNextTurn(): void {
    this.#isResting = true;
    this.#socket.pause();
    setImmediate(() => {
      this.#isResting = false;
      this.#bytesInTurn = 0;
      if (!this.#isPaused) this.#socket.resume();
    });
  }

  #checkFrameTime(): void {
    if (this.frameTime === undefined) return;
    const { timeoutMs, clock } = this.frameTime;
    const now = clock.now();
    this.#frameSince ??= now;
    if (now - this.#frameSince > timeoutMs) throw new FrameError(`a frame was not complete within ${timeoutMs} ms`);
  }

  /**
   * Arriving bytes put off {@link onStall}: on a slow link they may be the only sign that the other side reads. They
   * must not do so for ever.
   */
  #checkStandstill(): void {
    if (this.frameTime === undefined || this.unsentBytes === 0) return;
    const { timeoutMs, clock } = this.frameTime;
    const { progress } = this;
    if (this.#standstill?.progress !== progress) this.#standstill = { progress, since: clock.now() };
    if (clock.now() - this.#standstill.since <= timeoutMs) return;
    this.destroy({ reason: `it has read nothing for ${timeoutMs} ms: ${this.unsentBytes} bytes wait`, fault: true });
  }

  /** A paused socket emits no data, but the bytes that it buffers put off {@link onStall} all the same. */
  #checkWhilePaused(): void {
    if (this.frameTime === undefined || this.#pauseCheck !== undefined || !this.#reading) return;
    const { timeoutMs, clock } = this.frameTime;
    this.#pauseCheck = clock.setTimer(clock.now() + timeoutMs / checksPerTimeout, () => {
      this.#pauseCheck = undefined;
      if (!this.#isPaused) return;
      this.#checkStandstill();
      this.#checkWhilePaused();
    });
  }

  #onData(chunk: Buffer): void {
    if (!this.#reading) return;
    this.#bytesInTurn += chunk.length;
    if (this.#bytesInTurn >= this.maxBytesPerTurn && !this.#isResting) this.#restUntilNextTurn();
    try {
      this.#reader.push(chunk);
      if (this.#reader.isPartial) this.#checkFrameTime();
      this.#checkStandstill();
      if (this.#reading && this.#reader.isPartial) this.#report?.();
    } catch (error) {
      if (!(error instanceof FrameError || error instanceof DecodeError)) throw error;
      this.destroy({ reason: error.message, fault: true });
    }
  }
}

/** Returns a frame, or its start if the payload continues with `rest`. */
function withHeader(kind: FrameKind, payload: Uint8Array, rest?: Uint8Array): Uint8Array {
  const frame = Buffer.allocUnsafe(frameHeaderBytes + payload.length);
  writeFrameHeader(frame, kind, payload, rest);
  frame.set(payload, frameHeaderBytes);
  return frame;
}
