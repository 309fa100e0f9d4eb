import type { Connector } from '@raft/core';
import { KvClient } from '@raft/kv';
import type { ClusterState } from './state.js';

/** Write rates offered by the web page, in writes per second. */
export const loads: readonly number[] = [0, 20, 500];

const everyMs = 50;
/** Maximum number of in-flight writes. No new writes are sent at the limit. */
const maxWaiting = 100;
const keys = 1000;
/** Times out writes to a stalled leader, so that later writes can reach the new leader. */
const timeoutMs = 1000;

/** Generates client writes at a constant rate. */
export class Load {
  readonly #client: KvClient;
  #timer: NodeJS.Timeout | undefined;
  #changed = new AbortController();
  #waiting = 0;
  #count = 0;
  perSecond = 0;

  constructor({ nodes }: ClusterState, connector: Connector) {
    this.#client = new KvClient({
      peers: Object.fromEntries(nodes.map(({ id, address }) => [id, address])),
      connector,
      timeoutMs,
      // Do not retry a write whose outcome is unknown, so that the page can show what happens to it.
      sessions: false,
    });
  }

  set(perSecond: number): void {
    clearInterval(this.#timer);
    // Cancel pending writes, which would otherwise reach the cluster later.
    this.#changed.abort();
    this.#changed = new AbortController();
    this.perSecond = perSecond;
    if (perSecond === 0) return;
    const writes = (perSecond * everyMs) / 1000;
    this.#timer = setInterval(() => {
      for (let made = 0; made < writes && this.#waiting < maxWaiting; made++) this.#write();
    }, everyMs);
  }

  #write(): void {
    this.#waiting++;
    const ended = (): void => void this.#waiting--;
    // Failed writes are expected: the page exists to demonstrate them.
    const { signal } = this.#changed;
    this.#client.set(`raft-cluster/load/${this.#count++ % keys}`, 'x'.repeat(100), { signal }).then(ended, ended);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#client.close();
  }
}
