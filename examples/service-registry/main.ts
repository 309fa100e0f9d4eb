// One of three instances that register their addresses and keep a list of each other.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@raft/embedded';

const id = process.argv[2] ?? '1';
const port = Number(process.env['PORT'] ?? 7000);
const peers = { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` };
const { kv, close } = await joinCluster({ id, peers, directory: `.data/${id}` });

let isStopping = false;
function stop(): void {
  isStopping = true;
  void close();
}
process.once('SIGINT', stop).once('SIGTERM', stop);

/** Resolves when the lease is lost, which happens after a long pause or without a majority. */
async function register(): Promise<void> {
  const lease = await kv.lease({ ttlMs: 3000 });
  try {
    await kv.set(`services/api/${id}`, `api-${id}:8080`, { lease });
    if (!lease.signal.aborted) await once(lease.signal, 'abort');
  } finally {
    await lease[Symbol.asyncDispose]();
  }
}

/** Resolves when the mirror has stopped. Until then, reading it needs no request. */
async function discover(): Promise<void> {
  const print = (): void => {
    const addresses = [...instances].map(({ value }) => new TextDecoder().decode(value));
    console.log(`instances: ${addresses.join(' ')}`);
  };
  const instances = await kv.mirror('services/api/', { onChange: print });
  print();
  if (!instances.signal.aborted) await once(instances.signal, 'abort');
}

/** Both tasks fail while the cluster has no majority, such as before the other instances have started. */
async function keepRunning(task: () => Promise<void>): Promise<void> {
  for (;;) {
    await task().catch((error: Error) => isStopping || console.error(`${task.name} failed: ${error.message}`));
    if (isStopping) return;
    await sleep(500);
  }
}

await Promise.all([keepRunning(register), keepRunning(discover)]);
