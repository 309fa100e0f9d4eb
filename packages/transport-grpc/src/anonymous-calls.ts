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

/**
 * Limits on compressed messages. One can expand a thousandfold, and grpc-js decompresses all received messages
 * concurrently.
 */
const maxUnpackedBytes = 4096;
const maxCompressedMessages = 8;

const publicPrefixes = [healthService, ...reflectionServices].map((service) => `/${service}/`);

/**
 * Tracks the calls that anyone can make and limits their message size: health checks, reflection, and calls from
 * unauthenticated clients.
 */
export class AnonymousCalls {
  readonly #options: TokenOptions;
  readonly #streams = new WeakSet<ServerHttp2Stream>();

  constructor(options: TokenOptions) {
    this.#options = options;
  }

  has(stream: ServerHttp2Stream): boolean {
    return this.#streams.has(stream);
  }

  /** Must be the server's only interceptor. */
  readonly intercept: ServerInterceptor = ({ path }, call) => {
    const base = baseCallOf(call);
    const isPublic = publicPrefixes.some((prefix) => path.startsWith(prefix));
    // Peers are exempt because they authenticate in the handshake, before any message is read.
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
    const details = `more than ${maxCompressedMessages} compressed messages; send them without compression`;
    // grpc-js sends the thrown error as the call's status.
    throw Object.assign(new Error(details), { code: Status.RESOURCE_EXHAUSTED, details });
  };
}
