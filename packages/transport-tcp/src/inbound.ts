import type { Socket } from 'node:net';
import type { CallHandler, Clock, NodeId } from '@raft/core';
import { DecodeError, decodeHello, encodeHelloReply, PROTOCOL_VERSION } from '@raft/proto';
import type { Hello } from '@raft/proto';
import { formatAddress } from '@raft/net';
import {
  acceptingReply,
  ConnectedCaller,
  isStranger,
  maxStrangerBytes,
  provenNode,
  strangerIdleMs,
  validateHello,
} from '@raft/net/internal';
import type { TokenOptions } from '@raft/net';
import type { Self, ThrottledLog, VersionedHello } from '@raft/net/internal';
import { Connection } from './connection.js';
import type { ConnectionEnd } from './connection.js';
import { FrameError, FrameKind } from './frame.js';
import type { Limits } from './limits.js';
import { receivingReporter } from './liveness.js';
import { ServedClient } from './served-client.js';

export interface InboundContext extends TokenOptions {
  readonly self: Self;
  readonly limits: Limits;
  readonly clock: Clock;
  readonly log: ThrottledLog;
  readonly onCall: CallHandler;
  /** Called when a peer's handshake was accepted. */
  readonly peerConnected: (inbound: Inbound, hello: Hello) => void;
  /** Called before a peer's second connection is accepted. Returns the reason to reject it, if any. */
  readonly validateBulk: (peer: NodeId) => string | undefined;
  /** Called before a peer's first connection is accepted. Returns the reason to reject it, if any. */
  readonly validateFirst: (hello: Hello) => string | undefined;
  /** Called before a client's connection is accepted. Returns the reason to reject it, if any. */
  readonly validateClient: (socket: Socket, isStranger: boolean) => string | undefined;
  /** Called when a client's handshake was accepted. */
  readonly clientConnected: (inbound: Inbound) => void;
  /** Called when a peer has completed its handshake on a socket. */
  readonly greeted: (socket: Socket) => void;
  /** Receives an envelope from a peer. May throw `DecodeError` and `FrameError`. */
  readonly receive: (peer: NodeId, payload: Uint8Array) => void;
  readonly closed: (inbound: Inbound) => void;
  /** Returns the reason why the other side of a socket cannot be this node, or undefined. */
  readonly validatePeer: (socket: Socket, nodeId: NodeId) => string | undefined;
}

const noPayload = new Uint8Array(0);

/** The first byte of a connection with TLS. No hello is so long that its frame begins with it. */
const tlsHandshake = 22;

/** Log lines of one topic, however many connections fail. */
const linesPerSecond = 10;

/** With more unsent bytes than this, a ping gets no pong: the other side does not read what it is sent. */
const maxUnsentBeforePongBytes = 65_536;

/** An accepted connection: first the handshake, then a peer's messages or a client's calls. */
export class Inbound {
  readonly #context: InboundContext;
  readonly #connection: Connection;
  readonly #remote: string;
  #peer: NodeId | undefined;
  #client: ServedClient | undefined;
  /** A client without a valid token that is no node either. */
  #isStranger = false;
  #rejected = false;
  #speaksTls = false;
  #pongScheduled = false;
  /** When the client last sent requests. */
  #usedAt: number;

  constructor(socket: Socket, context: InboundContext) {
    const { limits, clock } = context;
    this.#context = context;
    this.#usedAt = clock.now();
    this.#remote = formatAddress({ host: socket.remoteAddress ?? 'unknown', port: socket.remotePort ?? 0 });
    const deadline = clock.setTimer(clock.now() + limits.handshakeTimeoutMs, () => {
      this.#connection.destroy({ reason: `no handshake within ${limits.handshakeTimeoutMs} ms`, fault: true });
    });
    const silenceMs = Math.min(limits.peerTimeoutMs, limits.silenceTimeoutMs);
    const reportReceiving = receivingReporter(clock, silenceMs, () =>
      this.#connection.write(FrameKind.pong, noPayload),
    );
    socket.once('data', (chunk: Uint8Array) => {
      this.#speaksTls = chunk[0] === tlsHandshake;
    });
    this.#connection = new Connection(socket, limits.maxHeaderBytes, {
      frame: (kind, payload) => {
        if (this.#peer !== undefined || this.#client !== undefined) return this.#onFrame(kind, payload);
        deadline.cancel();
        this.#onHello(socket, kind, payload);
      },
      arrived: (isPartial) => {
        if (this.#peer !== undefined || this.#client !== undefined) reportReceiving(isPartial);
      },
      closed: (end) => {
        deadline.cancel();
        this.#onClosed(end);
      },
    });
    this.#connection.frameTime = { timeoutMs: limits.frameTimeoutMs, clock };
  }

  /** The peer's node id; undefined before the handshake and for a client. */
  get peer(): NodeId | undefined {
    return this.#peer;
  }

  /** Requests of the client that are in flight. */
  get requests(): number {
    return this.#client?.requests ?? 0;
  }

  /** Milliseconds since the client's last request; 0 while one is in flight. */
  get idleMs(): number {
    if (this.#isStranger) return strangerIdleMs;
    return this.requests > 0 ? 0 : this.#context.clock.now() - this.#usedAt;
  }

  /** Sends the answers that are ready, then closes. */
  finish(reason: string): void {
    this.#client?.flush(Infinity);
    this.#connection.finish({ reason, fault: false });
    this.#client?.lost();
  }

  destroy(reason: string): void {
    this.#connection.destroy({ reason, fault: false });
  }

  #onHello(socket: Socket, kind: number, payload: Uint8Array): void {
    if (kind !== FrameKind.hello) throw new FrameError(`a frame of kind ${kind} instead of a handshake`);
    let hello: VersionedHello | undefined;
    let rejection: string | undefined;
    try {
      hello = decodeHello(payload);
      rejection = validateHello(this.#context.self, hello);
      this.#isStranger =
        hello.kind === 'client' &&
        isStranger(this.#context, hello.token) &&
        this.#provenNode(hello, socket) === undefined;
      if (hello.kind === 'peer')
        rejection ??= this.#context.validatePeer(socket, hello.nodeId) ?? this.#context.validateFirst(hello);
      else if (hello.probe !== true) rejection ??= this.#context.validateClient(socket, this.#isStranger);
      if (hello.bulk === true) rejection ??= this.#context.validateBulk(hello.nodeId);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      rejection = `${error.message} (protocol version ${PROTOCOL_VERSION} is spoken here)`;
    }
    if (hello === undefined || rejection !== undefined) this.#reject(hello, rejection ?? 'malformed');
    else {
      // A probe closes once it has its response. Until then it counts as a handshake, so it needs no client slot.
      if (hello.kind === 'peer') this.#context.greeted(socket);
      this.#accept(hello, socket);
    }
  }

  #reject(hello: Hello | undefined, reason: string): void {
    const who = hello?.kind === 'peer' ? `peer ${JSON.stringify(hello.nodeId)}` : (hello?.kind ?? 'a stranger');
    // A rejected process tries again and again, each time from another port.
    const host = this.#remote.replace(/:\d+$/, '');
    const topic = `refuse ${who} from ${host}: ${reason}`;
    this.#context.log(topic, 'seldom', 'warn', `refused ${who} from ${this.#remote}: ${reason}`);
    this.#rejected = true;
    this.#connection.write(FrameKind.helloReply, encodeHelloReply({ accepted: false, ...this.#context.self, reason }));
    this.#connection.finish({ reason, fault: false });
  }

  #accept(hello: Hello, socket: Socket): void {
    const { self, limits, log, onCall, clientConnected, peerConnected } = this.#context;
    // A node without a token only asks for a status.
    const isShort = hello.kind === 'client' && isStranger(this.#context, hello.token);
    this.#connection.maxFrameBytes = Math.min(limits.maxFrameBytes, isShort ? maxStrangerBytes : Infinity);
    if (hello.kind === 'client') {
      const nodeId = this.#provenNode(hello, socket);
      const caller = new ConnectedCaller({ log, remote: this.#remote, token: hello.token, nodeId });
      this.#client = new ServedClient(this.#connection, onCall, limits, caller);
      clientConnected(this);
    } else {
      this.#peer = hello.nodeId;
      peerConnected(this, hello);
    }
    this.#connection.write(
      FrameKind.helloReply,
      encodeHelloReply({ ...acceptingReply(self, hello), takesBulk: hello.kind === 'peer' }),
    );
  }

  #provenNode(hello: Hello, socket: Socket): NodeId | undefined {
    return provenNode(this.#context.self, hello, (id) => this.#context.validatePeer(socket, id));
  }

  #onFrame(kind: number, payload: Uint8Array): void {
    if (kind === FrameKind.ping) this.#onPing();
    else if (kind === FrameKind.envelope && this.#peer !== undefined) this.#context.receive(this.#peer, payload);
    else if (kind === FrameKind.calls && this.#client !== undefined) {
      this.#usedAt = this.#context.clock.now();
      this.#client.receive(payload);
    } else throw new FrameError(`a frame of kind ${kind} does not belong here`);
  }

  /** One pong answers all pings of a turn. */
  #onPing(): void {
    if (this.#pongScheduled) return;
    this.#pongScheduled = true;
    process.nextTick(() => {
      this.#pongScheduled = false;
      if (this.#connection.unsentBytes <= maxUnsentBeforePongBytes) this.#connection.write(FrameKind.pong, noPayload);
    });
  }

  #onClosed(end: ConnectionEnd): void {
    this.#client?.lost();
    if (end.fault && !this.#rejected) {
      const client = this.#isStranger ? 'a client without a valid token' : 'a client';
      const who = this.#peer !== undefined ? `peer ${this.#peer}` : this.#client !== undefined ? client : 'a stranger';
      const reason = this.#speaksTls ? 'it speaks TLS, and this server does not' : end.reason;
      this.#context.log(
        'close',
        linesPerSecond,
        'warn',
        `closed the connection of ${who} from ${this.#remote}: ${reason}`,
      );
    }
    this.#context.closed(this);
  }
}
