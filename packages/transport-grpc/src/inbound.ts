import { status as Status } from '@grpc/grpc-js';
import type { Server } from '@grpc/grpc-js';
import type { CallHandler, Clock, NodeId } from '@raft/core';
import { DecodeError, PROTOCOL_VERSION } from '@raft/proto';
import type { Hello } from '@raft/proto';
import {
  acceptingReply,
  ConnectedCaller,
  IdleClients,
  InboundLanes,
  isStranger,
  provenNode,
  validateHello,
} from '@raft/net/internal';
import type { TokenOptions } from '@raft/net';
import type { CertificateNames, Self, ThrottledLog, VersionedHello } from '@raft/net/internal';
import type { AcceptedConnection } from './accepted-connection.js';
import { asBuffer } from './bytes.js';
import { helloFrom, replyMetadata, tokenFrom } from './handshake.js';
import { endStream, InboundPeer } from './inbound-peer.js';
import type { ServerStream } from './inbound-peer.js';
import type { Limits } from './limits.js';
import { peerPath } from './method.js';
import { ServedClient } from './served-client.js';
import { plainStatus } from './status.js';

export interface InboundContext extends TokenOptions {
  readonly self: Self;
  readonly limits: Limits;
  readonly clock: Clock;
  readonly log: ThrottledLog;
  /** Undefined if the node serves no clients. */
  readonly onCall: CallHandler | undefined;
  readonly callPath: string;
  /** A peer's handshake was accepted. */
  readonly peerConnected: (hello: Hello) => void;
  /** A peer's last stream has ended. */
  readonly peerLost: (peer: NodeId) => void;
  /** Returns the reason why the holder of a certificate cannot be this node, or undefined. */
  readonly validateNode: (certificate: CertificateNames | undefined, nodeId: NodeId) => string | undefined;
  /** Receives an envelope from a peer. May throw `DecodeError`. */
  readonly receive: (peer: NodeId, envelope: Uint8Array) => void;
  /** Returns the connection from `remote`, unless it has closed. */
  readonly connection: (remote: string) => AcceptedConnection | undefined;
  /** Gives the connection from `remote` a client slot. Returns the reason if none is available. */
  readonly admitClient: (remote: string, mayEvict: boolean) => string | undefined;
  /** Called when the connection from `remote` has proven to be a peer's. */
  readonly admitPeer: (remote: string) => void;
}

const nothing = new Uint8Array(0);

/** Log lines of one topic, however many streams fail. */
const linesPerSecond = 10;

/** The long-lived streams that peers and pipelining clients have opened to this node. */
export class Inbound {
  readonly #context: InboundContext;
  readonly #peers = new InboundLanes<InboundPeer>((peer, reason) => peer.end(reason));
  readonly #clients = new Set<ServedClient>();
  readonly #idleClients: IdleClients<ServedClient>;
  #closed = false;

  constructor(context: InboundContext) {
    this.#context = context;
    this.#idleClients = new IdleClients(context.limits.idleTimeoutMs, context.clock);
  }

  get clients(): number {
    return this.#clients.size;
  }

  /** Requests of clients in flight. */
  get requests(): number {
    let requests = 0;
    for (const client of this.#clients) requests += client.requests;
    return requests;
  }

  register(server: Server): void {
    const receive = (bytes: Uint8Array): Uint8Array => bytes;
    server.register(peerPath, (stream: ServerStream) => this.#onPeer(stream), asBuffer, receive, 'bidi');
    const { callPath } = this.#context;
    server.register(callPath, (stream: ServerStream) => this.#onClient(stream), asBuffer, receive, 'bidi');
  }

  close(reason: string): void {
    this.#closed = true;
    for (const peer of this.#peers.connections) peer.end(reason);
    for (const client of this.#clients) client.finish(reason);
  }

  #onPeer(stream: ServerStream): void {
    const hello = this.#handshake(stream, 'peer');
    if (hello === undefined) return;
    const { nodeId, bulk = false } = hello;
    const remote = stream.getPeer();
    const connection = this.#context.connection(remote);
    if (connection !== undefined) connection.isKnown = true;
    this.#context.admitPeer(remote);
    // A peer's connection is always in use: its silence has to be noticed.
    const unobserve = connection?.observe(() => true);
    const peer: InboundPeer = new InboundPeer(nodeId, stream, {
      receive: (envelope) => this.#context.receive(nodeId, envelope),
      closed: (fault) => {
        unobserve?.();
        if (this.#peers.closed(nodeId, peer)) this.#context.peerLost(nodeId);
        if (fault !== undefined) this.#logFault(`peer ${nodeId}`, remote, fault);
      },
    });
    this.#peers.opened(nodeId, peer, bulk, hello);
    if (!bulk) this.#context.peerConnected(hello);
  }

  #onClient(stream: ServerStream): void {
    const hello = this.#handshake(stream, 'client');
    const { limits, onCall } = this.#context;
    if (hello?.probe === true) stream.end();
    if (hello === undefined || hello.probe === true || onCall === undefined) return;
    const remote = stream.getPeer();
    const nodeId = this.#provenNode(stream, hello);
    const token = tokenFrom(stream.metadata);
    const connection = this.#context.connection(remote);
    if (connection !== undefined && nodeId !== undefined) connection.isKnown = true;
    const client: ServedClient = new ServedClient(stream, limits, this.#context.clock, {
      onCall,
      isStranger: this.#isStranger(stream, hello),
      caller: new ConnectedCaller({ log: this.#context.log, remote, token, nodeId }),
      cut: () => connection?.socket.destroy(),
      dismiss: () => connection?.dismiss(),
      closed: (fault) => {
        unobserve?.();
        this.#clients.delete(client);
        if (fault !== undefined) this.#logFault('a client', remote, fault);
      },
    });
    const unobserve = connection?.observe((isSending, now) => client.checkReading(isSending, now));
    this.#clients.add(client);
  }

  /** Answers the handshake. Returns undefined if the stream is rejected. */
  #handshake(stream: ServerStream, kind: 'peer' | 'client'): VersionedHello | undefined {
    let hello: VersionedHello | undefined;
    let rejection: string | undefined;
    try {
      // Generic gRPC tools send no Hello, and may call what clients call.
      hello = helloFrom(stream.metadata) ?? (kind === 'client' ? anyClient : undefined);
      rejection = hello === undefined ? 'a peer has to say who it is' : this.#validate(stream, kind, hello);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      rejection = `${error.message} (protocol version ${PROTOCOL_VERSION} is spoken here)`;
    }
    if (hello !== undefined && rejection === undefined) {
      stream.sendMetadata(replyMetadata({ ...acceptingReply(this.#context.self, hello), takesBulk: kind === 'peer' }));
      this.#reportOn(stream);
      return hello;
    }
    this.#reject(stream, hello, rejection ?? 'malformed');
    return undefined;
  }

  /** An empty message shows that this side is alive: its answer to a ping may wait until a long message has arrived. */
  #reportOn(stream: ServerStream): void {
    const connection = this.#context.connection(stream.getPeer());
    if (connection === undefined) return;
    const report = (): void => void (stream.writable && stream.write(nothing));
    connection.report = report;
    // The connection must not keep a closed stream, which may hold half a message.
    stream.once('close', () => {
      if (connection.report === report) connection.report = undefined;
    });
  }

  #validate(stream: ServerStream, kind: 'peer' | 'client', hello: VersionedHello): string | undefined {
    const { self, limits, onCall } = this.#context;
    if (hello.kind !== kind) return `a ${hello.kind} does not call this method`;
    const rejection = validateHello(self, hello);
    if (rejection !== undefined) return rejection;
    if (kind === 'peer') {
      const wrongCertificate = this.#validateCertificate(stream, hello.nodeId);
      if (wrongCertificate !== undefined) return wrongCertificate;
      return hello.bulk === true ? this.#peers.validateBulk(hello.nodeId) : this.#peers.validateFirst(self, hello);
    }
    if (hello.probe === true) return undefined;
    if (onCall === undefined) return `node ${self.nodeId} serves no clients`;
    if (this.#closed) return `node ${self.nodeId} is stopping`;
    const mayEvict = !this.#isStranger(stream, hello);
    if (this.#clients.size >= limits.maxClients) {
      const idle = mayEvict ? this.#idleClients.next(this.#clients) : undefined;
      if (idle === undefined) return `${limits.maxClients} clients are connected, more are not served`;
      idle.makeRoom();
    }
    return this.#context.admitClient(stream.getPeer(), mayEvict);
  }

  #provenNode(stream: ServerStream, hello: Hello): NodeId | undefined {
    return provenNode(this.#context.self, hello, (id) => this.#validateCertificate(stream, id));
  }

  /** Members ask each other for their status without a token. */
  #isStranger(stream: ServerStream, hello: Hello): boolean {
    return isStranger(this.#context, tokenFrom(stream.metadata)) && this.#provenNode(stream, hello) === undefined;
  }

  /** Returns the reason why the certificate of the other side does not prove this node id, or undefined. */
  #validateCertificate(stream: ServerStream, nodeId: NodeId): string | undefined {
    return this.#context.validateNode(stream.getAuthContext().sslPeerCertificate, nodeId);
  }

  #reject(stream: ServerStream, hello: VersionedHello | undefined, reason: string): void {
    const { self, log } = this.#context;
    const who = hello?.kind === 'peer' ? `peer ${JSON.stringify(hello.nodeId)}` : (hello?.kind ?? 'a stranger');
    const remote = stream.getPeer();
    // A rejected process tries again and again, each time from another port.
    const topic = `refuse ${who} from ${remote.replace(/:\d+$/, '')}: ${reason}`;
    log(topic, 'seldom', 'warn', `refused ${who} from ${remote}: ${reason}`);
    const status = plainStatus(Status.FAILED_PRECONDITION, reason);
    status.metadata.merge(replyMetadata({ accepted: false, ...self, reason }));
    // Discards what the other side still sends.
    stream.resume();
    endStream(stream, status);
    this.#context.connection(remote)?.dismiss();
  }

  #logFault(who: string, remote: string, fault: string): void {
    this.#context.log('close', linesPerSecond, 'warn', `closed the stream of ${who} from ${remote}: ${fault}`);
  }
}

const anyClient: VersionedHello = {
  version: PROTOCOL_VERSION,
  kind: 'client',
  clusterId: '',
  nodeId: '',
  targetId: '',
  address: '',
};
