import { createServer as createHttp1Server, type RequestListener } from 'node:http';
import { constants, createServer as createHttp2Server, type ServerHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { systemClock } from '@raft/core';
import { realTime } from '@raft/core/internal';
import {
  ConnectionAdmission,
  drainBeforeResetLimit,
  type Limits,
  listen,
  resetLimitOptions,
  throttledLog,
  type TlsIdentity,
} from '@raft/net/internal';
import type { EtcdContext } from '../context.js';
import type { Method } from '../method.js';
import { Connection, type PortLimits } from './connection.js';
import { headerDeadline } from './header-deadline.js';
import { Router } from './router.js';

export interface Listener {
  readonly address: string;
  close(): Promise<void>;
}

export type ListenerLimits = Limits & PortLimits & { readonly maxHeaderBytes: number };

/** Every HTTP/2 connection starts with these bytes, and no HTTP/1.1 method does. */
const preface = 'PRI';
/** The connection's flow-control window. The default of 64 KiB would be shared by all streams. */
const windowBytes = 16 * 1024 * 1024;
/** The time that running requests get to finish when the port closes. */
const graceMs = 1000;

const ignore = (): void => {};

/** Accepts connections and passes each to Node.js's HTTP/1.1 or HTTP/2 server. Rejects with the socket's error. */
export async function openListener(
  address: string,
  context: EtcdContext,
  methods: readonly Method[],
  limits: ListenerLimits,
  tls: TlsIdentity | undefined,
): Promise<Listener> {
  const log = throttledLog(context.service.logger, systemClock());
  const connections = new Map<Socket, Connection>();
  const sessions = new Set<ServerHttp2Session>();
  const evictIdle = (): boolean => {
    const cutoff = realTime.now() - limits.idleTimeoutMs;
    for (const { socket, isAdmitted, callCount, activeAt } of connections.values()) {
      if (!isAdmitted || callCount > 0 || activeAt > cutoff) continue;
      socket.destroy();
      return connections.delete(socket);
    }
    return false;
  };
  const admission = new ConnectionAdmission(limits, log, { maxConnections: limits.maxClients, evictIdle });
  const router = new Router(context, methods, limits, admission, log);

  const checkIntervalMs = Math.min(1000, limits.silenceTimeoutMs);

  const serveHttp1: RequestListener = (input, output) => {
    const connection = connections.get(input.socket);
    if (connection === undefined) return;
    connection.activeAt = realTime.now();
    if (!connection.accept({ input, output, abort: () => connection.socket.destroy() })) return;
    const respond = output.writeHead.bind(output);
    router.gateway(
      connection,
      { input, output: output.on('error', ignore), respond },
      input.method!,
      input.url!,
      input.headers,
    );
  };
  // Neither server listens. They get their sockets through the `connection` event.
  const http1 = createHttp1Server({
    maxHeaderSize: limits.maxHeaderBytes,
    keepAliveTimeout: 0,
    headersTimeout: Math.ceil(limits.silenceTimeoutMs),
    // The request of a stream never ends. `RequestReader` has a deadline for each message.
    requestTimeout: 0,
    connectionsCheckingInterval: Math.ceil(checkIntervalMs),
  });
  // Node.js would refuse an unknown `Expect` header itself, without a deadline for the body.
  http1.on('request', serveHttp1).on('checkExpectation', serveHttp1);
  const http2 = createHttp2Server({
    ...resetLimitOptions,
    settings: { maxConcurrentStreams: limits.maxClientRequests, maxHeaderListSize: limits.maxHeaderBytes },
    // `Connection` limits memory with backpressure. This limit, in megabytes, would reset streams instead.
    maxSessionMemory: 2 ** 20,
  });

  function serveHttp2(connection: Connection, session: ServerHttp2Session): void {
    session.on('error', ignore).setLocalWindowSize(windowBytes);
    sessions.add(session.once('close', () => sessions.delete(session)));
    connection.drain = () => session.close();
    drainBeforeResetLimit(session);
    connection.hasLateHeaders = headerDeadline(session, limits.silenceTimeoutMs);
    session.on('stream', (stream, headers) => {
      // An error also closes the stream, which ends its call.
      stream.on('error', ignore);
      connection.activeAt = realTime.now();
      const abort = (): void => {
        // REFUSED_STREAM tells the client that a retry is safe, which is only true of a request that was not routed.
        stream.close(stream.headersSent ? constants.NGHTTP2_CANCEL : constants.NGHTTP2_REFUSED_STREAM);
        stream.destroy();
      };
      if (!connection.accept({ input: stream, output: stream, abort })) return;
      const { ':method': verb = '', ':path': path = '', 'content-type': type } = headers;
      if (verb === 'POST' && type?.startsWith('application/grpc'))
        return router.grpc(connection, stream, path, headers);
      const respond = (status: number, fields: object): void => {
        if (!stream.destroyed && !stream.closed) stream.respond({ ':status': status, ...fields });
      };
      router.gateway(connection, { input: stream, output: stream, respond }, verb, path, headers);
    });
  }

  function accepted(socket: Socket): void {
    const connection = new Connection(socket, limits, realTime.now());
    connections.set(socket, connection);
    const deadline = realTime.setTimeout(() => socket.destroy(), limits.handshakeTimeoutMs);
    socket.on('error', ignore).once('close', () => {
      deadline.cancel();
      connections.delete(socket);
    });
    socket.on('readable', function detect() {
      const first = socket.read(preface.length) as Buffer | null;
      if (first === null) return;
      if (first.length < preface.length) return void socket.destroy();
      socket.off('readable', detect).unshift(first);
      if (first.toString('latin1') !== preface) {
        deadline.cancel();
        return void http1.emit('connection', socket);
      }
      // A gRPC client keeps using every member that it can connect to.
      if (context.state.isGone) return void socket.destroy();
      http2.once('session', (session) => {
        session.once('remoteSettings', () => deadline.cancel());
        serveHttp2(connection, session);
      });
      http2.emit('connection', socket);
    });
  }

  const listener = await listen(address, {
    limits,
    log,
    tls,
    protocol: ['h2', 'http/1.1'],
    admission,
    spareConnections: 1,
    accepted,
  });
  /** Sends clients to the other members. HTTP/1.1 connections stay open for health checks. */
  const dismissClients = (): void => {
    for (const call of calls()) call.stop(false);
    for (const session of sessions) session.close();
  };
  // This event starts the timer that enforces `headersTimeout`, and `close` stops it.
  http1.emit('listening');
  const checkAll = (): void => {
    const now = realTime.now();
    for (const connection of connections.values()) connection.check(now);
    if (context.state.isGone) dismissClients();
  };
  const timer = realTime.setInterval(checkAll, checkIntervalMs, { ref: false });
  const calls = () => [...connections.values()].flatMap((connection) => connection.calls);

  return {
    address: listener.address,
    async close() {
      timer.cancel();
      router.isStopping = true;
      for (const call of calls()) call.stop(false);
      // A write must get a response. Clients take a closed connection for a failure that is safe to retry.
      const deadline = realTime.now() + graceMs;
      while (calls().length > 0 && realTime.now() < deadline) {
        await new Promise<void>((resolve) => realTime.setTimeout(resolve, 10));
      }
      for (const call of calls()) call.stop(true);
      for (const connection of connections.values()) connection.drain();
      await listener.close();
      http1.close();
    },
  };
}
