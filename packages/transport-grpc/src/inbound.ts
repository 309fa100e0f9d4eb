import { status as Status } from '@grpc/grpc-js';
import type { NodeId } from '@raft/core';
import type { ClientContext, Inbound, InboundConnections, TlsIdentity } from '@raft/net/internal';
import { DecodeError } from '@raft/proto';
import type { Hello, HelloReply } from '@raft/proto/internal';
import type { AcceptedConnection } from './accepted-connection.js';
import { readMessages } from './direct-messages.js';
import { helloFrom, replyMetadata } from './handshake.js';
import { serverInternals } from './internals.js';
import type { ResolvedLimits } from './limits.js';
import type { Listener } from './listener.js';
import { GrpcServedClient } from './served-client.js';
import { endStream, plainStatus } from './status.js';
import type { ServerStream } from './status.js';

export interface GrpcInboundContext {
  readonly inbound: InboundConnections;
  readonly listener: Listener;
  readonly limits: ResolvedLimits;
  readonly tls: TlsIdentity | undefined;
}

/** A long-lived stream that a peer or a pipelining client has opened. */
export class GrpcInbound implements Inbound {
  readonly noun = 'stream';
  readonly remote: string;
  readonly expects: Hello['kind'];
  readonly #stream: ServerStream;
  readonly #context: GrpcInboundContext;
  /** Undefined if the connection has already closed. */
  readonly #connection: AcceptedConnection | undefined;
  #client: GrpcServedClient | undefined;
  #unobserve: (() => void) | undefined;
  #isClosed = false;

  constructor(stream: ServerStream, expects: Hello['kind'], context: GrpcInboundContext) {
    this.remote = stream.getPeer();
    this.expects = expects;
    this.#stream = stream;
    this.#context = context;
    this.#connection = context.listener.connection(this.remote);
  }

  start(): void {
    const { inbound } = this.#context;
    inbound.opened(this);
    const hello = inbound.handshake(this, () => helloFrom(this.#stream.metadata, this.expects));
    if (hello === undefined) this.#onClosed();
    else if (hello.kind === 'peer') this.#receiveFrom(hello.nodeId);
  }

  reply(reply: HelloReply, hello: Hello | undefined): void {
    const stream = this.#stream;
    if (reply.accepted) {
      stream.sendMetadata(replyMetadata({ ...reply, takesBulk: this.expects === 'peer' }));
      if (this.expects === 'client' && hello?.probe === true) stream.end();
      else this.#connection?.reportOn(stream);
      return;
    }
    const status = plainStatus(Status.FAILED_PRECONDITION, reply.reason);
    status.metadata.merge(replyMetadata(reply));
    // Discard whatever the other side still sends.
    stream.resume();
    endStream(stream, status);
    this.#connection?.dismiss();
  }

  validateNode(nodeId: NodeId): string | undefined {
    return this.#context.tls?.validateNode(this.#stream.getAuthContext().sslPeerCertificate, nodeId);
  }

  admitClient(mayEvict: boolean): string | undefined {
    return this.#context.listener.admitClient(this.remote, mayEvict);
  }

  serve(context: ClientContext): void {
    if (this.#connection !== undefined && context.caller.nodeId !== undefined) this.#connection.isKnown = true;
    this.#client = new GrpcServedClient(context, {
      stream: this.#stream,
      connection: this.#connection,
      maxReplyBytes: this.#context.limits.maxClientReplyBytes,
      closed: (fault) => this.#onClosed(fault),
    });
  }

  finish(reason: string): void {
    if (this.#client === undefined) this.destroy(reason);
    else this.#client.disconnect(reason);
  }

  destroy(reason: string): void {
    this.#onClosed();
    endStream(this.#stream, plainStatus(Status.UNAVAILABLE, reason));
  }

  #receiveFrom(peer: NodeId): void {
    const stream = this.#stream;
    this.#context.listener.admitPeer(this.remote);
    // A peer's connection is always checked, because its silence must be noticed.
    this.#unobserve = this.#connection?.observe(() => true);
    readMessages(stream, serverInternals(stream), (bytes) => {
      try {
        if (!this.#isClosed) this.#context.inbound.receive(peer, bytes);
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error;
        this.#onClosed(error.message);
        endStream(stream, plainStatus(Status.INVALID_ARGUMENT, error.message));
      }
    });
    stream.on('end', () => {
      this.#onClosed();
      stream.end();
    });
    stream.on('cancelled', () => this.#onClosed());
  }

  #onClosed(fault?: string): void {
    this.#isClosed = true;
    this.#unobserve?.();
    this.#context.inbound.closed(this, fault);
  }
}
