import { createServer } from 'node:net';

/** Finds a base port for a cluster, which needs three consecutive ports and three more at an offset of 100. */
export async function freeBasePort() {
  for (;;) {
    // Stay below the ephemeral port range, so that the ports are still free when they are used.
    const base = 10_000 + Math.floor(Math.random() * 20_000);
    const free = await Promise.all([0, 1, 2, 100, 101, 102].map((offset) => isFree(base + offset)));
    if (free.every(Boolean)) return base;
  }
}

/** @param {number} port */
async function isFree(port) {
  const probe = createServer();
  return new Promise((resolve) => {
    probe.once('error', () => resolve(false));
    probe.listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
  });
}
