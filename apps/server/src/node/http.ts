import type { IncomingMessage, ServerResponse } from 'node:http';
import type { NodeStatus } from '@raft/core';
import type { KvTokens } from '@raft/kv';
import type { LiveSource, LiveStream } from '../live/stream.js';
import { foreignOrigin, knownHosts, missingToken } from './http-access.js';
import { send, sendText } from './http-answers.js';
import { openHttpServer } from './http-server.js';
import type { HttpServer } from './http-server.js';

export interface HttpOptions {
  /** `host:port`; port 0 chooses a free one. */
  readonly address: string;
  readonly version: string;
  /** Names by which the server may be asked, beside that in `address`. Default: none. */
  readonly hosts?: readonly string[];
  /** `/status` needs one of these tokens. Default: none. */
  readonly tokens?: KvTokens | undefined;
  status(): NodeStatus;
  /** Resolves with the reason why no read is answered, or undefined. */
  notReady(): Promise<string | undefined>;
  /** Resolves with the text for Prometheus. */
  metrics(): Promise<string>;
  /** Resolves with what the page shows. It is loaded for the first viewer. */
  live(): Promise<LiveSource>;
}

/** The answer of `/status`. */
export interface StatusReport {
  readonly id: string;
  readonly clusterId: string;
  readonly clusterUuid: string;
  readonly storeId: string;
  readonly role: NodeStatus['role'];
  readonly term: number;
  /** Null while no leader is known. */
  readonly leaderId: string | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  readonly membership: NodeStatus['membership'];
  readonly peers: readonly Pick<NodeStatus['peers'][number], 'id' | 'matchIndex' | 'nextIndex' | 'state'>[];
  readonly diskFull: boolean;
  readonly healthy: boolean;
  /** Null before the first write. */
  readonly writeMs: number | null;
  readonly removed: boolean;
  readonly version: string;
}

/**
 * Serves GET /status, /metrics, /healthz and /readyz, and the page at / with its /events. Throws {@link UsageError} if it
 * cannot listen on the address.
 */
export async function serveHttp(options: HttpOptions): Promise<HttpServer> {
  const hosts = knownHosts([options.address], options.hosts ?? []);
  const open = async (): Promise<LiveStream> => {
    const { LiveStream } = await import('../live/stream.js');
    return new LiveStream(await options.live());
  };
  // Viewers that come while it is loaded share the one stream.
  let stream: Promise<LiveStream> | undefined;
  const live = async (): Promise<LiveStream> => (stream ??= open());
  return openHttpServer(options.address, async (request, response) =>
    answer(request, response, { ...options, hosts, stream: live }),
  );
}

interface Served extends Omit<HttpOptions, 'hosts'> {
  readonly hosts: ReadonlySet<string>;
  stream(): Promise<LiveStream>;
}

/** Paths that need a token, where the server has some. */
const needsToken: ReadonlySet<string> = new Set(['/status', '/metrics', '/events']);

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  { status, notReady, metrics, tokens, version, hosts, stream }: Served,
): Promise<void> {
  const path = (request.url ?? '').replace(/\?.*$/s, '');
  if (request.method !== 'GET' && request.method !== 'HEAD') return send(response, 405, { error: 'use GET' });
  // Probes come through proxies too, by names that are unknown here, and learn only whether the server is well.
  const isProbe = path === '/healthz' || path === '/readyz';
  const foreign = foreignOrigin(request.headers, hosts);
  if (foreign !== undefined && !isProbe) return send(response, 403, { error: foreign });
  const now = status();
  const whyNot = (): string | undefined => tokens && missingToken(request.headers, tokens);
  const missing = needsToken.has(path) ? whyNot() : undefined;
  if (missing !== undefined) return send(response, 401, { error: missing }, { 'www-authenticate': 'Bearer' });
  if (path === '/status') return send(response, 200, describe(now, version));
  if (path === '/metrics')
    return sendText(response, 200, await metrics(), { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
  if (path === '/') return (await import('../live/page.js')).sendPage(response);
  if (path === '/events' && request.method === 'GET')
    return (await stream()).add(response, () => whyNot() === undefined);
  if (!isProbe) return send(response, 404, { error: 'there are /, /events, /status, /metrics, /healthz and /readyz' });
  const stopped = now.state === 'running' ? undefined : 'the node is stopped';
  const reason = stopped ?? (path === '/readyz' ? await notReady() : undefined);
  if (reason === undefined) send(response, 200, { ok: true });
  else send(response, 503, foreign === undefined ? { ok: false, reason } : { ok: false });
}

export function describe(status: NodeStatus, version: string): StatusReport {
  const { id, clusterId, clusterUuid = '', storeId, role, term, leaderId, membership } = status;
  const { commitIndex, appliedIndex, firstIndex, lastIndex, snapshotIndex, diskFull, healthy, removed } = status;
  return {
    id,
    clusterId,
    clusterUuid,
    storeId,
    role,
    term,
    leaderId: leaderId ?? null,
    commitIndex,
    appliedIndex,
    firstIndex,
    lastIndex,
    snapshotIndex,
    membership,
    peers: status.peers.map(({ id, matchIndex, nextIndex, state }) => ({ id, matchIndex, nextIndex, state })),
    diskFull,
    healthy,
    writeMs: status.writeMs ?? null,
    removed,
    version,
  };
}
