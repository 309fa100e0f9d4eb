// Access to private grpc-js fields that are needed to enforce connection limits and to exchange messages directly. The
// grpc-js version is pinned, and the tests fail if these fields change.
import type { Http2Server, Http2Stream, ServerHttp2Stream, ServerOptions } from 'node:http2';
import type { Readable } from 'node:stream';
import type { Metadata, Server, ServerInterceptingCallInterface } from '@grpc/grpc-js';

/** Returns the HTTP/2 server behind the only injector of `server`. */
export function http2ServerOf(server: Server): Http2Server {
  const [only] = (Reflect.get(server, 'http2Servers') as ReadonlyMap<Http2Server, unknown>).keys();
  return only as Http2Server;
}

/** grpc-js passes these options to `node:http2` when it creates an injector. */
export function http2OptionsOf(server: Server): ServerOptions {
  return Reflect.get(server, 'commonServerOptions') as ServerOptions;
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

/** What lies below the object stream of a call. */
export interface CallInternals {
  readonly stream: Http2Stream;
  readonly maxReceiveBytes: number;
  readonly maxSendBytes: number;
  /** Whether grpc-js holds no part of a message, and would pass on the next one. */
  awaitsMessage(): boolean;
}

interface Decoder {
  readonly maxReadMessageLength: number;
  readonly readState: number;
}

/** The `readState` of a decoder that has no incomplete message. */
const betweenMessages = 0;

interface ServerCall {
  readonly stream: Http2Stream;
  readonly decoder: Decoder;
  readonly maxSendMessageSize: number;
  readonly readQueue: readonly unknown[];
  readonly isReadPending: boolean;
  checkCancelled(): boolean;
}

export function serverInternals(call: Readable): CallInternals {
  const base = Reflect.get(call, 'call') as ServerCall;
  const { stream, decoder } = base;
  return {
    stream,
    maxReceiveBytes: decoder.maxReadMessageLength,
    maxSendBytes: base.maxSendMessageSize,
    awaitsMessage: () =>
      decoder.readState === betweenMessages &&
      base.isReadPending &&
      base.readQueue.length === 0 &&
      !base.checkCancelled(),
  };
}

interface SubchannelCall {
  readonly http2Stream: Http2Stream;
  readonly decoder: Decoder;
  /** Set when the object stream asks for a message, and cleared when one starts on its way there. */
  readonly canPush: boolean;
  readonly statusOutput: boolean;
}

/** The layers between a client's object stream and its {@link SubchannelCall}. */
interface ClientLayers {
  readonly call: {
    readonly child: { readonly underlyingCalls: readonly [{ readonly call: { readonly child: SubchannelCall } }] };
  };
}

/** Available once the response headers have arrived. */
export function clientInternals(call: Readable, maxSendBytes: number): CallInternals {
  const base = (Reflect.get(call, 'call') as ClientLayers).call.child.underlyingCalls[0].call.child;
  const { http2Stream: stream, decoder } = base;
  return {
    stream,
    maxReceiveBytes: decoder.maxReadMessageLength,
    maxSendBytes,
    awaitsMessage: () => decoder.readState === betweenMessages && base.canPush && !base.statusOutput,
  };
}

export type MethodKind = 'unary' | 'clientStream' | 'serverStream' | 'bidi';
