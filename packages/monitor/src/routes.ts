import type { IncomingMessage, ServerResponse } from 'node:http';
import { hostname } from 'node:os';
import type { NodeStatus } from '@raft/core';
import type { MemberReport } from '@raft/core/internal';
import type { Tokens } from '@raft/service';
import { foreignOrigin, hostOf, missingToken } from './access.js';
import { LiveStream } from './live/stream.js';
import type { LiveSource } from './live/stream.js';
import { sendPage } from './page.js';
import { send, sendFailure, sendText } from './responses.js';
import { describe } from './status.js';

/** The data behind the routes. */
export interface RouteSource {
  status(): NodeStatus;
  members(status: NodeStatus): Promise<readonly MemberReport[]>;
  /** Unlike the status, this is false for a node that is still starting. */
  hasStopped(): boolean;
  /** Resolves with the reason why the node cannot serve reads, or undefined. */
  notReady(): Promise<string | undefined>;
  /** Resolves with the Prometheus text format. */
  metrics(): Promise<string>;
  readonly live: LiveSource;
}

/** See `MonitorOptions`. */
export interface RouteOptions {
  readonly tokens?: Tokens | undefined;
  readonly hosts?: readonly string[] | undefined;
  readonly version?: string | undefined;
  readonly maxViewers?: number | undefined;
}

/** Paths that require a token if tokens are configured. The page itself contains no data. */
const protectedPaths: ReadonlySet<string> = new Set(['/status', '/metrics', '/events']);

export function createHandler(
  source: RouteSource,
  { tokens, hosts = [], version = '', maxViewers }: RouteOptions,
): (request: IncomingMessage, response: ServerResponse) => void {
  const allowedHosts = [hostname(), ...hosts];
  const stream = new LiveStream(source.live, maxViewers);

  async function respond({ method, url = '', headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    if (method !== 'GET' && method !== 'HEAD') return send(response, 405, { error: 'use GET' }, { allow: 'GET, HEAD' });
    const path = url.replace(/\?.*$/s, '');
    const status = source.status();
    const foreign = foreignOrigin(headers, [...allowedHosts, hostOf(status.membership.addresses[status.id] ?? '')]);

    if (path === '/healthz' || path === '/readyz') {
      const stopped = status.state === 'running' ? undefined : 'the node is stopped';
      const reason = stopped ?? (path === '/readyz' ? await source.notReady() : undefined);
      if (reason === undefined) return send(response, 200, { ok: true });
      // Probes also arrive through proxies under unknown host names. They get the result, but not the reason.
      return send(response, 503, foreign === undefined ? { ok: false, reason } : { ok: false });
    }

    if (foreign !== undefined) return send(response, 403, { error: foreign });
    const checkToken = (): string | undefined => tokens && missingToken(headers, tokens);
    const missing = protectedPaths.has(path) ? checkToken() : undefined;
    if (missing !== undefined) return send(response, 401, { error: missing }, { 'www-authenticate': 'Bearer' });

    if (path === '/') return sendPage(response);
    if (path === '/status') {
      return send(response, 200, { ...describe(status, version), members: await source.members(status) });
    }
    if (path === '/metrics') {
      return sendText(response, 200, await source.metrics(), {
        'content-type': 'text/plain; version=0.0.4; charset=utf-8',
      });
    }
    if (path === '/events' && method === 'GET') {
      if (source.hasStopped()) return send(response, 503, { error: 'the node is stopped' });
      // An open stream would keep the process alive, and make `server.close` wait, after the node has stopped.
      return stream.add(response, () => !source.hasStopped() && checkToken() === undefined);
    }
    send(response, 404, { error: 'not found; the routes are /, /events, /status, /metrics, /healthz and /readyz' });
  }

  return (request, response) => {
    respond(request, response).catch((error: unknown) => sendFailure(response, error));
  };
}
