// One of three processes that offer locks over HTTP, and a value per lock that only its holder can write.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { joinCluster } from '@raft/embedded';

const id = process.argv[2] ?? '1';
const port = Number(process.env['PORT'] ?? 7000);
const peers = { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` };
const { kv, close } = await joinCluster({ id, peers, directory: `.data/${id}` });

/** Waits for the lock, sends its fencing token, and holds the lock for as long as the response stays open. */
async function hold(lock: string, response: ServerResponse): Promise<void> {
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());
  // A client that vanishes without closing its connection must not keep the lock forever.
  response.setTimeout(60_000);
  await kv.withLock(
    lock,
    async ({ signal, token }) => {
      response.write(`${token}\n`);
      // The signal aborts when the client disconnects or the lock is lost.
      if (!signal.aborted) await once(signal, 'abort');
    },
    // If this process dies, the lock passes on after `ttlMs`.
    { ttlMs: 3000, signal: disconnected.signal },
  );
}

async function handle({ method, url = '' }: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, searchParams } = new URL(`http://localhost${url}`);
  const lock = pathname.slice(1);
  const key = `values/${lock}`;
  const token = Number(searchParams.get('token'));
  const value = searchParams.get('value');
  if (lock !== '' && method === 'POST') {
    await hold(lock, response);
    response.end();
  } else if (lock !== '' && method === 'PUT' && Number.isSafeInteger(token) && token > 0 && value !== null) {
    const { succeeded } = await kv.transaction({ compare: [{ lock, token }], success: [{ set: key, value }] });
    response.writeHead(succeeded ? 200 : 409).end(succeeded ? 'written\n' : 'this token does not hold the lock\n');
  } else if (lock !== '' && method === 'GET') {
    response.end((await kv.get(key))?.value);
  } else {
    response.writeHead(400).end('use POST /NAME, PUT /NAME?token=N&value=TEXT or GET /NAME\n');
  }
}

const http = createServer((request, response) => {
  handle(request, response).catch((error: Error) => {
    if (!response.headersSent) response.writeHead(503);
    response.end(`${error.message}\n`);
  });
});
http.listen(port + 100 + Number(id), '127.0.0.1', () => console.log(`node ${id} is ready`));

function stop(): void {
  // A response that holds a lock never ends, so waiting for requests in flight would block the handover.
  http.close().closeAllConnections();
  void close();
}
process.once('SIGINT', stop).once('SIGTERM', stop);
