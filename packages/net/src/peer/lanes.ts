import type { Address } from '@raft/core';
import type { Hello } from '@raft/proto/internal';
import type { EnvelopeQueue, EnvelopeSource } from './envelope-queue.js';
import type { LinkEnd, PeerDial, PeerLink, PeerWriter } from './peer.js';

/** Opens one connection to a peer. Throws `InvalidArgumentError` for a malformed address. */
export type LaneDial = (address: Address, hello: Hello, events: LaneEvents) => PeerLink;

export interface LaneEvents {
  /** The peer accepted the handshake; `takesBulk` if it accepts a second connection. See `HelloReply`. */
  opened(write: (source: EnvelopeSource) => PeerWriter, takesBulk: boolean, maxEnvelopeBytes?: number): void;
  /** Called once, even if the connection never opened. */
  closed(end: LinkEnd): void;
}

/**
 * Opens two connections to each peer that accepts them, so that heartbeats, votes and responses never wait behind
 * entries and snapshots on a slow link. The two open and close together. A peer that accepts only one receives
 * everything on that, in order.
 */
export function inLanes(dial: LaneDial): PeerDial {
  return (address, hello, queue, events) => {
    const links: PeerLink[] = [];
    let open = 0;
    let isFinishing = false;
    let firstEnd: LinkEnd | undefined;
    const lane = (laneHello: Hello, opened: LaneEvents['opened']): void => {
      open += 1;
      const link = dial(address, laneHello, {
        opened: (...accepted) => void (firstEnd === undefined && opened(...accepted)),
        closed(end) {
          open -= 1;
          const isFirst = firstEnd === undefined;
          firstEnd ??= end;
          if (open > 0) {
            // Close the other connection too, unless this is a graceful close and it is still flushing its messages.
            if (isFirst && !isFinishing) for (const other of links) if (other !== link) other.destroy(end.reason);
            return;
          }
          queue.inLanes = false;
          events.closed({ ...firstEnd, opened: wasOpen });
        },
      });
      links.push(link);
    };
    let wasOpen = false;
    const opened = (writer: PeerWriter): void => {
      wasOpen = true;
      events.opened(writer);
    };
    lane(hello, (writeFirst, takesBulk, maxEnvelopeBytes = Number.POSITIVE_INFINITY) => {
      queue.acceptedBytes = maxEnvelopeBytes;
      if (!takesBulk) return opened(writeFirst(queue.all));
      lane({ ...hello, bulk: true }, (writeBulk) => {
        queue.inLanes = true;
        opened(new LanesWriter(queue, writeFirst(queue.urgent), writeBulk(queue.bulk)));
      });
    });
    return {
      finish(reason) {
        isFinishing = true;
        for (const link of links) link.finish(reason);
      },
      destroy(reason) {
        for (const link of links) link.destroy(reason);
      },
    };
  };
}

class LanesWriter implements PeerWriter {
  readonly #queue: EnvelopeQueue;
  readonly #urgent: PeerWriter;
  readonly #bulk: PeerWriter;

  constructor(queue: EnvelopeQueue, urgent: PeerWriter, bulk: PeerWriter) {
    this.#queue = queue;
    this.#urgent = urgent;
    this.#bulk = bulk;
  }

  get unsentBytes(): number {
    return this.#urgent.unsentBytes + this.#bulk.unsentBytes;
  }

  wake(): void {
    if (this.#queue.urgent.bytes > 0) this.#urgent.wake();
    if (this.#queue.bulk.bytes > 0) this.#bulk.wake();
  }

  flush(): void {
    this.#urgent.flush();
    this.#bulk.flush();
  }

  drain(done: () => void): void {
    this.#urgent.drain(() => this.#bulk.drain(done));
  }

  stop(): void {
    this.#urgent.stop();
    this.#bulk.stop();
  }
}
