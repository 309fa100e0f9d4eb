// One of three processes that share a counter: GET reads it, POST adds one.
import { createServer } from 'node:http';
import type { ServerResponse } from 'node:http';
import { defineStateMachine, RaftError, startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';

const id = process.argv[2] ?? '1';
const port = Number(process.env['PORT'] ?? 7000);

const counter = defineStateMachine({
  initial: { count: 0 },
  commands: { increment: (state) => ++state.count },
  queries: { count: (state) => state.count },
});

const node = await startNode({
  id,
  clusterId: 'counter',
  bootstrap: { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` },
  transport: tcpTransport,
  storage: fileStorage({ directory: `.data/${id}` }),
  stateMachine: counter,
  logger: (_, message) => console.log(message),
});

async function answer(method: string | undefined, response: ServerResponse): Promise<void> {
  try {
    // Any node can serve both. A follower forwards the command, and asks the leader which index a read must wait for.
    if (method === 'GET') response.end(`${await node.read(['count'])}\n`);
    else if (method === 'POST') response.end(`${await node.propose(['increment'], { timeoutMs: 2000 })}\n`);
    else response.writeHead(405, { allow: 'GET, POST' }).end();
  } catch (error) {
    // The client needs to know whether the increment may have been applied, because a retry would then count twice.
    const unknown = error instanceof RaftError && error.maybeDone;
    response.writeHead(unknown ? 504 : 503).end(`${(error as Error).message}\n`);
  }
}

const http = createServer((request, response) => void answer(request.method, response));
http.listen(port + 100 + Number(id), '127.0.0.1', () => console.log(`node ${id} is ready`));

function stop(): void {
  // Requests in flight need the node, so it stops last.
  http.close(() => void node.stop());
  setTimeout(() => http.closeAllConnections(), 10_000).unref();
}
process.once('SIGINT', stop).once('SIGTERM', stop);
// A node stops after a fatal error, such as a failed fsync.
node.on('fatal', () => process.exit(1));
