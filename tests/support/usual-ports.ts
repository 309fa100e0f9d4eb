import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

// The manual names fixed ports, and a client without --peers looks at them. Only one test at a time starts servers
// there or needs them to be empty: the one that listens on this port.
const lockPort = 7600;
const lockWaitMs = 30_000;

export const lockIsTaken = `another test has had port ${lockPort} for ${lockWaitMs} ms`;

/** Waits for its turn at the usual ports, and returns what ends it. Undefined when the turn does not come. */
export async function lockUsualPorts(): Promise<(() => Promise<void>) | undefined> {
  const deadline = performance.now() + lockWaitMs;
  do {
    const lock = await listen(lockPort);
    if (lock !== undefined) return async () => close(lock);
    await sleep(100);
  } while (performance.now() < deadline);
  return undefined;
}

/** Undefined when somebody has the port. */
export async function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen({ host: '127.0.0.1', port, exclusive: true }, () => resolve(server));
  });
}

export async function close(server: Server): Promise<void> {
  return new Promise((resolve) => void server.close(() => resolve()));
}
