import assert from 'node:assert/strict';
import type { Rng } from '../../../testkit/src/simulator/shared/rng.js';
import type { Method } from './client.js';
import { compareKeys, noEnd, Requests } from './requests.js';
import type { Message, Value } from './schema.js';
import { revisionOf } from './side.js';
import type { Side } from './side.js';

interface OpenWatch {
  readonly id: Value | undefined;
  readonly request: Message;
  readonly from: number;
  /** Whether it starts in the past. */
  readonly replays: boolean;
  /** The number of its events that have been compared. */
  compared: number;
}

/** Long enough that no lease expires during a run. */
const leaseSeconds = 7200;
const everything = { key: noEnd, range_end: noEnd };

/** Sends each request to both clusters, and throws at the first difference. */
export class Comparison {
  /** How often each method succeeded, each error occurred, and an event was compared. */
  readonly counts = new Map<string, number>();
  readonly #sides: readonly [etcd: Side, ours: Side];
  readonly #rng: Rng;
  readonly #state = { revision: 1, compacted: 0, leases: [] as number[] };
  readonly #requests: Requests;
  /** The first watch covers all keys and stays open. Its events tell how many each other watch must wait for. */
  readonly #watches: OpenWatch[] = [];
  /** The revisions at which a lease's keys were deleted. */
  readonly #revocations = new Set<number>();
  /** The key and revision of each put. */
  readonly #puts = new Set<string>();

  constructor(etcd: Side, ours: Side, rng: Rng) {
    this.#sides = [etcd, ours];
    this.#rng = rng;
    this.#requests = new Requests(rng, this.#state);
  }

  async start(): Promise<void> {
    await this.call('Range', everything);
    await this.#createWatch({ ...everything, prev_kv: true });
  }

  async step(): Promise<void> {
    const [rng, requests] = [this.#rng, this.#requests];
    const steps: [weight: number, run: () => Promise<unknown>][] = [
      [24, async () => this.call('Range', requests.range())],
      [22, async () => this.call('Put', requests.put())],
      [5, async () => this.call('DeleteRange', requests.deleteRange())],
      [36, async () => this.call('Txn', requests.txn())],
      [1, async () => this.#compact()],
      [2, async () => this.#grant()],
      [1, async () => this.#revoke()],
      [1, async () => this.call('LeaseKeepAlive', { ID: requests.lease() })],
      [2, async () => this.call('LeaseTimeToLive', { ID: requests.lease(), keys: rng.chance(0.7) })],
      [1, async () => this.call('LeaseLeases', {})],
      [5, async () => this.#replaceWatch()],
    ];
    let left = rng.whole(1, 100);
    await steps.find(([weight]) => (left -= weight) <= 0)![1]();
  }

  async finish(): Promise<void> {
    await this.call('Range', everything);
    for (const watch of this.#watches.toReversed()) await this.#closeWatch(watch);
  }

  async call(method: Method, request: Message): Promise<Message> {
    const [member, useGateway] = [this.#rng.whole(0, 2), this.#rng.chance(0.15)];
    const what = `${method} ${JSON.stringify(request)} over ${useGateway ? 'JSON' : 'gRPC'}`;
    const response = await this.#same(what, async (side) =>
      normalize(method, await side.call(method, request, member, useGateway)),
    );
    this.#state.revision = this.#sides[0].revision;
    this.#count(typeof response['message'] === 'string' ? response['message'] : method);
    return response;
  }

  /** Like {@link call}, for a request that waits for its turn. Resolves with `{ canceled: true }` if the signal aborts first. */
  async callAndWait(method: Method, request: Message, signal: AbortSignal): Promise<Message> {
    const [member, useGateway] = [this.#rng.whole(0, 2), this.#rng.chance(0.15)];
    const [expected, actual] = await Promise.all(
      this.#sides.map(async (side) => side.call(method, request, member, useGateway, signal)),
    );
    assert.deepEqual(actual, expected, `${method} ${JSON.stringify(request)} differs from etcd`);
    this.#count(expected!['canceled'] ? 'canceled waiters' : method);
    return expected!;
  }

  /** Repeats a Range until its response satisfies the condition on both clusters. */
  async poll(request: Message, isDone: (response: Message) => boolean): Promise<Message> {
    return this.#same(`Range ${JSON.stringify(request)}`, async (side) => {
      for (;;) {
        const response = await side.call('Range', request);
        if (isDone(response)) return response;
      }
    });
  }

  async #grant(): Promise<void> {
    const { ID } = await this.call('LeaseGrant', { TTL: this.#rng.chance(0.05) ? 9_000_000_001 : leaseSeconds });
    if (typeof ID === 'number') this.#state.leases.push(ID);
  }

  async #revoke(): Promise<void> {
    const { revision } = this.#state;
    await this.call('LeaseRevoke', { ID: this.#requests.lease() });
    if (this.#state.revision > revision) this.#revocations.add(this.#state.revision);
  }

  async #compact(): Promise<void> {
    // Whether a compaction cancels a watch that is still catching up depends on timing.
    for (const watch of this.#watches.filter(({ replays }) => replays)) await this.#closeWatch(watch);
    for (const watch of this.#watches) await this.#compareEvents(watch);
    const revision = Math.max(1, this.#requests.revision());
    const { header } = await this.call('Compact', { revision, physical: this.#rng.chance(0.5) });
    if (header) this.#state.compacted = revision;
  }

  async #replaceWatch(): Promise<void> {
    if (this.#watches.length > 6) await this.#closeWatch(this.#rng.pick(this.#watches.slice(1, 4)));
    await this.#createWatch(this.#requests.watch());
  }

  async #createWatch(request: Message): Promise<void> {
    const what = `Watch ${JSON.stringify(request)}`;
    const { watch_id: id, canceled } = await this.#same(what, async (side) => side.createWatch(request));
    const from = Number(request['start_revision'] ?? 0) || this.#state.revision + 1;
    this.#count('Watch');
    if (canceled) return;
    if (from >= this.#state.compacted)
      this.#watches.push({ id, request, from, replays: from <= this.#state.revision, compared: 0 });
    else await this.#same(`compacted ${what}`, async (side) => side.watched(id, () => false));
  }

  async #closeWatch(watch: OpenWatch): Promise<void> {
    await this.#compareEvents(watch);
    this.#watches.splice(this.#watches.indexOf(watch), 1);
    await this.#same(`the end of Watch ${JSON.stringify(watch.request)}`, async (side) => {
      side.cancelWatch(watch.id);
      const { events, canceled } = await side.watched(watch.id, () => false);
      return { events: events.slice(watch.compared), canceled };
    });
  }

  /** Waits until the watch is up to date on both clusters. */
  async #compareEvents(watch: OpenWatch): Promise<void> {
    const { revision } = this.#state;
    const all = await this.#sides[0].watched(
      this.#watches[0]!.id,
      ({ events }) => revision === 1 || (events.length > 0 && revisionOf(events.at(-1)!) === revision),
    );
    const expected = all.events.filter((event) => matches(watch, event)).length;
    const from = watch.compared;
    // Documented difference: if a transaction puts a key and then deletes it, `prev_kv` of the delete is that put.
    const nameOf = (event: Message): string => `${keyOf(event)} ${revisionOf(event)}`;
    for (const event of all.events.slice(this.#watches[0]!.compared)) if (!event['type']) this.#puts.add(nameOf(event));
    const exempt = (event: Message): Message =>
      event['type'] === 'DELETE' && this.#puts.has(nameOf(event)) ? { ...event, prev_kv: undefined } : event;
    await this.#same(`the events of Watch ${JSON.stringify(watch.request)}`, async (side) => {
      const { events, canceled } = await side.watched(watch.id, (watched) => watched.events.length >= expected);
      // Documented difference: the deletes of a revoked lease's keys are not in key order.
      const order = (a: Message, b: Message): number =>
        revisionOf(a) - revisionOf(b) || (this.#revocations.has(revisionOf(a)) ? compareKeys(keyOf(a), keyOf(b)) : 0);
      return { events: events.slice(from).map(exempt).toSorted(order), canceled };
    });
    this.#count('watch events', expected - from);
    watch.compared = expected;
  }

  async #same<T>(what: string, run: (side: Side) => Promise<T>): Promise<T> {
    const [expected, actual] = await Promise.all(
      this.#sides.map(async (side, index) =>
        withDeadline(run(side)).catch((error: unknown) => {
          throw new Error(`${what} failed on ${index === 0 ? 'etcd' : 'our servers'}`, { cause: error });
        }),
      ),
    );
    assert.deepEqual(actual, expected, `${what} differs from etcd at revision ${this.#state.revision}`);
    return expected!;
  }

  #count(name: string, amount = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + amount);
  }
}

async function withDeadline<T>(promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('no response within 20 s')), 20_000);
  });
  return Promise.race([promise, deadline]).finally(() => clearTimeout(timer));
}

const keyOf = (event: Message): string => (event['kv'] as { key: string }).key;

function matches({ request, from }: OpenWatch, event: Message): boolean {
  const {
    key: start = noEnd,
    range_end: end,
    filters = [],
  } = request as { key?: string; range_end?: string; filters?: string[] };
  const key = keyOf(event);
  if (revisionOf(event) < from || filters.includes(event['type'] === 'DELETE' ? 'NODELETE' : 'NOPUT')) return false;
  if (end === undefined) return key === start;
  return compareKeys(key, start) >= 0 && (end === noEnd || compareKeys(key, end) < 0);
}

/** Removes what also differs between two runs of etcd: the remaining time of a lease, and the order of two lists. */
function normalize(method: Method, response: Message): Message {
  const { TTL, keys, leases } = response as { TTL?: string; keys?: string[]; leases?: { ID: number }[] };
  if (leases) return { ...response, leases: leases.toSorted((a, b) => a.ID - b.ID) };
  if (method !== 'LeaseTimeToLive') return response;
  const isPlausible = Number(TTL) > leaseSeconds / 2 && Number(TTL) <= leaseSeconds;
  return { ...response, TTL: isPlausible ? 'plausible' : TTL, keys: keys?.toSorted() };
}
