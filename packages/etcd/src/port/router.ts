import type { IncomingHttpHeaders } from 'node:http';
import type { ServerHttp2Stream } from 'node:http2';
import { type ConnectionAdmission, bearerToken, ConnectedCaller, type ThrottledLog } from '@raft/net/internal';
import { queueCalls } from '@raft/service/internal';
import { etcdVersion } from '../cluster.js';
import type { EtcdContext } from '../context.js';
import { Code, EtcdError, etcdError } from '../errors.js';
import { Health } from '../health.js';
import type { Method } from '../method.js';
import { unimplemented } from '../unimplemented.js';
import { Call, type CallHost, type QueuedRequest } from './call.js';
import type { Connection, PortLimits } from './connection.js';
import { type Exchange, GatewayProtocol, sendJson } from './gateway.js';
import { GrpcProtocol, parseTimeout } from './grpc.js';
import type { Protocol } from './protocol.js';
import { statusOf } from './status.js';

/** etcd's default request limit. */
const minRequestBytes = 1536 * 1024;
/** The limit for Authenticate, which needs no token. */
const anonymousRequestBytes = 4096;

/** Finds the method of each request, checks that the client may call it, and starts the call. */
export class Router implements CallHost {
  readonly context: EtcdContext;
  readonly limits: PortLimits;
  readonly enqueue: (request: QueuedRequest) => void;
  isStopping = false;
  readonly #admission: ConnectionAdmission;
  readonly #health: Health;
  readonly #log: ThrottledLog;
  readonly #byGrpcPath: ReadonlyMap<string, Method>;
  readonly #byGatewayPath: ReadonlyMap<string, Method>;
  /** The latest caller on each connection, so that its token is looked up once. */
  readonly #callers = new WeakMap<Connection, ConnectedCaller>();

  constructor(
    context: EtcdContext,
    methods: readonly Method[],
    limits: PortLimits,
    admission: ConnectionAdmission,
    log: ThrottledLog,
  ) {
    this.context = context;
    this.limits = limits;
    this.#admission = admission;
    this.#health = new Health(context);
    this.#log = log;
    this.#byGrpcPath = new Map(
      methods.map((method) => [`/${method.name.includes('.') ? '' : 'etcdserverpb.'}${method.name}`, method]),
    );
    this.#byGatewayPath = new Map(methods.flatMap((method) => method.paths.map((path) => [path, method])));
    const reject = ({ call }: QueuedRequest): void => call.reject(etcdError('tooManyRequests'));
    this.enqueue = queueCalls<QueuedRequest>(
      (request, waitedMs) =>
        waitedMs >= request.call.timeoutMs ? reject(request) : request.call.start(request, waitedMs),
      reject,
      () => context.service.clock.now(),
    );
  }

  grpc(connection: Connection, stream: ServerHttp2Stream, path: string, headers: IncomingHttpHeaders): void {
    const method = this.#byGrpcPath.get(path);
    const protocol = new GrpcProtocol(stream, this.#maxRequestBytes(method));
    this.#start(connection, protocol, method ?? unimplemented(path), headers);
  }

  gateway(connection: Connection, exchange: Exchange, verb: string, url: string, headers: IncomingHttpHeaders): void {
    const path = url.split('?', 1)[0]!;
    if (verb === 'GET' && path === '/version')
      return sendJson(exchange, 200, { etcdserver: etcdVersion, etcdcluster: '3.5.0' });
    const health = verb === 'GET' ? this.#health.respond(url) : undefined;
    if (health !== undefined) return void health.then(({ status, body }) => sendJson(exchange, status, body));
    const name = /^\/v3(?:beta)?\/(.*)/.exec(path)?.[1];
    const method = this.#byGatewayPath.get(name ?? '');
    if (name === undefined || verb !== 'POST') {
      const message = 'send POST /v3/..., GET /version or GET /health';
      const [status, code] = name === undefined ? [404, Code.notFound] : [405, Code.unimplemented];
      return sendJson(exchange, status, { error: message, message, code });
    }
    const bodyBytes = Number(headers['content-length'] ?? Infinity);
    const isStream = method !== undefined && 'open' in method;
    const protocol = new GatewayProtocol(exchange, isStream, this.#maxRequestBytes(method), bodyBytes);
    this.#start(connection, protocol, method ?? unimplemented(path), headers);
  }

  #maxRequestBytes(method: Method | undefined): number {
    const { maxKeyBytes, maxValueBytes } = this.context.limits;
    return method?.role === undefined
      ? anonymousRequestBytes
      : Math.max(minRequestBytes, 2 * maxKeyBytes + maxValueBytes + 1024);
  }

  #start(connection: Connection, protocol: Protocol, method: Method | EtcdError, headers: IncomingHttpHeaders): void {
    try {
      // Browsers send Origin with every POST. This port serves no page, so even a same-origin request is foreign: it
      // comes from a site that has pointed its own host name at this server (DNS rebinding).
      if (headers.origin !== undefined)
        throw new EtcdError(Code.permissionDenied, 'requests from web pages are not allowed');
      if (method instanceof EtcdError) throw method;
      if (this.isStopping) throw etcdError('stopped');
      const caller = this.#callerOf(connection, headers);
      if (method.role !== undefined) {
        this.context.authorize(method.role, caller);
        if (!connection.isAdmitted) this.#admit(connection);
      }
      if (connection.callCount >= connection.maxCalls) throw etcdError('tooManyRequests');
      const clientTimeoutMs = parseTimeout(headers['grpc-timeout']);
      const requiresLeader = (headers['hasleader'] ?? headers['grpc-metadata-hasleader']) === 'true';
      void new Call(this, connection, protocol, method, { caller, clientTimeoutMs, requiresLeader });
    } catch (error) {
      protocol.end(statusOf(error, this.context, false));
    }
  }

  #callerOf(connection: Connection, headers: IncomingHttpHeaders): ConnectedCaller | undefined {
    if (this.context.options.tokens === undefined) return undefined;
    // python-etcd3 sends the header twice over TLS, and Node.js joins the values.
    const sent = (headers['token'] as string | undefined)?.split(', ', 1)[0] ?? headers.authorization;
    const token = sent ? (bearerToken(sent) ?? sent) : undefined;
    let caller = this.#callers.get(connection);
    if (caller === undefined || caller.token !== token) {
      caller = new ConnectedCaller({ log: this.#log, remote: connection.name, token });
      this.#callers.set(connection, caller);
    }
    return caller;
  }

  /** Until now, the connection counted as a pending handshake, so clients without a token cannot crowd out others. */
  #admit(connection: Connection): void {
    const refusal = this.#admission.admitClient(connection.name, true);
    connection.isAdmitted = refusal === undefined;
    if (refusal === undefined) return;
    this.#log('accept', 1, 'warn', `refused an etcd client from ${connection.name}: ${refusal}`, {
      event: 'connection_refused',
    });
    // Close after the response, so that the client tries another member.
    setImmediate(() => connection.drain());
    throw new EtcdError(Code.unavailable, refusal);
  }
}
