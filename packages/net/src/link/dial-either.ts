import type { LinkEnd } from '../peer/peer.js';

/** An outgoing connection, open or still connecting. */
export interface DialledLink {
  /** Whether a large message is arriving. */
  readonly isReceiving: boolean;
  /** Bytes received, including keepalives. */
  readonly receivedBytes?: number;
  /** Call after each write, for transports that monitor liveness. */
  wrote?(): void;
  finish(reason: string): void;
  destroy(reason: string): void;
}

/** Connects with TLS, and falls back to plaintext if that connection ends before the other side replies. */
export function dialEither<End extends LinkEnd>(
  dial: (isSecure: boolean, closed: (end: End) => void) => DialledLink,
  closed: (end: End) => void,
): Required<DialledLink> {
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
    get isReceiving() {
      return link.isReceiving;
    },
    get receivedBytes() {
      return link.receivedBytes ?? 0;
    },
    wrote: () => link.wrote?.(),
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
