import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

// The docs use fixed default ports, which a client also connects to if it is given no --peers. Only one test at a time
// may use those ports or rely on them being free. Listening on this port serves as the lock.
const lockPort = 7600;
const lockWaitMs = 30_000;

export const lockIsTaken = `another test has held the lock on port ${lockPort} for ${lockWaitMs} ms`;

/** Acquires the lock on the default ports and returns a function that releases it, or undefined on timeout. */
export async function lockUsualPorts(): Promise<(() => Promise<void>) | undefined> {
  const deadline = performance.now() + lockWaitMs;
  do {
    const lock = await listen(lockPort);
    if (lock !== undefined) return async () => close(lock);
    await sleep(100);
  } while (performance.now() < deadline);
  return undefined;
}

/** Listens on a port. Returns undefined if the port is in use. */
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
