import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Clock, NodeId } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { formatAddress, remoteName } from '@raft/net/internal';
import type { ConnectionAdmission, ClientContext, Inbound, InboundConnections, TlsIdentity } from '@raft/net/internal';
import { decodeHello, encodeHelloReply } from '@raft/proto/internal';
import type { Hello, HelloReply } from '@raft/proto/internal';
import { Connection } from './connection.js';
import { FrameError, FrameKind } from './frame.js';
import type { ResolvedLimits } from './limits.js';
import { TcpServedClient } from './served-client.js';

export interface TcpInboundContext {
  readonly inbound: InboundConnections;
  readonly admission: ConnectionAdmission;
  readonly limits: ResolvedLimits;
  readonly clock: Clock;
  readonly tls: TlsIdentity | undefined;
}

/** The first byte of a TLS connection. A hello frame is never large enough for its length to start with this byte. */
const tlsHandshake = 22;

/** Pings are ignored when more than this many bytes are unsent, because the other side is not reading. */
const maxUnsentBeforePongBytes = 65_536;

/** An accepted connection. It carries a handshake, followed by a peer's envelopes or a client's calls. */
export class TcpInbound implements Inbound {
  readonly noun = 'connection';
  readonly remote: string;
  readonly #socket: Socket;
  readonly #context: TcpInboundContext;
  readonly #connection: Connection;
  #hello: Hello | undefined;
  #client: TcpServedClient | undefined;
  #isPongScheduled = false;

  constructor(socket: Socket, context: TcpInboundContext) {
    const { inbound, limits, clock } = context;
    this.#socket = socket;
    this.#context = context;
    this.remote = formatAddress({ host: socket.remoteAddress ?? 'unknown', port: socket.remotePort ?? 0 });
    const deadline = clock.setTimer(clock.now() + limits.handshakeTimeoutMs, () => {
      this.#connection.destroy({ reason: `no handshake within ${limits.handshakeTimeoutMs} ms`, fault: true });
    });
    let speaksTls = false;
    socket.once('data', (chunk: Uint8Array) => (speaksTls = chunk[0] === tlsHandshake));
    this.#connection = new Connection(socket, limits.maxHeaderBytes, {
      frame: (kind, payload) => {
        if (this.#hello !== undefined) return this.#onFrame(this.#hello, kind, payload);
        deadline.cancel();
        if (kind !== FrameKind.hello) throw new FrameError(`expected a handshake, got a frame of kind ${kind}`);
        this.#hello = inbound.handshake(this, () => decodeHello(payload));
        if (this.#hello === undefined) this.finish('the handshake was rejected or was a probe');
      },
      closed: ({ reason, fault }) => {
        deadline.cancel();
        this.#client?.close();
        const cause = speaksTls ? 'it uses TLS, but this server does not' : reason;
        inbound.closed(this, fault === true ? cause : undefined);
      },
    });
    this.#connection.frameTime = { timeoutMs: limits.frameTimeoutMs, clock };
  }

  reply(reply: HelloReply, hello: Hello | undefined): void {
    const { admission, limits, clock } = this.#context;
    const isPeer = hello?.kind === 'peer';
    this.#connection.write(
      FrameKind.helloReply,
      encodeHelloReply(reply.accepted ? { ...reply, takesBulk: isPeer } : reply),
    );
    if (!reply.accepted) return;
    if (isPeer) admission.completed(remoteName(this.#socket));
    this.#connection.maxFrameBytes = limits.maxFrameBytes;
    this.#connection.reportReceiving(FrameKind.pong, clock, Math.min(limits.peerTimeoutMs, limits.silenceTimeoutMs));
  }

  validateNode(nodeId: NodeId): string | undefined {
    const certificate = this.#socket instanceof TLSSocket ? this.#socket.getPeerCertificate() : undefined;
    return this.#context.tls?.validateNode(certificate, nodeId);
  }

  admitClient(mayEvict: boolean, replaces: boolean): string | undefined {
    const name = remoteName(this.#socket);
    // A client that replaces another one does not increase the number of open file descriptors.
    if (replaces) this.#context.admission.completed(name);
    return this.#context.admission.admitClient(name, mayEvict);
  }

  serve(context: ClientContext): void {
    this.#client = new TcpServedClient(context, this.#connection, this.#context.limits.maxClientReplyBytes);
  }

  finish(reason: string): void {
    this.#client?.flush(Infinity);
    this.#connection.finish({ reason });
    this.#client?.close();
  }

  destroy(reason: string): void {
    this.#connection.destroy({ reason });
  }

  #onFrame(hello: Hello, kind: number, payload: Uint8Array): void {
    if (kind === FrameKind.envelope && hello.kind === 'peer') this.#context.inbound.receive(hello.nodeId, payload);
    else if (kind === FrameKind.calls && this.#client !== undefined) this.#client.receive(payload);
    else if (kind === FrameKind.ping) this.#onPing();
    else throw new FrameError(`unexpected frame of kind ${kind}`);
  }

  /** Pings that arrive together share one pong. */
  #onPing(): void {
    if (this.#isPongScheduled) return;
    this.#isPongScheduled = true;
    realTime.nextTick(() => {
      this.#isPongScheduled = false;
      if (this.#connection.unsentBytes <= maxUnsentBeforePongBytes) this.#connection.write(FrameKind.pong);
    });
  }
}
