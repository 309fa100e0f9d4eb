// One of three processes that keep locks: POST /NAME?owner=WHO&ms=LEASE acquires or extends one, DELETE /NAME?token=N releases it.
import { createServer } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { locks } from './locks.ts';

const id = process.argv[2] ?? '1';
const port = Number(process.env['PORT'] ?? 7000);

const node = await startNode({
  id,
  clusterId: 'locks',
  bootstrap: { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` },
  transport: tcpTransport,
  storage: fileStorage({ directory: `.data/${id}` }),
  stateMachine: locks(),
  logger: (_, message) => console.log(message),
});

async function answer({ method, url = '' }: IncomingMessage): Promise<[status: number, body: unknown]> {
  const { pathname: name, searchParams } = new URL(`http://localhost${url}`);
  const owner = searchParams.get('owner');
  const leaseMs = Number(searchParams.get('ms') ?? 10_000);
  const token = Number(searchParams.get('token'));
  if (method === 'POST' && owner && leaseMs >= 1 && leaseMs <= 3_600_000) {
    const lock = await node.propose(['acquire', name, owner, leaseMs, Date.now()]);
    return [lock.owner === owner ? 200 : 409, lock];
  }
  if (method === 'DELETE' && token >= 1) {
    const other = await node.propose(['release', name, token]);
    return other === undefined ? [200, 'released'] : [409, other];
  }
  if (method === 'GET') return [200, await node.read(['all'])];
  return [400, 'POST /NAME?owner=WHO&ms=1..3600000, DELETE /NAME?token=N, or GET /'];
}

const http = createServer((request, response) => {
  // Both commands are idempotent, so the client can retry after any error.
  void answer(request)
    .catch((error: Error) => [503, error.message] as const)
    .then(([status, body]) => response.writeHead(status).end(`${JSON.stringify(body)}\n`));
});
http.listen(port + 100 + Number(id), '127.0.0.1', () => console.log(`node ${id} is ready`));

function stop(): void {
  http.close();
  void node.stop();
}
process.once('SIGINT', stop).once('SIGTERM', stop);
// A node stops after a fatal error, such as a failed fsync.
node.on('fatal', () => process.exit(1));
