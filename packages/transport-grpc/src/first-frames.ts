import type { Socket } from 'node:net';

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const frameHeaderBytes = 9;
/** Maximum bytes to buffer. During a large request, many reads in a row may end in the middle of a frame. */
const maxHeldBytes = 16_384;

/**
 * Calls `ready` once a connection's first frames are complete, leaving their bytes unread. An HTTP/2 session costs
 * several times the CPU time and memory of a socket, so none is created for a connection that stays silent or stops
 * mid-frame. This cannot deadlock, because clients never wait for the server in the middle of a frame.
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

/** Returns false for other protocols, so that the HTTP/2 server rejects them with a specific error. */
function endsWithinFrame(bytes: Buffer): boolean {
  if (!bytes.subarray(0, preface.length).equals(preface.subarray(0, bytes.length))) return false;
  let at = preface.length;
  while (at + frameHeaderBytes <= bytes.length) at += frameHeaderBytes + bytes.readUIntBE(at, 3);
  return at !== bytes.length;
}
