import type { ServerHttp2Session } from 'node:http2';

/**
 * Returns a check that tells whether the headers of a request have been incomplete for `timeoutMs`.
 *
 * Node.js reports a stream only once its headers are complete, but `lastProcStreamID` changes when they begin. It also
 * changes for malformed headers, which Node.js rejects without an event. A ping tells the two apart, because a client
 * cannot send another frame in the middle of its headers.
 */
export function headerDeadline(session: ServerHttp2Session, timeoutMs: number): (now: number) => boolean {
  let completeId = 0;
  let begun: { readonly id: number; readonly at: number } | undefined;
  session.on('stream', (stream) => (completeId = stream.id ?? completeId));
  return (now) => {
    if (session.destroyed) return false;
    if (begun !== undefined && begun.id > completeId) return now - begun.at >= timeoutMs;
    const id = session.state.lastProcStreamID ?? 0;
    if (id <= completeId) return false;
    begun = { id, at: now };
    session.ping(() => (completeId = Math.max(completeId, id)));
    return false;
  };
}
