import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { lookupHost, Outbound, ownBytes, parseAddress, socketOptions } from '@raft/net/internal';
import type { DialOptions, EnvelopeSource, NextMessage, PeerWriter } from '@raft/net/internal';
import { decodeHelloReply, decodeReplies, encodeHello } from '@raft/proto/internal';
import { Connection } from './connection.js';
import { FrameError, FrameKind, maxHelloBytes } from './frame.js';
import { envelopeWriter, FrameWriter } from './writer.js';

export class TcpOutbound extends Outbound {
  readonly #socket: Socket;
  readonly #connection: Connection;

  constructor(options: DialOptions, socket: Socket = openSocket(options)) {
    super(options, options.hello.kind === 'peer');
    let speaksHttp2 = false;
    socket.once('data', (chunk: Uint8Array) => (speaksHttp2 = isHttp2(chunk)));
    this.#socket = socket;
    this.#connection = new Connection(socket, maxHelloBytes, {
      frame: (kind, payload) => this.#onFrame(kind, payload),
      closed: (end) =>
        this.onClosed(
          speaksHttp2
            ? { ...end, reason: 'it uses the grpc transport, but this side uses tcp', failure: 'otherTransport' }
            : end,
        ),
    });
    for (const step of ['connect', 'secureConnect']) socket.once(step, () => this.onHandshakeStep());
    socket.once(options.tls === undefined ? 'connect' : 'secureConnect', () =>
      this.#connection.write(FrameKind.hello, encodeHello(options.hello)),
    );
  }

  get isReceiving(): boolean {
    return this.#connection.isReceiving;
  }

  get receivedBytes(): number {
    return this.#socket.bytesRead;
  }

  get blockedAt(): number | undefined {
    return this.#connection.unsentBytes > 0 ? this.#connection.progress : undefined;
  }

  writer(next: NextMessage): PeerWriter {
    return new FrameWriter(this.#connection, () => {
      for (let calls = next(); calls !== undefined; calls = next()) {
        this.#connection.write(FrameKind.calls, calls);
        this.liveness?.wrote();
      }
    });
  }

  override envelopeWriter(source: EnvelopeSource): PeerWriter {
    return envelopeWriter(this.#connection, source);
  }

  ping(): void {
    this.#connection.write(FrameKind.ping);
  }

  finish(reason: string): void {
    this.#connection.finish({ reason });
  }

  destroy(reason: string): void {
    this.#connection.destroy({ reason });
  }

  #onFrame(kind: number, payload: Uint8Array): void {
    const { limits, clock, replied } = this.options;
    if (this.state === 'handshake') {
      if (kind !== FrameKind.helloReply)
        throw new FrameError(`expected a handshake reply, got a frame of kind ${kind}`);
      this.#connection.maxFrameBytes = limits.maxEnvelopeBytes;
      this.#connection.reportReceiving(FrameKind.ping, clock, limits.silenceTimeoutMs);
      this.onReply(decodeHelloReply(payload));
    } else if (kind === FrameKind.replies && replied !== undefined) replied(decodeReplies(ownBytes(payload)));
    else if (kind !== FrameKind.pong) throw new FrameError(`unexpected frame of kind ${kind}`);
  }
}

function openSocket({ address, tls, hello }: DialOptions): Socket {
  const target = { ...parseAddress(address), lookup: lookupHost };
  if (tls === undefined) return connect({ ...target, ...socketOptions });
  const socket = connectTls({ ...target, ...tls.connectOptions(target.host, hello.targetId) });
  return socket.once('connect', () => socket.setNoDelay(true).setKeepAlive(true, socketOptions.keepAliveInitialDelay));
}

/** Whether the bytes start with the SETTINGS frame that every HTTP/2 server sends first (RFC 9113, section 3.4). */
function isHttp2(bytes: Uint8Array): boolean {
  return bytes.length >= 9 && bytes[0] === 0 && bytes[3] === 4 && bytes.subarray(4, 9).every((byte) => byte === 0);
}
