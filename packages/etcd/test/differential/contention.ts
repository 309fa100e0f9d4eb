import assert from 'node:assert/strict';
import type { Rng } from '../../../testkit/src/simulator/shared/rng.js';
import type { Method } from './client.js';
import type { Comparison } from './comparison.js';
import type { Message } from './schema.js';
import { contenderKey } from './side.js';

interface Contender {
  readonly lease: number;
  /** Its key's creation. */
  readonly rev: number;
  readonly turn: Promise<Message>;
  readonly cancel: AbortController;
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * Compares Lock and Election. Two documented differences are left out: a call by a lease that is already in the queue,
 * and the end of a waiter's lease.
 */
export class Contention {
  readonly #comparison: Comparison;
  readonly #rng: Rng;
  readonly #queues = new Map<string, Contender[]>(['L', 'M'].map((name) => [name, []]));
  readonly #leases: number[] = [];
  #revoked: number | undefined;

  constructor(comparison: Comparison, rng: Rng) {
    this.#comparison = comparison;
    this.#rng = rng;
  }

  async step(): Promise<void> {
    const rng = this.#rng;
    while (this.#leases.length < 5) this.#leases.push((await this.#call('LeaseGrant', { TTL: 7200 }))['ID'] as number);
    const [name, queue] = rng.pick([...this.#queues]);
    const [holder, ...waiters] = queue;
    const choice = rng.random();
    if (choice < 0.4) await this.#join(name, queue);
    else if (choice < 0.5) await this.#call(holder && rng.chance(0.5) ? 'Observe' : 'Leader', { name: base64(name) });
    else if (choice < 0.52) await this.#call(rng.pick(['Unlock', 'Proclaim', 'Resign'] as const), {});
    else if (holder === undefined) await this.#call('Unlock', { key: contenderKey(name, this.#leases[0]!) });
    else if (choice < 0.6 && waiters.length > 0) await this.#cancel(name, queue, rng.pick(waiters));
    else if (choice < 0.72)
      await this.#call('Proclaim', { leader: this.#leader(name, holder, 0.2), value: this.#value() });
    else if (choice < 0.75) await this.#call('Resign', { leader: this.#leader(name, holder, 1) });
    else await this.#release(name, holder);
  }

  async finish(): Promise<void> {
    for (const [name, queue] of this.#queues) while (queue[0]) await this.#release(name, queue[0]);
  }

  async #join(name: string, queue: Contender[]): Promise<void> {
    const rng = this.#rng;
    const method = rng.pick(['Lock', 'Campaign'] as const);
    const request = { name: base64(name), value: method === 'Campaign' ? this.#value() : undefined };
    const free = this.#leases.filter((lease) => !queue.some((one) => one.lease === lease));
    if (free.length === 0 || rng.chance(0.05))
      return void (await this.#call(method, { ...request, lease: this.#revoked ?? -1 }));
    const [lease, cancel] = [rng.pick(free), new AbortController()];
    const turn = this.#comparison.callAndWait(method, { ...request, lease }, cancel.signal);
    // A failure is reported when the contender's turn is awaited.
    turn.catch(() => {});
    if (queue.length === 0) await turn;
    const keys = await this.#expectLength(name, queue.length + 1);
    queue.push({ lease, rev: keys.at(-1)!['create_revision'] as number, turn, cancel });
  }

  async #cancel(name: string, queue: Contender[], waiter: Contender): Promise<void> {
    waiter.cancel.abort();
    assert.deepEqual(await waiter.turn, { canceled: true }, 'a waiter got the lock before its turn');
    queue.splice(queue.indexOf(waiter), 1);
    await this.#expectLength(name, queue.length);
  }

  async #release(name: string, holder: Contender): Promise<void> {
    const { lease } = holder;
    const queues = [...this.#queues.values()];
    const isWaiting = queues.some((queue) => queue.slice(1).some((one) => one.lease === lease));
    const way = this.#rng.pick(isWaiting ? ['Unlock', 'Resign'] : ['Unlock', 'Resign', 'LeaseRevoke']);
    if (way === 'Unlock') await this.#call(way, { key: contenderKey(name, lease) });
    else if (way === 'Resign') await this.#call(way, { leader: this.#leader(name, holder, 0) });
    else {
      await this.#call('LeaseRevoke', { ID: (this.#revoked = lease) });
      this.#leases.splice(this.#leases.indexOf(lease), 1);
    }
    for (const queue of queues) {
      if (way === 'LeaseRevoke' ? queue[0]?.lease !== lease : queue[0] !== holder) continue;
      queue.shift();
      if (queue[0]) assert.ok((await queue[0].turn)['header'], 'the next waiter did not get the lock');
    }
  }

  /** Waits until the queue has this length on both clusters, and compares its keys. */
  async #expectLength(name: string, length: number): Promise<Message[]> {
    const range = { key: base64(`${name}/`), range_end: base64(`${name}0`), sort_target: 'CREATE' };
    const { kvs = [] } = await this.#comparison.poll(range, ({ count = 0 }) => Number(count) === length);
    return kvs as Message[];
  }

  #leader(name: string, { lease, rev }: Contender, staleProbability: number): Message {
    const isStale = this.#rng.chance(staleProbability);
    return { name: base64(name), key: contenderKey(name, lease), lease, rev: isStale ? rev - 1 : rev };
  }

  #value(): string {
    return base64(this.#rng.pick(['', 'a', 'b']));
  }

  async #call(method: Method, request: Message): Promise<Message> {
    return this.#comparison.call(method, request);
  }
}
