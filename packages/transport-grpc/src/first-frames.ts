import type { Socket } from 'node:net';

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const frameHeaderBytes = 9;
/** No more than this is held back, as a long request may end on no frame's end for a while. */
const maxHeldBytes = 16_384;

/**
 * Calls `ready` once the first frames of a connection are complete, with their bytes still to be read. A session of
 * HTTP/2 takes several times the time and memory of a socket, so a connection that says nothing or breaks off gets none.
 * No client waits for the server within a frame.
 */
export function afterFirstFrames(socket: Socket, ready: () => void): void {
  let held: Buffer | undefined;
  socket.on('readable', function onReadable(): void {
    const chunk = socket.read() as Buffer | null;
    if (chunk === null) return;
    held = held === undefined ? chunk : Buffer.concat([held, chunk]);
    if (held.length < maxHeldBytes && endsWithinFrame(held)) return;
    socket.off('readable', onReadable);
    socket.unshift(held);
    ready();
  });
}

/** False for another protocol, which HTTP/2 rejects with its reason. */
function endsWithinFrame(bytes: Buffer): boolean {
  if (!bytes.subarray(0, preface.length).equals(preface.subarray(0, bytes.length))) return false;
  let at = preface.length;
  while (at + frameHeaderBytes <= bytes.length) at += frameHeaderBytes + bytes.readUIntBE(at, 3);
  return at !== bytes.length;
}
