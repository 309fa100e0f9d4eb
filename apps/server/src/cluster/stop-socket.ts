import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterError } from './cluster-error.js';
import { identify } from './process-identity.js';

// Windows has no graceful SIGTERM, and no cheap way to tell a process from a later one with the same PID. Neither does a
// system without /proc and ps. There, each process of a cluster listens on a local socket with a random name. The
// process is running as long as the socket accepts connections, and any data on the socket asks it to stop.

/** The environment variable that gives a node the path of its socket. */
export const stopSocketVariable = 'RAFT_STOP_SOCKET';

/** Returns a new socket path, or undefined if this system can identify and signal processes. */
export function newStopSocket(): string | undefined {
  if (identify(process.pid) !== undefined) return undefined;
  const name = `raft-${randomBytes(12).toString('hex')}`;
  return process.platform === 'win32' ? `\\\\.\\pipe\\${name}` : join(tmpdir(), name);
}

/** Calls the SIGTERM handlers of this process on the first stop request. Throws {@link ClusterError}. */
export async function listenForStop(path: string): Promise<void> {
  let isStopping = false;
  const server = createServer((socket) => {
    // A caller that only checks for liveness may reset the connection.
    socket.unref().on('error', () => {});
    socket.on('data', () => {
      // A second signal would cut the shutdown short.
      if (isStopping) return;
      isStopping = true;
      (process as NodeJS.EventEmitter).emit('SIGTERM', 'SIGTERM', constants.signals.SIGTERM);
    });
  });
  await once(server.listen(path).unref(), 'listening').catch(({ code }: NodeJS.ErrnoException) => {
    throw new ClusterError(`cannot listen on ${path} (${code})`);
  });
  // Closing the server removes the socket file.
  process.on('exit', () => server.close());
}

/** Sends `data`, if any. Resolves with false if the process has exited. Throws {@link ClusterError}. */
export async function contact(path: string, data = ''): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = connect(path, () => socket.end(data, () => socket.destroy()));
    socket.on('close', () => resolve(true));
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      if (['ENOENT', 'ECONNREFUSED'].includes(code)) resolve(false);
      else if (['EACCES', 'EPERM'].includes(code)) {
        reject(new ClusterError(`cannot connect to ${path} (${code}); run as the user that started the cluster`));
      }
      // The socket exists, but its process is busy or in the middle of exiting. The code depends on the system.
      else resolve(true);
    });
  });
}
