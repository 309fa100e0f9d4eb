// Access to private grpc-js fields that are needed to enforce connection limits. The grpc-js version is pinned, and the
// limit tests fail if these fields change.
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

/** Makes a paused grpc-js stream buffer one message instead of 16, since each can be of the maximum size. */
export function readOneAhead(stream: Readable): void {
  (Reflect.get(stream, '_readableState') as { highWaterMark: number }).highWaterMark = 1;
}

/** The call object that the first interceptor receives. */
export interface BaseCall {
  readonly stream: ServerHttp2Stream;
  readonly metadata: Metadata;
  /** Holds the maximum size of a message on the wire, in bytes. */
  readonly decoder: { maxReadMessageLength: number };
  /** The maximum size of a message after decompression, in bytes. */
  maxReceiveMessageSize: number;
  decompressMessage(message: Buffer, encoding: string): Buffer | Promise<Buffer>;
}

export function baseCallOf(call: ServerInterceptingCallInterface): BaseCall {
  return call as unknown as BaseCall;
}

export type MethodKind = 'unary' | 'clientStream' | 'serverStream' | 'bidi';
