import type { Rng } from '../../../testkit/src/simulator/shared/rng.js';
import type { Message, Value } from './schema.js';

/** What the generator knows of the store. */
export interface KnownState {
  readonly revision: number;
  /** The revision of the last compaction, or 0. */
  readonly compacted: number;
  readonly leases: readonly number[];
}

export const unknownLease = 987_654_321;

const base64 = (text: string): string => Buffer.from(text, 'latin1').toString('base64');

/**
 * Few keys make requests collide. With more than 12, the order of ties in a sorted range would also be arbitrary in
 * etcd, because Go's sort is stable only for short slices.
 */
const keys = ['\0', 'a', 'a\0', 'a/1', 'a/2', 'a\xFF', 'b', 'b/1', 'c', '\xC3\xA9', '\xFF', '\xFF\xFF'].map(base64);
const bounds = [...keys, ...['a/', 'a0', 'b0', 'z', '\xFF\xFF\xFF'].map(base64)];
const values = ['', '1', '2', '10', '\0', '\xFF\xFE', 'v'.repeat(130)].map(base64);
export const noEnd = base64('\0');

/** Generates requests, of which a few percent are invalid. Fields that are not set are undefined. */
export class Requests {
  readonly #rng: Rng;
  readonly #state: KnownState;

  constructor(rng: Rng, state: KnownState) {
    this.#rng = rng;
    this.#state = state;
  }

  range(revision: number = this.revision()): Message {
    const rng = this.#rng;
    const filter = (): Value | undefined => this.#maybe(0.08, this.revision());
    const isSorted = rng.chance(0.4);
    return {
      ...this.#span(0.75),
      limit: this.#maybe(0.35, rng.whole(-1, 5)),
      revision: this.#maybe(0.35, revision),
      sort_order: isSorted ? rng.pick(['NONE', 'ASCEND', 'DESCEND']) : undefined,
      sort_target: isSorted ? rng.pick(['KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE']) : undefined,
      serializable: this.#maybe(0.1, true),
      keys_only: this.#maybe(0.15, true),
      count_only: this.#maybe(0.1, true),
      min_mod_revision: filter(),
      max_mod_revision: filter(),
      min_create_revision: filter(),
      max_create_revision: filter(),
    };
  }

  put(mayIgnore = true): Message {
    const [ignoreValue, ignoreLease] = [0, 1].map(() => this.#maybe(mayIgnore ? 0.08 : 0, true));
    return {
      key: this.#maybe(0.995, this.#rng.pick(keys)),
      value: this.#maybe(ignoreValue ? 0.1 : 1, this.#rng.pick(values)),
      lease: this.#maybe(ignoreLease ? 0.1 : 0.25, this.lease()),
      prev_kv: this.#maybe(0.4, true),
      ignore_value: ignoreValue,
      ignore_lease: ignoreLease,
    };
  }

  deleteRange(): Message {
    return { ...this.#span(0.3), prev_kv: this.#maybe(0.5, true) };
  }

  txn(): Message {
    const rng = this.#rng;
    if (rng.chance(0.01)) {
      // Around the limit of 128 operations, which a nested transaction shares with its parents.
      const reads = (): Message[] => this.#list(62, 66, () => ({ request_range: { key: rng.pick(keys) } }));
      return { success: [...reads(), ...(rng.chance(0.5) ? reads() : [{ request_txn: { failure: reads() } }])] };
    }
    return this.#txn(rng.pick(['reads', 'puts', 'all', 'all', 'all'] as const), 3);
  }

  watch(): Message {
    const { revision, compacted } = this.#state;
    const start = Math.min(Math.max(0, this.revision()), revision + 1);
    return {
      ...this.#span(0.7),
      // etcd 3.4 loses the deletes and previous values of the compacted revision itself.
      start_revision: this.#maybe(0.6, start === compacted ? start + 1 : start),
      filters: this.#rng.some(['NOPUT', 'NODELETE'], 0.15),
      prev_kv: this.#maybe(0.5, true),
    };
  }

  /** Mostly a recent revision, and otherwise one at a boundary. */
  revision(): number {
    const rng = this.#rng;
    const { revision, compacted } = this.#state;
    if (rng.chance(0.75)) return Math.max(1, revision + 1 - Math.floor(rng.spread(1, 64)));
    return rng.pick([-1, 0, 1, compacted - 1, compacted, compacted + 1, revision, revision + 1]);
  }

  /** Mostly a recent lease, which may have been revoked. */
  lease(): number {
    const recent = this.#state.leases.slice(-4);
    return recent.length === 0 || this.#rng.chance(0.03) ? unknownLease : this.#rng.pick(recent);
  }

  #txn(kind: 'reads' | 'puts' | 'all', depth: number): Message {
    const writes = kind !== 'reads';
    const operation = (): Message => {
      const choice = this.#rng.random();
      if (choice < 0.2 && depth > 0) return { request_txn: this.#txn(kind, depth - 1) };
      if (choice > 0.997) return {};
      // Documented differences: a transaction that writes cannot read a past revision, and none rejects a negative one.
      if (choice < 0.5 || !writes) return { request_range: this.range(writes ? 0 : Math.max(0, this.revision())) };
      // etcd 3.4 panics if a put keeps the value or lease of a key that the transaction has deleted.
      if (kind === 'puts') return { request_put: this.put() };
      return choice < 0.83 ? { request_put: this.put(false) } : { request_delete_range: this.deleteRange() };
    };
    return {
      compare: this.#list(0, 2, () => this.#comparison()),
      success: this.#list(0, 3, operation),
      failure: this.#list(0, 3, operation),
    };
  }

  #comparison(): Message {
    const rng = this.#rng;
    const revision = rng.chance(0.3) ? 0 : this.revision();
    const operands = {
      VERSION: { version: rng.whole(-1, 4) },
      CREATE: { create_revision: revision },
      MOD: { mod_revision: revision },
      VALUE: { value: rng.pick(values) },
      LEASE: { lease: rng.chance(0.4) ? 0 : this.lease() },
    };
    const [target, operand] = rng.pick(Object.entries(operands));
    // Each server chooses its own lease ids, so their order is not comparable.
    const results = target === 'LEASE' ? ['EQUAL', 'NOT_EQUAL'] : ['EQUAL', 'NOT_EQUAL', 'LESS', 'GREATER'];
    const mismatched = rng.pick([{}, operands.VERSION, operands.VALUE]);
    return { ...this.#span(0.2), target, result: rng.pick(results), ...(rng.chance(0.05) ? mismatched : operand) };
  }

  #span(rangeProbability: number): Message {
    const rng = this.#rng;
    if (!rng.chance(rangeProbability)) return { key: this.#maybe(0.995, rng.pick(keys)) };
    const ends = [rng.pick(bounds), rng.pick(bounds)];
    if (rng.chance(0.9)) ends.sort(compareKeys);
    return { key: this.#maybe(0.995, ends[0]!), range_end: rng.chance(0.3) ? noEnd : ends[1] };
  }

  #list(min: number, max: number, item: () => Message): Message[] {
    return Array.from({ length: this.#rng.whole(min, max) }, item);
  }

  #maybe(probability: number, value: Value): Value | undefined {
    return this.#rng.chance(probability) ? value : undefined;
  }
}

export function compareKeys(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a, 'base64'), Buffer.from(b, 'base64'));
}
