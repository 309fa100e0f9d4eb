import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Draw } from './draw.js';
import { describe, FeedCheck, type FeedEvent } from './feed-check.js';
import { BEGINNING, compare, type Model, type Position, type Selection } from './model.js';
import { codeOf, type Reader } from './reader.js';

/** An event, or the error that made the consumer start again. `expired` is the model's value at that moment. */
type Receipt = { readonly expired: Position | undefined } & (
  | { readonly event: FeedEvent; readonly error?: never }
  | { readonly event?: never; readonly error: unknown }
);

/** Follows the archive during the faults. It crashes often, loses its latest events, and resumes from the cursor before them. */
export class Consumer {
  readonly #reader: Reader;
  readonly #model: Model;
  readonly #selection: Selection;
  readonly #draw: Draw;
  readonly #count: (name: string) => void;
  readonly #receipts: Receipt[] = [];
  #stop = new AbortController();
  #running: Promise<void> | undefined;
  /** An error that no fault justifies. */
  failure: unknown;

  constructor(reader: Reader, model: Model, selection: Selection, draw: Draw, count: (name: string) => void) {
    this.#reader = reader;
    this.#model = model;
    this.#selection = selection;
    this.#draw = draw;
    this.#count = count;
  }

  start(): void {
    if (this.#running !== undefined) return;
    this.#stop = new AbortController();
    this.#running = this.#follow(this.#stop.signal).catch((error: unknown) => void (this.failure = error));
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    this.#running = undefined;
  }

  hasReceived(call: { readonly index: number; readonly time: number }): boolean {
    return this.#receipts.some(({ event }) => event?.index === call.index && event.time === call.time);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const last = this.#receipts.at(-1)?.event;
      if (last !== undefined) this.#count(last.more ? 'resumed in a difference' : 'resumed');
      try {
        await this.#readUntilCrash(last?.cursor, signal);
      } catch (error) {
        if (codeOf(error) !== 'RAFT_HISTORY_GONE') throw error;
        this.#count('expired cursor');
        this.#receipts.push({ error, expired: this.#model.expired });
      }
    }
  }

  async #readUntilCrash(after: string | undefined, signal: AbortSignal): Promise<void> {
    const stored = this.#receipts.length;
    for await (const event of this.#reader.changes({ ...this.#selection, after, follow: true, signal })) {
      this.#receipts.push({ event: structuredClone(event), expired: this.#model.expired });
      // A consumer owns the rows that it gets.
      for (const change of event.changes) Object.assign(change.after ?? {}, { run: 'changed by the consumer' });
      if (this.#draw.chance(event.cause === 'call' ? 0.01 : 0.2)) await sleep(this.#draw.integer(0, 100));
      if (!this.#draw.chance(event.more ? 0.6 : event.cause === 'call' ? 0.015 : 0.2)) continue;
      this.#receipts.length = Math.max(stored, this.#receipts.length - this.#draw.pick([0, 0, 1, 3]));
      return;
    }
    assert(signal.aborted, 'the feed has ended despite "follow"');
  }

  /** Checks all that this consumer has stored. The model must know the calls. */
  check(): FeedCheck {
    let feed = new FeedCheck(this.#model, this.#selection);
    for (const { event, error, expired } of this.#receipts) {
      const hasExpired = expired !== undefined && compare(feed.position, expired) <= 0;
      if (event !== undefined) feed.add(event, hasExpired ? { losses: [{ from: BEGINNING, to: expired }] } : {});
      else {
        assert(hasExpired, `the cursor at ${describe(feed.position.index)} has not expired, but: ${describe(error)}`);
        feed = new FeedCheck(this.#model, this.#selection);
      }
    }
    return feed;
  }
}
