import type { LinkEnd, PeerLink } from '../peer/peer.js';

/** Connects with TLS, and falls back to plaintext if that connection ends before the other side replies. */
export function dialEither(
  dial: (isSecure: boolean, closed: (end: LinkEnd) => void) => PeerLink,
  closed: (end: LinkEnd) => void,
): PeerLink {
  let isEnded = false;
  let link = dial(true, (end) => {
    // If nothing is listening, a plaintext connection would fail too.
    if (isEnded || end.opened || end.refused || end.failure === 'noListener') return closed(end);
    link = dial(false, (second) => {
      const isKnown = second.opened || second.refused || second.reason === end.reason;
      closed(isKnown ? second : { ...second, reason: `${end.reason}; without TLS: ${second.reason}` });
    });
  });
  return {
    finish(reason) {
      isEnded = true;
      link.finish(reason);
    },
    destroy(reason) {
      isEnded = true;
      link.destroy(reason);
    },
  };
}
