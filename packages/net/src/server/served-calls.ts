import { BusyMap } from '@raft/core';
import type { Call, Caller, CallHandler } from '@raft/core';
import { DecodeError } from '@raft/proto';

/** Called once when the handler has ended a call. Exactly one of `payload` and `error` is set. */
export type CallEnded = (id: number, payload: Uint8Array | undefined, error: string | undefined) => void;

/**
 * Further answers to a client are encoded only while fewer bytes than this are being encoded or wait to be sent. More
 * would not be faster, as the buffers of the system keep the connection busy meanwhile.
 */
const answerRoomBytes = 256 * 1024;

/** The room of a new client. It grows by what the client accepts, so one that never reads gets one long answer. */
const firstRoomBytes = 32 * 1024;

/** The calls of one client that are in flight. */
export class ServedCalls {
  readonly #onCall: CallHandler;
  readonly #ended: CallEnded;
  readonly #unsentBytes: () => number;
  readonly #caller: Caller | undefined;
  readonly #calls = new BusyMap<number, ServedCall>();
  /** The call whose handler is running, unless it has ended already. */
  #starting: ServedCall | undefined;
  #bytes = 0;
  /** The calls whose answers wait for room, in order. */
  readonly #waiting = new Set<ServedCall>();
  /** Bytes reserved for answers that are being encoded. */
  #roomBytes = 0;
  /** Bytes of all answers so far. */
  #answeredBytes = 0;
  #granting = false;
  /** Shared by all calls, since small requests are many. */
  readonly #events: CallEvents = {
    ended: (call, payload, error) => {
      this.#forget(call);
      this.#answeredBytes += payload?.length ?? 0;
      this.#ended(call.id, payload, error);
      this.#releaseRoom(call);
    },
    requestsRoom: (call) => {
      this.#waiting.add(call);
      this.grantRoom();
    },
  };

  /** `unsentBytes` returns the bytes of answers that the connection has not sent yet. */
  constructor(onCall: CallHandler, ended: CallEnded, unsentBytes: () => number, caller?: Caller) {
    this.#onCall = onCall;
    this.#ended = ended;
    this.#unsentBytes = unsentBytes;
    this.#caller = caller;
  }

  get size(): number {
    return this.#calls.size + (this.#starting === undefined ? 0 : 1);
  }

  /** Bytes of their requests. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Throws {@link DecodeError} if a call with this id is in flight. */
  begin(id: number, request: Uint8Array): void {
    if (this.#calls.has(id)) throw new DecodeError(`call ${id} is in flight already`);
    const call = new ServedCall(id, request, this.#caller, this.#events);
    // Under overload most calls are rejected at once, and never enter the table.
    this.#starting = call;
    this.#onCall(call);
    if (this.#starting !== call) return;
    this.#starting = undefined;
    this.#calls.set(id, call);
    this.#bytes += request.length;
  }

  /** The client has cancelled the call. */
  cancel(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#forget(call);
    call.cancel();
    this.#releaseRoom(call);
  }

  /** Lets waiting answers be encoded while there is room. To be called when the connection has sent some. */
  grantRoom(): void {
    // A handler may answer synchronously and so call this again; the loop continues anyway.
    if (this.#granting || this.#waiting.size === 0) return;
    this.#granting = true;
    for (const call of this.#waiting) {
      const unsentBytes = this.#unsentBytes();
      const acceptedBytes = Math.max(0, this.#answeredBytes - unsentBytes);
      if (this.#roomBytes + unsentBytes >= Math.min(answerRoomBytes, firstRoomBytes + acceptedBytes)) break;
      this.#waiting.delete(call);
      this.#roomBytes += call.roomBytes;
      call.grantRoom();
    }
    this.#granting = false;
  }

  cancelAll(): void {
    const calls = [...this.#calls.values()];
    if (this.#starting !== undefined) calls.push(this.#starting);
    this.#starting = undefined;
    this.#calls.clear();
    this.#waiting.clear();
    this.#bytes = 0;
    this.#roomBytes = 0;
    for (const call of calls) call.cancel();
  }

  /** Releases the room of a call that has ended. */
  #releaseRoom(call: ServedCall): void {
    if (call.roomBytes === 0) return;
    if (!this.#waiting.delete(call)) this.#roomBytes -= call.roomBytes;
    this.grantRoom();
  }

  #forget(call: ServedCall): void {
    if (call === this.#starting) this.#starting = undefined;
    else if (this.#calls.delete(call.id)) this.#bytes -= call.payload.length;
  }
}

interface CallEvents {
  ended(call: ServedCall, payload: Uint8Array | undefined, error: string | undefined): void;
  requestsRoom(call: ServedCall): void;
}

/** One request. Only its first end counts: later ones, and those after a cancellation, do nothing. */
class ServedCall implements Call {
  readonly id: number;
  readonly payload: Uint8Array;
  readonly caller: Caller | undefined;
  oncancel: (() => void) | undefined;
  /** The bytes that the handler has reserved; 0 before. */
  roomBytes = 0;
  readonly #events: CallEvents;
  #hasEnded = false;
  #ready: (() => void) | undefined;

  constructor(id: number, payload: Uint8Array, caller: Caller | undefined, events: CallEvents) {
    this.id = id;
    this.payload = payload;
    this.caller = caller;
    this.#events = events;
  }

  whenRoom(bytes: number, ready: () => void): void {
    if (this.#hasEnded) return;
    if (this.roomBytes > 0) return ready();
    this.roomBytes = Math.max(1, bytes);
    this.#ready = ready;
    this.#events.requestsRoom(this);
  }

  grantRoom(): void {
    const ready = this.#ready;
    this.#ready = undefined;
    ready?.();
  }

  respond(payload: Uint8Array): void {
    this.#end(payload, undefined);
  }

  fail(message: string): void {
    this.#end(undefined, message);
  }

  cancel(): void {
    this.#hasEnded = true;
    this.oncancel?.();
  }

  #end(payload: Uint8Array | undefined, error: string | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#events.ended(this, payload, error);
  }
}
