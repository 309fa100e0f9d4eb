import type { Socket } from 'node:net';

// This is separate from `stream.ts`, which a server should not load at startup.

export const viewerSockets: WeakSet<Socket> = new WeakSet();

/** Whether a connection carries an event stream, so that a server need not evict it for its age. */
export function isViewer(socket: Socket): boolean {
  return viewerSockets.has(socket);
}
