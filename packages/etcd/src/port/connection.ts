import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import type { ConnectionLimits } from '@raft/net';
import { maxStrangerBytes, remoteName, WaitingCalls } from '@raft/net/internal';
import { etcdError } from '../errors.js';
import { type HttpRequest, OpenRequests } from './open-requests.js';

export type PortLimits = Required<ConnectionLimits> & { readonly maxClientReplyBytes: number };

/** What a connection needs from its calls. */
export interface OpenCall {
  /** Continues after the connection has regained capacity. */
  wake(): void;
  /** Called about once per second. */
  check(now: number): void;
  /** Ends the call because the server is stopping. Unless `isForced`, a request that has started may finish. */
  stop(isForced: boolean): void;
  closed(): void;
}

/** A call that waits for capacity can buffer a flow-control window of 64 KiB. */
const maxWaiting = 1024;
/** Only Authenticate needs no token. */
const maxAnonymousCalls = 64;
/** Requests that may be open beyond the limit for calls, so that the client learns why they are refused. */
const maxExtraRequests = 256;

/** Tracks the calls and the memory of one client connection. */
export class Connection {
  readonly socket: Socket;
  readonly name: string;
  readonly limits: PortLimits;
  readonly waitingCalls: WaitingCalls;
  /** False until the client has made a request with a valid token, if tokens are required. */
  isAdmitted = false;
  /** When a call was last seen open. */
  activeAt: number;
  /** Tells the client to start no more calls, and closes the connection after the current ones. */
  drain: () => void = () => this.socket.destroySoon();
  /** Called about once per second. Node.js enforces this deadline itself for HTTP/1.1. */
  hasLateHeaders: (now: number) => boolean = () => false;
  /** The estimated size of the responses that are not built yet. `addReplyBytes` counts them too. */
  estimatedBytes = 0;
  /** Not a `Set`, whose replaced tables keep finished calls alive until a full garbage collection. */
  readonly #calls: (OpenCall | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  readonly #requests = new OpenRequests();
  readonly #waitingToRead = new Set<OpenCall>();
  readonly #waitingToWrite = new Set<OpenCall>();
  #requestBytes = 0;
  #replyBytes = 0;
  #fullSince: number | undefined;
  #isWaking = false;

  constructor(socket: Socket, limits: PortLimits, now: number) {
    this.socket = socket;
    this.name = remoteName(socket);
    this.limits = limits;
    this.waitingCalls = new WaitingCalls(limits.maxClientRequests, limits.maxClientRequestBytes);
    this.activeAt = now;
    socket.once('close', () => {
      for (const call of this.calls) call.closed();
    });
  }

  get calls(): OpenCall[] {
    return this.#calls.filter((call) => call !== undefined);
  }

  get callCount(): number {
    return this.#calls.length - this.#freeSlots.length;
  }

  get maxCalls(): number {
    return this.isAdmitted ? this.limits.maxClientRequests : maxAnonymousCalls;
  }

  /** Counts a request before it is routed. Aborts it and returns false if even a refusal would exceed the limit. */
  accept(request: HttpRequest): boolean {
    const isAccepted = this.#requests.size < this.maxCalls + maxExtraRequests;
    if (isAccepted) this.#requests.add(request);
    else request.abort();
    return isAccepted;
  }

  /** Reserves memory for a request, or returns false and wakes the call later. Throws if too many calls are waiting. */
  reserve(call: OpenCall, bytes: number): boolean {
    const waiting = this.#waitingToRead;
    const isNext = waiting.size === 0 || waiting.values().next().value === call;
    if (isNext && this.#canRead) {
      waiting.delete(call);
      this.#requestBytes += bytes;
      return true;
    }
    if (!waiting.has(call) && (waiting.size >= maxWaiting || !this.isAdmitted)) throw etcdError('tooManyRequests');
    waiting.add(call);
    return false;
  }

  release(bytes: number): void {
    this.#requestBytes -= bytes;
    this.#wakeSoon();
  }

  /** Returns whether the call may produce a response now. If not, wakes it later. */
  mayWrite(call: OpenCall): boolean {
    if (!this.#canWrite) this.#waitingToWrite.add(call);
    return this.#canWrite;
  }

  /** Whether the responses that the client has not read reach the limit on their own. */
  get isBacklogged(): boolean {
    return this.#replyBytes - this.estimatedBytes >= this.limits.maxClientReplyBytes;
  }

  /** Counts response bytes that are being built or that the client has not read. */
  addReplyBytes(change: number): void {
    this.#replyBytes += change;
    if (change >= 0) return;
    this.#fullSince = undefined;
    this.#wakeSoon();
  }

  /** The listener does not refer to the call, because Node.js keeps a closed stream until a full garbage collection. */
  add(call: OpenCall, output: Writable): void {
    const slot = this.#freeSlots.pop() ?? this.#calls.length;
    this.#calls[slot] = call;
    output.on('close', () => {
      this.#calls[slot]!.closed();
      this.#calls[slot] = undefined;
      this.#freeSlots.push(slot);
    });
  }

  remove(call: OpenCall): void {
    this.waitingCalls.delete(call);
    this.#waitingToRead.delete(call);
    this.#waitingToWrite.delete(call);
    this.#wakeSoon();
  }

  check(now: number): void {
    if (this.callCount > 0) this.activeAt = now;
    for (const call of this.calls) call.check(now);
    // Only an admitted client gets large responses, which can take long on a slow link.
    this.#requests.check(now, this.isAdmitted ? this.limits.frameTimeoutMs : this.limits.silenceTimeoutMs);
    if (this.hasLateHeaders(now)) this.socket.destroy();
    if (!this.#canWrite && now - (this.#fullSince ??= now) >= this.limits.frameTimeoutMs) this.socket.destroy();
  }

  get #canWrite(): boolean {
    return this.#replyBytes < this.limits.maxClientReplyBytes;
  }

  get #canRead(): boolean {
    return (
      this.#canWrite && this.#requestBytes < (this.isAdmitted ? this.limits.maxClientRequestBytes : maxStrangerBytes)
    );
  }

  /** Deferred, so that a call is never reentered from its own change to the counters. */
  #wakeSoon(): void {
    if (this.#isWaking || this.#waitingToRead.size + this.#waitingToWrite.size === 0) return;
    this.#isWaking = true;
    queueMicrotask(() => {
      this.#isWaking = false;
      for (const call of this.#waitingToWrite) {
        if (!this.#canWrite) break;
        this.#waitingToWrite.delete(call);
        call.wake();
      }
      for (const call of this.#waitingToRead) {
        if (!this.#canRead) break;
        call.wake();
        this.#waitingToRead.delete(call);
      }
    });
  }
}
