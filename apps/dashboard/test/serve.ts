import { readFileSync } from 'node:fs';
import type { MonitorHandler } from '@raft/monitor';
import { listen } from '../../../packages/monitor/test/support.js';

/** Serves a monitor at `/admin/raft`, and resolves with that URL. */
export async function serveMounted(handler: MonitorHandler): Promise<string> {
  // Only the built package has the dashboard.
  const dashboard = readFileSync(new URL('../../../packages/monitor/dist/page.html.gz', import.meta.url));
  const address = await listen((request, response) => {
    const url = request.url!.replace(/^\/admin\/raft\/?/, '/');
    if (url === request.url) response.writeHead(404).end();
    else if (url === '/')
      response.writeHead(200, { 'content-type': 'text/html', 'content-encoding': 'gzip' }).end(dashboard);
    else handler(Object.assign(request, { url }), response);
  });
  return `http://${address}/admin/raft`;
}
