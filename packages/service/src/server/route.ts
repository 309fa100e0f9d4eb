import type { Call, Caller, CallOptions } from '@raft/core';
import type { OrderedPosition } from '@raft/core/internal';
import type { Permission } from './access.js';
import type { HeldResult } from './held-results.js';

/** Responses up to this size are encoded immediately. Larger ones are subject to connection backpressure. */
export const shortResponseBytes = 1024;

/** Request metadata that is passed to a route along with the body. */
export interface RouteOptions extends CallOptions {
  readonly session?: OrderedPosition | undefined;
  /** Milliseconds that the request waited in the call queue. The node uses them to shed load. */
  readonly waitedMs?: number | undefined;
  /** See `ProposeOptions.shed`. */
  readonly shed?: boolean | undefined;
  /** A follower forwards the request or waits for a leader, instead of redirecting the client. */
  readonly forward: boolean;
  /** The client's call. Its connection applies backpressure to large responses. */
  readonly call?: Call | undefined;
  readonly caller?: Caller | undefined;
  /** Replaces `call.mayWait` for a unary request, which has no `call`. */
  readonly mayWait?: (() => boolean) | undefined;
}

/** A transport-independent handler for one request type. */
export interface Route<Reply = unknown> extends Permission {
  /** The tag (field number and wire type) of the request's body in kv.proto's Request. */
  readonly tag: number;
  /** The body is passed with its tag and length, so that it can go into the log without a copy. */
  readonly includesTag?: boolean;
  /**
   * - `read`: safe to retry.
   * - `change`: not safe to retry, so an internal error is reported as an unknown outcome.
   * - `command`: a change that goes into the log, and that the client cannot cancel.
   */
  readonly kind: 'read' | 'change' | 'command';
  /** The request goes ahead of queued calls. Only for small requests with a deadline. */
  readonly isUrgent?: boolean;
  /**
   * Whether the body is a command whose result may be large. A client can run only a limited number of those at a time.
   * Throws {@link DecodeError}.
   */
  mayBeLarge?(body: Uint8Array): boolean;
  /** The number of requests that the body counts as in the call queue. Default 1. Throws {@link DecodeError}. */
  countOf?(body: Uint8Array): number;
  /** Throws, or rejects with a {@link DecodeError}, only before it has changed anything. */
  perform(body: Uint8Array, options: RouteOptions): Reply | Promise<Reply>;
  /** Returns the serialized Response. */
  encode(reply: Reply): Uint8Array;
  /** The approximate response size in bytes. Large responses are encoded only when the connection has capacity. */
  bytesOf?(reply: Reply): number;
  /** Frees the parts of a large reply that the response will omit, and returns the new size. */
  trim?(reply: Reply): number;
  /** Removes the results that are large or not known yet from the reply to a batch. The client fetches them one by one. */
  takeHeld?(reply: Reply): HeldResult[];
  /**
   * Repeats a read whose reply was discarded while it waited for the connection. A read with large replies needs this
   * method, unless it waits for the connection before it builds them. Cannot be combined with `abort`.
   */
  reread?(body: Uint8Array, options: RouteOptions): Promise<Reply>;
  /** Called when the client cancels. Only routes with this method get a `signal`, which is costly to create. */
  abort?(controller: AbortController): void;
}

/** Routes by the name of their field in kv.proto's Request. */
export type Routes = Readonly<Record<string, Route>>;

/** Tells a client that sent the wrong type of request which service has these routes. */
export function describeService(routes: object): string {
  return 'propose' in routes
    ? 'runs a custom state machine, not the key-value store; use connect() from @raft/service, or raft-client query'
    : 'runs the key-value store; use KvClient from @raft/kv';
}
