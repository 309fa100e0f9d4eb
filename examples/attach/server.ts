// Attaches a Raft node to an existing web server, so that both use one port.
import { createServer } from 'node:http';
import { defineStateMachine, startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { webSocketTransport } from '../websocket-transport/transport.ts';

const id = process.argv[2] ?? '1';
const port = Number(process.env['PORT'] ?? 7000);

const http = createServer((request, response) => {
  void answer(request.method)
    .catch((error: Error) => [503, error.message] as const)
    .then(([status, text]) => response.writeHead(status).end(`${text}\n`));
});
http.listen(port + Number(id), '127.0.0.1');

const visits = defineStateMachine({
  initial: { count: 0 },
  commands: { visit: (state) => ++state.count },
  queries: { count: (state) => state.count },
});

const node = await startNode({
  id,
  clusterId: 'visits',
  bootstrap: { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` },
  transport: (options) => webSocketTransport({ ...options, server: http }),
  storage: fileStorage({ directory: `.data/${id}` }),
  stateMachine: visits(),
  logger: (_, message) => console.log(message),
});

async function answer(method: string | undefined): Promise<[status: number, text: string]> {
  if (method === 'POST') return [200, `you are visitor ${await node.propose(['visit'])}`];
  // A slightly stale count is acceptable here, and a local read also works while there is no leader.
  return [200, `${await node.read(['count'], { level: 'local' })} visitors so far`];
}

function stop(): void {
  http.close();
  void node.stop();
}
process.once('SIGINT', stop).once('SIGTERM', stop);
node.on('fatal', () => process.exit(1));
