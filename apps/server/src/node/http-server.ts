import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { sendFailure } from '@raft/monitor/internal';
import { parseAddress } from '@raft/cli/internal';
import { limitConnections } from './http-connections.js';
import { listenError } from './listen-error.js';

export { loadPromClient } from '@raft/monitor/internal';

export interface HttpServer {
  /** `host:port` with the actual port. */
  readonly address: string;
  close(): Promise<void>;
}

/** Port 0 chooses a free one. Throws the result of {@link listenError} if it cannot listen on the address. */
export async function openHttpServer(
  address: string,
  handler: (request: IncomingMessage, response: ServerResponse) => Promise<void> | void,
): Promise<HttpServer> {
  const { host, port } = parseAddress(address, '--http', true);
  const timeouts = { requestTimeout: 10_000, headersTimeout: 5_000, keepAliveTimeout: 5_000 };
  // By default Node.js looks for overdue requests only twice a minute.
  const server = createServer({ ...timeouts, connectionsCheckingInterval: 1000 });
  limitConnections(server);
  server.on('request', (request, response) => {
    // Node.js still parses buffered requests on a connection that was closed for exceeding a limit.
    if (request.socket.destroyed) return;
    handler(request, response)?.catch((error: unknown) => sendFailure(response, error));
  });
  // Without `exclusive`, the workers of node:cluster would share the port, and probes would reach any of them.
  server.listen({ host, port, exclusive: true });
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    const what =
      error.code === 'EADDRINUSE' ? 'is already in use; choose another port' : `cannot be bound: ${error.message}`;
    throw listenError(`--http ${address} ${what}`, error);
  });
  // Later errors concern single connections, for example too many open files: only that connection is lost.
  server.on('error', () => {});
  const bound = (server.address() as AddressInfo).port;
  return {
    address: `${address.slice(0, address.lastIndexOf(':'))}:${bound}`,
    close: async () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
