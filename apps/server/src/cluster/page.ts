import type { IncomingMessage, ServerResponse } from 'node:http';
import { silent } from '@raft/core';
import type { Logger } from '@raft/core';
import { ClusterWatch, foreignOrigin, LiveStream, send, sendPage } from '@raft/monitor/internal';
import { maxViewers } from '../node/http-connections.js';
import { openHttpServer } from '../node/http-server.js';
import type { HttpServer } from '../node/http-server.js';
import { UsageError } from '../usage-error.js';
import { connectorFor } from './connector.js';
import { Load, loads } from './load.js';
import { nodeActions } from './node-processes.js';
import type { NodeProcesses } from './node-processes.js';
import type { ClusterState } from './state.js';
import { StoreFeed } from './store-feed.js';

/**
 * Serves the cluster's web page, which stays up when nodes exit, and the routes that kill, pause, isolate, start and
 * write to nodes. `raft-server` does not expose these routes. Falls back to another port if `port` is in use.
 * Certificate reloads are logged to `logger`.
 */
export async function servePage(
  layout: ClusterState,
  nodes: NodeProcesses,
  port: number,
  logger: Logger = silent,
): Promise<HttpServer> {
  const { connector, certificates } = await connectorFor(layout);
  const load = new Load(layout, connector);
  const watch = new ClusterWatch(connector);
  const addresses = Object.fromEntries(layout.nodes.map(({ id, address }) => [id, address]));
  const store = new StoreFeed();
  const stream = new LiveStream(
    {
      report() {
        const polled = watch.poll(addresses);
        const leaders = polled.filter(({ status, isSilent }) => status?.role === 'leader' && !isSilent);
        const [leader] = leaders.toSorted((a, b) => b.status!.term - a.status!.term);
        const { states: processes, isolated, dropped } = nodes;
        return {
          clusterId: layout.clusterId,
          nodes: polled,
          store: store.poll(layout.nodes.find(({ id }) => id === leader?.id)?.http),
          local: { processes, isolated, dropped, isVolatile: layout.storage === 'inmemory', load: load.perSecond },
        };
      },
      release() {
        watch.close();
        store.close();
      },
    },
    maxViewers(),
  );
  const handler = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://page');
    const foreign = foreignOrigin(request.headers, []);
    if (foreign !== undefined) return send(response, 403, { error: foreign });
    const route = `${request.method} ${pathname}`;
    if (route === 'GET /') return sendPage(response);
    if (route === 'GET /events') return stream.add(response, () => true);
    if (route === 'POST /node') {
      const action = nodeActions.find((name) => name === searchParams.get('action'));
      const isDone = action !== undefined && nodes.act(searchParams.get('id') ?? '', action);
      return send(
        response,
        isDone ? 200 : 409,
        isDone ? { ok: true } : { error: "action not possible in the node's current state" },
      );
    }
    if (route === 'POST /load') {
      const perSecond = loads.find((each) => String(each) === searchParams.get('writes'));
      if (perSecond === undefined) return send(response, 400, { error: `writes must be one of ${loads.join(', ')}` });
      load.set(perSecond);
      return send(response, 200, { ok: true });
    }
    send(response, 404, { error: 'not found; the routes are GET /, GET /events, POST /node and POST /load' });
  };
  const server = await openHttpServer(`127.0.0.1:${port}`, handler).catch(async (error: unknown) => {
    if (error instanceof UsageError) return openHttpServer('127.0.0.1:0', handler);
    throw error;
  });
  const stopReloading = certificates?.watch(logger);
  return {
    address: server.address,
    async close() {
      stopReloading?.();
      load.close();
      await server.close();
    },
  };
}
