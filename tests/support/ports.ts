import { createServer } from 'node:net';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Each test worker gets its own port range, so that it cannot take a port that another worker just found free. */
const ranges = Math.min(availableParallelism() + 2, 40);
const rangeSize = Math.floor(20_000 / ranges);
const range = Number(process.env['RAFT_PORT_RANGE'] ?? process.env['VITEST_POOL_ID'] ?? 0) % ranges;
const rangeStart = 10_000 + range * rangeSize;
/** Advances with each call, so that concurrent tests do not get the same ports. */
let offset = Math.floor(Math.random() * rangeSize);

/** Finds a base port for a cluster, such that `base` to `base + 9` and `base + 100` to `base + 109` are free. */
export async function freeBasePort(): Promise<number> {
  for (let attempt = 0; attempt < 50; attempt++) {
    // Stay below the ephemeral port range.
    const base = rangeStart + (offset = (offset + 110) % (rangeSize - 110));
    const ports = Array.from({ length: 20 }, (_, at) => base + (at < 10 ? at : 90 + at));
    const free = await Promise.all(ports.map(isFree));
    if (free.every(Boolean)) return base;
    await sleep(1);
  }
  throw new Error('could not find a free port range');
}

async function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ host: '127.0.0.1', port, exclusive: true }, () => server.close(() => resolve(true)));
  });
}
