import { RaftError } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { StoreResult } from '@raft/kv/internal';
import { kvV1 } from '@raft/proto';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Instance } from '../instance.js';
import { MAX_SKEW_MS } from '../profile.js';
import type { World } from '../world.js';

export const DAY_MS = 86_400_000;
/** How long after its deadline a key may be served, if the cluster has one voter and a right clock. */
const MAX_LATE_MS = 2000;
/** The longest interval between two ticks, which a stop can add to a TTL that ignores downtime. */
const MAX_UNRECORDED_MS = 60_000;

/** The true times between which a key must expire. */
interface Window {
  readonly isLeased: boolean;
  earliest: number;
  latest: number;
}

export interface Restart {
  /** Includes the election. */
  readonly downMs: number;
  readonly hasOneVoter: boolean;
  /** The sign of the steps of the wall clocks, or 0 if they are right. */
  readonly direction: number;
}

/** Writes keys with a TTL or an abandoned lease, and checks every read against their deadlines in true time. */
export class Deadlines {
  readonly #world: World;
  readonly #rng: Rng;
  readonly #prefix: string;
  /** The keys whose writes were acknowledged. */
  readonly #windows = new Map<string, Window>();
  #keys = 0;

  constructor(world: World, rng: Rng) {
    this.#world = world;
    this.#rng = rng;
    this.#prefix = `ttl/${world.agenda.now}/`;
  }

  /** Creates a key in one of the ways that start a deadline. Never resolves if the instance exits. */
  async write({ client, node }: Instance): Promise<void> {
    const { agenda } = this.#world;
    const { kv } = client!;
    const key = `${this.#prefix}${++this.#keys}`;
    const ttlMs = this.#rng.chance(0.15) ? 30 * DAY_MS : Math.round(this.#rng.spread(500, 120_000));
    const writes = {
      set: () => kv.set(key, '0', { ttlMs }),
      transaction: () => kv.set(key, '0', { ttlMs, ifAbsent: true }),
      increment: () => kv.increment(key, 0, { ttlMs }),
      expire: () => kv.set(key, '0').then(() => kv.expire(key, ttlMs)),
      async lease() {
        const result = (await node!.propose(kvV1.Command.encode({ grantLease: { ttlMs } }).finish())) as StoreResult;
        await kv.set(key, '0', { lease: (result as StoreResult & { type: 'grantLease' }).id });
      },
    };
    const kind = this.#rng.pick(['set', 'transaction', 'increment', 'expire', 'lease', 'lease'] as const);
    const earliest = agenda.now + ttlMs;
    if (!(await succeeds(writes[kind]()))) return;
    this.#world.note(`${key} has a TTL of ${ttlMs} ms from ${kind}`);
    this.#windows.set(key, { isLeased: kind === 'lease', earliest, latest: agenda.now + ttlMs + MAX_LATE_MS });
  }

  /** Updates a key, which must neither move its deadline nor find it after that. */
  async update(kv: KvClient): Promise<void> {
    if (this.#windows.size === 0) return;
    const key = this.#rng.pick([...this.#windows.keys()]);
    const calledAt = this.#world.agenda.now;
    const update = kv.json<number>('').update(key, (count) => {
      this.#saw(key, count !== undefined, calledAt);
      if (count === undefined) throw new RaftError('RAFT_ABORTED', 'the key has expired');
      return count + 1;
    });
    if (await succeeds(update)) this.#world.count('deadlinesKept');
  }

  /** Returns whether the read succeeded. */
  async read(kv: KvClient): Promise<boolean> {
    const calledAt = this.#world.agenda.now;
    const known = [...this.#windows.keys()];
    const check = kv.listPage(this.#prefix, { timeoutMs: 20_000 }).then(({ items }) => {
      const found = new Set(items.map(({ key }) => Buffer.from(key).toString()));
      for (const key of known) this.#saw(key, found.has(key), calledAt);
    });
    return succeeds(check);
  }

  /** Call it before a stopped cluster serves again. */
  restarted({ downMs, hasOneVoter, direction }: Restart): void {
    const { now } = this.#world.agenda;
    for (const window of this.#windows.values()) {
      const countsDowntime = hasOneVoter && !window.isLeased;
      // Even a right clock is slightly off in each process.
      if (countsDowntime) window.earliest -= direction > 0 ? DAY_MS : 2 * MAX_SKEW_MS;
      if (!countsDowntime || direction < 0) window.latest += downMs + MAX_UNRECORDED_MS;
      else if (window.latest > now - downMs && window.latest < now) this.#world.count('keysExpiredInDowntime');
    }
  }

  #saw(key: string, exists: boolean, calledAt: number): void {
    const world = this.#world;
    const { isLeased, earliest, latest } = this.#windows.get(key)!;
    const what = isLeased ? `the lease of ${key}` : key;
    const { now } = world.agenda;
    if (exists)
      world.check(calledAt <= latest, () => `late expiry: ${what} is served ${calledAt - latest} ms too long`);
    else world.check(now >= earliest, () => `early expiry: ${what} has ended ${earliest - now} ms too soon`);
    if (isLeased && !exists) world.count('endedLeasesRead');
  }
}

function succeeds(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => true,
    (error: unknown) => (error instanceof RaftError ? false : Promise.reject(error)),
  );
}
