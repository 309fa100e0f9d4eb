// What grpc-js keeps private and the limits of connections need. Its version is pinned, and the tests of the limits
// fail if these fields change.
import type { Http2Server, ServerHttp2Stream } from 'node:http2';
import type { Readable } from 'node:stream';
import type { Metadata, Server, ServerInterceptingCallInterface } from '@grpc/grpc-js';

/** Returns the HTTP/2 server behind the only injector of `server`. */
export function http2ServerOf(server: Server): Http2Server {
  const [only] = (Reflect.get(server, 'http2Servers') as ReadonlyMap<Http2Server, unknown>).keys();
  return only as Http2Server;
}

/** Returns the kind of the method at `path`, or undefined if there is none. */
export function methodKind(server: Server, path: string): MethodKind | undefined {
  return (Reflect.get(server, 'handlers') as ReadonlyMap<string, { readonly type: MethodKind }>).get(path)?.type;
}

/** Lets a paused stream of grpc-js hold one message instead of sixteen, each of which may have the largest size. */
export function readOneAhead(stream: Readable): void {
  (Reflect.get(stream, '_readableState') as { highWaterMark: number }).highWaterMark = 1;
}

/** A call as the first interceptor gets it. */
export interface BaseCall {
  readonly stream: ServerHttp2Stream;
  readonly metadata: Metadata;
  /** Has the limit of a message as it arrives, in bytes. */
  readonly decoder: { maxReadMessageLength: number };
  /** The limit of a compressed message when it is unpacked, in bytes. */
  maxReceiveMessageSize: number;
  decompressMessage(message: Buffer, encoding: string): Buffer | Promise<Buffer>;
}

export function baseCallOf(call: ServerInterceptingCallInterface): BaseCall {
  return call as unknown as BaseCall;
}

export type MethodKind = 'unary' | 'clientStream' | 'serverStream' | 'bidi';
