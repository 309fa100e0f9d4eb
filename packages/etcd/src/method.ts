import type { ClientRole } from '@raft/service';
import type { Encodable, MessageType } from './wire/message.js';

/** One call of a client, over gRPC or the JSON gateway. */
export interface EtcdCall {
  /** The time for one operation in milliseconds: the client's deadline, or the server's default. */
  readonly timeoutMs: number;
  /** How long the current request waited in the server's queue. The node uses it to shed load. */
  readonly waitedMs?: number;
  /** Aborts when the call ends. It is created on first use and is costly, so avoid it in short calls. */
  readonly signal: AbortSignal;
  /** If false, {@link whenRoom} would wait for the client to read earlier responses. */
  readonly isWritable?: boolean;
  /** Throws unless the caller has this role now. A token can be revoked during a call. */
  authorize(role: ClientRole): void;
  /** Logs a failed authentication with the client's address. */
  logRejection?(reason: string): void;
  /**
   * Resolves when the connection and this event-loop iteration have capacity for a response of about `bytes` bytes.
   * Await it before building a large response. Rejects if the call ends first.
   */
  whenRoom(bytes: number): Promise<void>;
  /** Returns the capacity that {@link whenRoom} reserved. Call it before a wait, unless a response was sent since. */
  releaseRoom?(): void;
}

/** The response side of a streaming call. */
export interface EtcdStream<Response> extends EtcdCall {
  /** False while the client is not reading fast enough. Requests are not delivered during that time either. */
  readonly isWritable: boolean;
  /** Encodes the response immediately. Ends the call instead if the caller has lost the method's role. */
  send(response: Encodable<Response>): void;
  /** Ends the call after the responses that were sent, with the status for `error` if there is one. */
  end(error?: unknown): void;
}

/** An error that one of these methods throws or rejects with ends the call. */
export interface StreamHandler<Request> {
  /** If it returns a promise, the next request waits for it. */
  onRequest(request: Request): void | Promise<void>;
  /** The client will send no more requests, but still reads responses. */
  onRequestsEnd?(): void;
  /** `isWritable` has become true again. */
  onDrain?(): void;
  /** Called once, however the call ends. */
  onClose?(): void;
}

interface MethodBase<Request, Response> {
  /** The gRPC path, such as `v3lockpb.Lock/Lock`. The package `etcdserverpb` is left out, as in `KV/Range`. */
  readonly name: string;
  /** The gateway's paths without `/v3/`, such as `kv/range`. */
  readonly paths: readonly string[];
  /** Checked before the request is read. Undefined if no token is needed. */
  readonly role: ClientRole | undefined;
  /** The method also works before the member has caught up, and in a cluster that cannot enable command version 2. */
  readonly isDiagnostic?: boolean;
  /** A unary call that waits for as long as its client does. It is safe to retry, and ends when the server stops. */
  readonly isWaiting?: boolean;
  /** Its requests go ahead of those in the server's queue. */
  readonly isUrgent?: boolean;
  readonly request: MessageType<Request>;
  readonly response: MessageType<Response>;
}

export interface UnaryMethod<Request, Response> extends MethodBase<Request, Response> {
  /** The request's byte fields are views of a receive buffer, so copy those that outlive the call. */
  handle(request: Request, call: EtcdCall): Promise<Encodable<Response>>;
}

export interface StreamMethod<Request, Response> extends MethodBase<Request, Response> {
  open(stream: EtcdStream<Response>): StreamHandler<Request>;
}

export type Method = UnaryMethod<unknown, unknown> | StreamMethod<unknown, unknown>;

/** Infers a method's types from its messages, and erases them for the method table. */
export function method<Request, Response>(
  definition: UnaryMethod<Request, Response> | StreamMethod<Request, Response>,
): Method {
  return definition;
}
