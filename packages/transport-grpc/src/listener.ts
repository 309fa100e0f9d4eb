import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import type { ConnectionInjector } from '@grpc/grpc-js';
import type { Address, Clock, Timer } from '@raft/core';
import { realTime } from '@raft/core/internal';
import type { PipeListener } from '@raft/net';
import {
  ConnectionAdmission,
  checksPerTimeout,
  drainBeforeResetLimit,
  IdleClients,
  listen,
  remoteName,
  resetLimitOptions,
} from '@raft/net/internal';
import type { ThrottledLog, TlsIdentity } from '@raft/net/internal';
import { AcceptedConnection } from './accepted-connection.js';
import type { ConnectionContext } from './accepted-connection.js';
import { neverMs } from './activity.js';
import type { AnonymousCalls } from './anonymous-calls.js';
import { afterFirstFrames } from './first-frames.js';
import { windowBytes } from './flow-control.js';
import { http2OptionsOf, http2ServerOf, methodKind } from './internals.js';
import { peerPath } from './method.js';
import { maxStreams, type ResolvedLimits } from './limits.js';

/** Connections for peers and unary callers, in addition to those for pipelining clients and pending handshakes. */
const spareConnections = 1024;
/** The portion of {@link spareConnections} that is reserved for peers. */
const peerConnections = 256;
/** Connections checked per event-loop iteration, so that checking thousands does not block other work. */
const checksPerIteration = 32;

/** Accepts connections and injects them into a gRPC server, so that every socket can be tracked and closed. */
export class Listener {
  readonly server: Server;
  readonly #injector: ConnectionInjector;
  /** The connections by remote address and port, in the format of grpc-js's `getPeer()`. */
  readonly #byName = new Map<string, AcceptedConnection>();
  /** The connections that were admitted as clients. Only evicting one of these frees a client slot. */
  readonly #clients = new Set<AcceptedConnection>();
  readonly #idle: IdleClients<AcceptedConnection>;
  readonly #context: ConnectionContext;
  readonly #admission: ConnectionAdmission;
  readonly #anonymous: AnonymousCalls;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(limits: ResolvedLimits, clock: Clock, log: ThrottledLog, anonymous: AnonymousCalls) {
    this.#anonymous = anonymous;
    const stepMs = Math.min(limits.peerTimeoutMs, limits.silenceTimeoutMs) / checksPerTimeout;
    this.#context = { limits, clock, log, stepMs, inUse: new Set() };
    this.#idle = new IdleClients(limits.idleTimeoutMs, clock);
    this.server = new Server({
      'grpc.max_receive_message_length': limits.maxMessageBytes,
      'grpc.max_send_message_length': limits.maxMessageBytes,
      'grpc.max_concurrent_streams': maxStreams,
      'grpc.keepalive_time_ms': neverMs,
      'grpc.enable_channelz': 0,
      interceptors: [anonymous.intercept],
    });
    Object.assign(http2OptionsOf(this.server), resetLimitOptions);
    this.#injector = this.server.createConnectionInjector(ServerCredentials.createInsecure());
    const http2 = http2ServerOf(this.server);
    // grpc-js applies its option `grpc-node.flow_control_window` to clients only.
    http2.updateSettings({ initialWindowSize: windowBytes });
    http2.on('session', (session: ServerHttp2Session) => this.#onSession(session));
    this.#admission = new ConnectionAdmission(limits, log, {
      maxConnections: limits.maxClients + spareConnections - peerConnections,
      evictIdle: () => this.#evictIdle(),
    });
  }

  listen(address: Address, tls: TlsIdentity | undefined): Promise<PipeListener> {
    return listen(address, {
      ...this.#context,
      tls,
      protocol: 'h2',
      admission: this.#admission,
      spareConnections,
      evictIdle: () => this.#evictIdle(),
      admitted: (socket) => this.#onSocket(socket),
      accepted: (socket) => afterFirstFrames(socket, () => this.#inject(socket)),
    });
  }

  /** Returns the open connection from `remote`, which is the result of a call's `getPeer()`. */
  connection(remote: string): AcceptedConnection | undefined {
    return this.#byName.get(remote);
  }

  /** Gives the connection from `remote` a client slot, unless it has one. Returns the reason if none is available. */
  admitClient(remote: string, mayEvict: boolean): string | undefined {
    const rejection = this.#admission.admitClient(remote, mayEvict);
    const connection = this.#byName.get(remote);
    if (rejection === undefined && connection !== undefined) this.#clients.add(connection);
    return rejection;
  }

  /** Called once the connection from `remote` has completed a peer handshake. */
  admitPeer(remote: string): void {
    this.#admission.completed(remote);
    const connection = this.#byName.get(remote);
    if (connection !== undefined) connection.isKnown = true;
  }

  /** Closes the HTTP/2 sessions gracefully. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#injector.destroy();
  }

  #onSocket(socket: Socket): void {
    const name = remoteName(socket);
    const connection = new AcceptedConnection(socket, name, this.#context);
    this.#byName.set(name, connection);
    if (this.#timer === undefined) this.#scheduleCheck();
    socket.on('close', () => {
      this.#clients.delete(connection);
      this.#context.inUse.delete(connection);
      if (this.#byName.get(name) === connection) this.#byName.delete(name);
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // Resets are harmless: they occur whenever a client exits with unread data.
      const level = error.code === 'ECONNRESET' ? 'debug' : 'warn';
      this.#context.log('socket', 10, level, `closed the connection from ${name}: ${describe(error)}`, {
        event: 'connection_closed',
        error,
      });
    });
  }

  #evictIdle(): boolean {
    const idle = this.#idle.next(this.#clients);
    idle?.fail('evicted while idle to admit another connection');
    return idle !== undefined;
  }

  /**
   * A TLS socket that was reset has no remote address, so it matches no connection. It must not get a session, because
   * `node:http2` throws an uncaught exception if a session is destroyed before it has read the buffered frames.
   */
  #inject(socket: Socket): void {
    if (this.#isClosed || !this.#byName.has(remoteName(socket))) socket.destroy();
    else this.#injector.injectConnection(socket);
  }

  #onSession(session: ServerHttp2Session): void {
    const name = remoteName(session.socket);
    const connection = this.#byName.get(name);
    if (connection === undefined) return session.destroy();
    session.setLocalWindowSize(windowBytes);
    drainBeforeResetLimit(session);
    session.once('remoteSettings', () => connection.established(session));
    session.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, _: number, raw: string[] = []) => {
      const { maxHeaderBytes } = this.#context.limits;
      const bytes = raw.reduce((sum, text) => sum + text.length, 0);
      if (bytes > maxHeaderBytes) {
        stream.destroy();
        return connection.fail(`the headers are too large (${bytes} bytes, limit ${maxHeaderBytes})`);
      }
      const path = headers[':path'] ?? '';
      const kind = methodKind(this.server, path);
      const isAnonymous = this.#anonymous.has(stream);
      if (path !== peerPath) this.#admitCall(name, connection, !isAnonymous);
      if (kind === undefined) return;
      if (!isAnonymous && path !== peerPath) connection.isKnown = true;
      connection.opened(stream, kind, isAnonymous);
    });
  }

  /**
   * grpc-js has already started the call, so without a client slot it is still served, which keeps health checks
   * working at capacity. Its connection is closed afterward, and until then counts toward the limit of handshakes.
   */
  #admitCall(name: string, connection: AcceptedConnection, mayEvict: boolean): void {
    const rejection = this.admitClient(name, mayEvict);
    if (rejection === undefined) return;
    this.#context.log('capacity', 'seldom', 'warn', `closing new client connections after their call: ${rejection}`, {
      event: 'connection_closed',
    });
    connection.dismiss();
  }

  /** Schedules the next check of the active connections. Checks repeat as long as any connection is open. */
  #scheduleCheck(): void {
    const { clock, stepMs } = this.#context;
    const dueAt = clock.now() + stepMs;
    this.#timer = clock.setTimer(dueAt, () => void this.#checkAll(dueAt));
  }

  async #checkAll(dueAt: number): Promise<void> {
    const { clock, inUse, stepMs } = this.#context;
    // A late timer means that the event loop was blocked. Read pending data before treating a connection as silent.
    const isLate = clock.now() - dueAt > stepMs;
    let checked = 0;
    // Iterate over a copy, so that a connection that leaves and rejoins the set while we yield is checked only once.
    for (const connection of Array.from(inUse)) {
      if (!connection.socket.destroyed) connection.check(clock.now(), isLate);
      if (++checked % checksPerIteration === 0) await new Promise<void>((resolve) => realTime.setImmediate(resolve));
    }
    this.#timer = undefined;
    if (this.#byName.size > 0 && !this.#isClosed) this.#scheduleCheck();
  }
}

/** NGHTTP2_ERR_BAD_CLIENT_MAGIC: the first bytes of a connection are not the HTTP/2 preface. */
const badClientMagic = -903;

function describe({ message, errno }: NodeJS.ErrnoException): string {
  const isForeign = errno === badClientMagic;
  return isForeign ? 'it is not using gRPC; check that both sides use the same transport and TLS settings' : message;
}
