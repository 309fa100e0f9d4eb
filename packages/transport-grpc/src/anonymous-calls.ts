import type { ServerHttp2Stream } from 'node:http2';
import { status as Status } from '@grpc/grpc-js';
import type { ServerInterceptingCall, ServerInterceptor } from '@grpc/grpc-js';
import { isStranger, maxStrangerBytes } from '@raft/net/internal';
import type { TokenOptions } from '@raft/net';
import { tokenFrom } from './handshake.js';
import { baseCallOf } from './internals.js';
import type { BaseCall } from './internals.js';
import { peerPath } from './method.js';
import { healthService } from './services/health.js';
import { reflectionServices } from './services/reflection.js';

/** A compressed message may unpack to a thousand times its size, and grpc-js unpacks all that have arrived at once. */
const maxUnpackedBytes = 4096;
const maxCompressedMessages = 8;

const publicPrefixes = [healthService, ...reflectionServices].map((service) => `/${service}/`);

/** The calls that any program can make: health checks, reflection, and those of strangers. Their messages are short. */
export class AnonymousCalls {
  readonly #options: TokenOptions;
  readonly #streams = new WeakSet<ServerHttp2Stream>();

  constructor(options: TokenOptions) {
    this.#options = options;
  }

  has(stream: ServerHttp2Stream): boolean {
    return this.#streams.has(stream);
  }

  /** Has to be the server's only interceptor. */
  readonly intercept: ServerInterceptor = ({ path }, call) => {
    const base = baseCallOf(call);
    const isPublic = publicPrefixes.some((prefix) => path.startsWith(prefix));
    // A peer proves who it is in its handshake, before any message is read.
    if (isPublic || (path !== peerPath && isStranger(this.#options, tokenFrom(base.metadata)))) {
      this.#streams.add(base.stream);
      restrict(base);
    }
    return call as ServerInterceptingCall;
  };
}

function restrict(call: BaseCall): void {
  call.decoder.maxReadMessageLength = Math.min(call.decoder.maxReadMessageLength, maxStrangerBytes);
  call.maxReceiveMessageSize = Math.min(call.maxReceiveMessageSize, maxUnpackedBytes);
  const decompress = call.decompressMessage.bind(call);
  let compressed = 0;
  call.decompressMessage = (message, encoding) => {
    if (encoding === 'identity' || ++compressed <= maxCompressedMessages) return decompress(message, encoding);
    const details = `more than ${maxCompressedMessages} compressed messages: send them without compression`;
    // grpc-js sends what is thrown as the status of the call.
    throw Object.assign(new Error(details), { code: Status.RESOURCE_EXHAUSTED, details });
  };
}
