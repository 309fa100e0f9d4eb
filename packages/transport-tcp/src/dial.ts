import type { Address, Clock } from '@raft/core';
import { decodeHelloReply, encodeHello } from '@raft/proto';
import type { Hello, HelloReply } from '@raft/proto';
import { parseAddress } from '@raft/net';
import { dialEither, replyFailure, validateReply } from '@raft/net/internal';
import type { LinkEnd } from '@raft/net/internal';
import { Connection } from './connection.js';
import type { ConnectionEnd } from './connection.js';
import { FrameError, FrameKind, maxHelloBytes } from './frame.js';
import type { Limits } from './limits.js';
import { Liveness, receivingReporter } from './liveness.js';
import { plainSockets } from './sockets.js';
import type { Sockets } from './sockets.js';

export interface DialOptions {
  readonly address: Address;
  readonly hello: Hello;
  readonly limits: Limits;
  readonly clock: Clock;
  readonly sockets: Sockets;
  /**
   * Pings the other side even while nothing is sent, and closes the connection after this many milliseconds without
   * bytes from it.
   */
  readonly keepAliveMs?: number;
  /** The other side accepted the handshake. Nothing can be written before. */
  readonly opened: (connection: Connection, reply: HelloReply) => void;
  /**
   * A frame after the handshake, except pongs. The function may throw `FrameError` or `DecodeError`, which closes the
   * connection.
   */
  readonly frame: (kind: number, payload: Uint8Array) => void;
  /** Called once, even if the connection never opened. Never called within `dial`. */
  readonly closed: (end: DialEnd) => void;
}

export interface DialEnd extends ConnectionEnd, LinkEnd {}

/** An outgoing connection, open or still connecting. */
export interface Dialled {
  /** The last received frame is incomplete. */
  readonly isReceiving: boolean;
  readonly receivedBytes: number;
  /** To be called after a write, so that a missing answer is noticed. */
  wrote(): void;
  /** Sends what was written, then closes. */
  finish(reason: string): void;
  destroy(reason: string): void;
}

/** Connects and performs the handshake. Throws {@link InvalidArgumentError} for a malformed address. */
export function dial(options: DialOptions): Dialled {
  const { sockets, closed } = options;
  if (!sockets.isOptional) return dialOnce(options);
  return dialEither<DialEnd>(
    (isSecure, ended) => dialOnce({ ...options, sockets: isSecure ? sockets : plainSockets, closed: ended }),
    closed,
  );
}

function dialOnce(options: DialOptions): Dialled {
  const { address, hello, limits, clock, sockets, keepAliveMs } = options;
  const socket = sockets.dial(parseAddress(address), hello.targetId);
  let state: 'handshake' | 'open' | 'refused' = 'handshake';
  let speaksHttp = false;
  socket.once('data', (chunk: Uint8Array) => {
    speaksHttp = isHttp2(chunk);
  });

  const connection = new Connection(socket, maxHelloBytes, {
    frame(kind, payload) {
      if (state === 'handshake') return onReply(kind, payload);
      if (kind !== FrameKind.pong) options.frame(kind, payload);
    },
    arrived(isPartial) {
      liveness.received();
      if (state === 'open') reportReceiving(isPartial);
    },
    closed(end) {
      deadline.cancel();
      liveness.stop();
      const reason = speaksHttp ? 'it speaks gRPC, and this side tcp' : end.reason;
      const failure = speaksHttp ? 'otherTransport' : end.failure;
      options.closed({ ...end, reason, failure, opened: state === 'open', refused: state === 'refused' });
    },
  });
  const liveness = new Liveness(connection, clock, keepAliveMs ?? limits.silenceTimeoutMs, keepAliveMs !== undefined);
  const reportReceiving = receivingReporter(clock, limits.silenceTimeoutMs, () =>
    connection.write(FrameKind.ping, new Uint8Array(0)),
  );
  const deadline = clock.setTimer(clock.now() + limits.handshakeTimeoutMs, () =>
    connection.destroy({ reason: `no handshake within ${limits.handshakeTimeoutMs} ms`, fault: false }),
  );
  socket.once(sockets.readyEvent, () => connection.write(FrameKind.hello, encodeHello(hello)));

  function onReply(kind: number, payload: Uint8Array): void {
    if (kind !== FrameKind.helloReply)
      throw new FrameError(`a frame of kind ${kind} instead of the answer to the handshake`);
    const reply = decodeHelloReply(payload);
    const rejection = validateReply(hello, reply);
    deadline.cancel();
    if (rejection !== undefined) {
      state = 'refused';
      return connection.destroy({ reason: rejection, fault: true, failure: replyFailure(hello, reply) });
    }
    state = 'open';
    connection.maxFrameBytes = limits.maxFrameBytes;
    liveness.start();
    options.opened(connection, reply);
  }

  return {
    get isReceiving() {
      return connection.isReceiving;
    },
    get receivedBytes() {
      return socket.bytesRead;
    },
    wrote: () => liveness.wrote(),
    finish: (reason) => connection.finish({ reason, fault: false }),
    destroy: (reason) => connection.destroy({ reason, fault: false }),
  };
}

/** Whether the bytes start with the SETTINGS frame that every HTTP/2 server sends first (RFC 9113, section 3.4). */
function isHttp2(bytes: Uint8Array): boolean {
  return bytes.length >= 9 && bytes[0] === 0 && bytes[3] === 4 && bytes.subarray(4, 9).every((byte) => byte === 0);
}
