import type { Server, ServerUnaryCall, sendUnaryData } from '@grpc/grpc-js';
import { AbortedError } from '@raft/core';
import type { Caller } from '@raft/core';
import { ConnectedCaller, ownBytes } from '@raft/net/internal';
import type { ThrottledLog } from '@raft/net/internal';
import type { AcceptedConnection } from '../accepted-connection.js';
import { asBuffer } from '../bytes.js';
import { tokenFrom } from '../handshake.js';
import { interruptedStatus, statusFrom } from '../status.js';

/**
 * Takes a serialized request and resolves with the serialized response. `signal` aborts when the caller stops waiting.
 * A rejection becomes the call's status: a `RaftError` is mapped by its code, which is also sent in the `raft-code`
 * metadata, and any other error becomes INTERNAL. `mayWait` works like `Call.mayWait`.
 */
export type UnaryMethod = (
  payload: Uint8Array,
  signal: AbortSignal,
  caller: Caller,
  mayWait?: () => boolean,
) => Promise<Uint8Array>;

export interface UnaryService {
  /** The fully qualified service name, such as `kv.v1.KV`. */
  readonly name: string;
  readonly methods: Readonly<Record<string, UnaryMethod>>;
  /** Whether the methods reject callers without a valid token. It works like `CallHandler.checksTokens`. */
  readonly checksTokens?: boolean | undefined;
}

type Callback = sendUnaryData<Uint8Array>;

type FindConnection = (remote: string) => AcceptedConnection | undefined;

/** Responses up to this size skip the check for unread bytes. The concurrent stream limit already bounds them. */
const smallResponseBytes = 4096;

/** The unary calls in flight. */
export class UnaryCalls {
  /** One function per in-flight call, which ends that call. */
  readonly #inFlight = new Set<(reason: string) => void>();
  readonly #log: ThrottledLog;
  readonly #maxReplyBytes: number;
  readonly #connection: FindConnection;

  constructor(log: ThrottledLog, maxReplyBytes: number, connection: FindConnection) {
    this.#maxReplyBytes = maxReplyBytes;
    this.#connection = connection;
    this.#log = log;
  }

  get size(): number {
    return this.#inFlight.size;
  }

  register(server: Server, { name, methods }: UnaryService): void {
    for (const [method, run] of Object.entries(methods)) {
      const handle = (call: ServerUnaryCall<Uint8Array, Uint8Array>, callback: Callback): void =>
        void this.#serve(run, call, callback);
      server.register(`/${name}/${method}`, handle, asBuffer, ownBytes, 'unary');
    }
  }

  /** Ends the calls in flight with UNAVAILABLE. */
  close(reason: string): void {
    for (const end of this.#inFlight) end(reason);
  }

  async #serve(run: UnaryMethod, call: ServerUnaryCall<Uint8Array, Uint8Array>, callback: Callback): Promise<void> {
    const abort = new AbortController();
    const end = (reason: string): void => {
      if (!this.#inFlight.delete(end)) return;
      callback(interruptedStatus(reason));
      abort.abort(new AbortedError(reason));
    };
    this.#inFlight.add(end);
    call.on('cancelled', () => end('the client canceled the call'));
    const caller = new ConnectedCaller({ log: this.#log, remote: call.getPeer(), token: tokenFrom(call.metadata) });
    const waiting = this.#connection(call.getPeer())?.waitingCalls;
    const mayWait = (): boolean => this.#inFlight.has(end) && waiting?.admit(call, call.request.length) !== false;
    try {
      const response = await run(call.request, abort.signal, caller, mayWait);
      const unsentBytes =
        response.length > smallResponseBytes ? (this.#connection(call.getPeer())?.unsentBytes ?? 0) : 0;
      if (unsentBytes > this.#maxReplyBytes)
        end(`too many unread responses (${unsentBytes} bytes); request less data at a time`);
      else if (this.#inFlight.delete(end)) callback(null, response);
    } catch (error) {
      if (this.#inFlight.delete(end)) callback(statusFrom(error));
    } finally {
      waiting?.delete(call);
    }
  }
}
