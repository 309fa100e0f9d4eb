import { setTimeout as sleep } from 'node:timers/promises';
import { RaftError } from '@raft/core';
import type { KvClient } from '@raft/kv';

/** Records the outcome and timing of each write. */
export class Ledger {
  readonly acknowledged = new Set<number>();
  readonly unknown = new Set<number>();
  /** The latency of each acknowledged write. */
  latenciesMs: number[] = [];
  refused = 0;
  next = 0;
  #latestAt = performance.now();
  #longestGapMs = 0;

  acknowledge(n: number, begunAt: number): void {
    const now = performance.now();
    this.acknowledged.add(n);
    this.latenciesMs.push(now - begunAt);
    this.#longestGapMs = Math.max(this.#longestGapMs, now - this.#latestAt);
    this.#latestAt = now;
  }

  /** Returns the longest gap between acknowledged writes since the previous call, in milliseconds. */
  longestGap(): number {
    const gap = Math.max(this.#longestGapMs, performance.now() - this.#latestAt);
    this.#longestGapMs = 0;
    return gap;
  }

  /** Returns a latency percentile of the writes acknowledged since the previous call, in milliseconds. */
  percentile(fraction: number): number {
    const sorted = this.latenciesMs.toSorted((a, b) => a - b);
    this.latenciesMs = [];
    return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? 0;
  }

  async moreAcknowledged(count: number, timeoutMs = 120_000): Promise<void> {
    const due = this.acknowledged.size + count;
    const deadline = performance.now() + timeoutMs;
    while (this.acknowledged.size < due) {
      if (performance.now() > deadline)
        throw new Error(`${count} more writes were not acknowledged within ${timeoutMs} ms`);
      await sleep(5);
    }
  }
}

export interface LoadOptions {
  readonly callers: number;
  readonly valueBytes: number;
  /** Milliseconds that each caller waits between writes. Defaults to no pause. */
  readonly pauseMs?: number;
}

/** Starts callers that keep writing new keys until they are stopped. */
export function writeLoad(client: KvClient, ledger: Ledger, options: LoadOptions): { stop(): Promise<void> } {
  let isStopped = false;
  const caller = async (): Promise<void> => {
    while (!isStopped) {
      await writeOne(client, ledger, ledger.next++, options.valueBytes, () => isStopped);
      if (options.pauseMs !== undefined) await sleep(options.pauseMs);
    }
  };
  const callers = Promise.all(Array.from({ length: options.callers }, caller));
  // Avoid an unhandled rejection: `stop` reports the error.
  callers.catch(() => {});
  return {
    async stop() {
      isStopped = true;
      await callers;
    },
  };
}

async function writeOne(
  client: KvClient,
  ledger: Ledger,
  n: number,
  valueBytes: number,
  isStopped: () => boolean,
): Promise<void> {
  for (;;) {
    const begunAt = performance.now();
    try {
      await client.set(keyOf(n), valueOf(n, valueBytes));
      ledger.acknowledge(n, begunAt);
      return;
    } catch (error) {
      if (!(error instanceof RaftError) || error.code === 'RAFT_INVALID_ARGUMENT') throw error;
      if (error.code === 'RAFT_UNKNOWN_OUTCOME') return void ledger.unknown.add(n);
      // The write was definitely not applied, so it is safe to retry with the same key.
      ledger.refused += 1;
      if (isStopped()) return;
      await sleep(20);
    }
  }
}

/** Reads all keys back. Throws if an acknowledged write is missing or has the wrong value. */
export async function verifyLedger(client: KvClient, ledger: Ledger, valueBytes: number): Promise<void> {
  const found = new Set<number>();
  for await (const { key, value } of client.list('k/', { timeoutMs: 60_000 })) {
    const n = Number(Buffer.from(key).toString().slice(2));
    if (!Buffer.from(valueOf(n, valueBytes)).equals(value))
      throw new Error(`${keyOf(n)} has a value that was never written`);
    found.add(n);
  }
  const lost = [...ledger.acknowledged].filter((n) => !found.has(n));
  if (lost.length > 0)
    throw new Error(`${lost.length} acknowledged writes were lost, starting with ${keyOf(lost[0] ?? 0)}`);
}

export function keyOf(n: number): string {
  return `k/${String(n).padStart(9, '0')}`;
}

/** Returns a value that is filled with a pattern unique to the key. */
export function valueOf(n: number, bytes: number): Uint8Array {
  return Buffer.alloc(bytes, `${n};`);
}
