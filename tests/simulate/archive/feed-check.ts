import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import type { Row, Rows } from './application.js';
import { BEGINNING, type Call, type Change, compare, differenceOf, type Loss, type Model } from './model.js';
import { type Position, type Selection, selects } from './model.js';

interface EventChange {
  readonly table: string;
  readonly key: string;
  readonly before?: Row | undefined;
  readonly after?: Row | undefined;
  readonly patch?: unknown;
}

/** The documented fields of an event. */
export interface FeedEvent {
  readonly cursor: string;
  readonly index: number;
  readonly time: number;
  readonly cause: string;
  readonly more?: boolean | undefined;
  readonly call?: readonly unknown[] | undefined;
  readonly version?: number | undefined;
  readonly changes: readonly EventChange[];
  readonly partial?: readonly EventChange[] | undefined;
}

/** What the feed may lack, in addition to the model's losses. */
export interface Excuses {
  readonly losses?: readonly Loss[];
  readonly startsBy?: Position;
}

const idOf = ({ table, key }: EventChange): string => `${table}/${key}`;

export const describe = (value: unknown): string =>
  inspect(value, { depth: 6, maxArrayLength: 5, maxStringLength: 80, breakLength: Infinity, compact: true });

/** Follows a feed from its start, and throws at the first event that the model does not justify. */
export class FeedCheck {
  readonly #model: Model;
  readonly #selection: Selection;
  /** The rows that a consumer would have stored. */
  readonly #rows: Rows = new Map();
  /** Where the feed is. An event does not name its history, so there can be several candidates. */
  #positions: readonly Position[] = [];
  /** The version of the last difference. */
  #version = 0;
  /** The previous event, if it has `more`. */
  #unfinished: FeedEvent | undefined;
  #previous: FeedEvent | undefined;
  #lastEarlyCall: Position | undefined;
  #firstEarlyTime: number | undefined;

  constructor(model: Model, selection: Selection) {
    this.#model = model;
    this.#selection = selection;
  }

  /** The earliest position that the feed can be at. */
  get position(): Position {
    return this.#positions[0] ?? BEGINNING;
  }

  add(event: FeedEvent, excuses: Excuses = {}): void {
    try {
      if (event.cause !== 'call') this.#addDifference(event, excuses);
      else if (event.partial === undefined) this.#addCall(event);
      else this.#addEarlyCall(event, event.partial);
    } catch (error) {
      const { changes: _changes, ...previous } = this.#previous ?? {};
      const context = `in the feed of ${describe(this.#selection)}, at ${describe(event)}, after ${describe(previous)}`;
      throw new Error(`${(error as Error).message}\n${context}`, { cause: error });
    }
    this.#previous = event;
  }

  /** Throws unless the feed has reached the last call. */
  checkComplete(): void {
    assert(this.#positions.length > 0 && this.#unfinished === undefined, 'the feed ends in a difference');
    const next = this.#model.nextCall(this.#positions.at(-1)!, this.#selection);
    assert(next === undefined, `the feed ends before the call at index ${next?.index}`);
  }

  #store(changes: readonly EventChange[]): void {
    assert.equal(new Set(changes.map(idOf)).size, changes.length, 'a row occurs twice');
    for (const change of changes) {
      const id = idOf(change);
      assert(selects(this.#selection, id), `${id} is not selected`);
      assert.deepEqual(change.before, this.#rows.get(id), `"before" of ${id} is not its previous "after"`);
      if (change.after === undefined) this.#rows.delete(id);
      else this.#rows.set(id, change.after);
    }
  }

  #checkCall(event: FeedEvent, changes: readonly EventChange[], call: Call): void {
    const whole = ['run', call.operation];
    assert.deepEqual(event.call, Buffer.byteLength(JSON.stringify(whole)) > 256 ? ['run'] : whole, 'wrong call');
    const ids = [...call.changes.keys()].filter((id) => selects(this.#selection, id));
    assert.deepEqual(changes.map(idOf).toSorted(), ids.toSorted(), 'the call has changed other rows');
  }

  #addCall(event: FeedEvent): void {
    assert(this.#unfinished === undefined, 'a call interrupts a difference');
    const expected = this.#positions.flatMap((position) => {
      const next = this.#model.nextCall(position, this.#selection);
      return next?.history === position.history ? [next] : [];
    });
    const call = expected.find(({ index, time }) => index === event.index && time === event.time);
    assert(call !== undefined, `expected the call ${describe(expected.map(({ index, time }) => ({ index, time })))}`);
    this.#checkCall(event, event.changes, call);
    assert.equal(event.version, call.version === this.#version ? call.version : undefined, 'wrong version');
    this.#store(event.changes);
    for (const change of event.changes) assert.deepEqual(change.after, call.changes.get(idOf(change))!.after);
    this.#positions = [call];
  }

  #addEarlyCall(event: FeedEvent, partial: readonly EventChange[]): void {
    assert(this.#positions.length === 0 && this.#unfinished === undefined, 'an early call follows "initial"');
    const { calls, expired, loggedAfter } = this.#model;
    const last = this.#lastEarlyCall;
    // Only expiry can make the archive begin in a later history.
    const candidates = calls.filter(
      ({ history, index }) => index === event.index && (history === 0 || expired !== undefined),
    );
    const call =
      last === undefined
        ? candidates.toSorted((a, b) => Math.abs(a.time - event.time) - Math.abs(b.time - event.time))[0]
        : this.#model.nextCall(last, this.#selection);
    assert(call?.index === event.index, `expected the early call at index ${call?.index}`);
    if (last === undefined) this.checkEarlyCallsFrom(call);
    this.#checkCall(event, partial, call);
    // The log has one time for all calls of a millisecond, which compaction or expiry may have deleted.
    this.#firstEarlyTime ??= call.time;
    if (call.time !== this.#firstEarlyTime || (loggedAfter === 0 && expired === undefined))
      assert.equal(event.time, call.time, 'wrong time');
    assert.deepEqual(event.changes, []);
    for (const change of partial) {
      const { before, after }: Change = call.changes.get(idOf(change))!;
      if (change.before !== undefined) assert.deepEqual(change.before, before);
      if (change.patch === undefined) assert.deepEqual(change.after, after);
      else assert(before && after && !change.after, 'only an update of an unknown row has a patch');
    }
    this.#lastEarlyCall = call;
  }

  /** Throws if the log still had a call before `first` when the archiver started. */
  checkEarlyCallsFrom(first: Position): void {
    if (this.#model.expired !== undefined) return;
    const call = this.#model.nextCall({ history: 0, index: this.#model.loggedAfter }, this.#selection);
    assert(call === undefined || compare(call, first) >= 0, `the early call at index ${call?.index} is missing`);
  }

  #addDifference(event: FeedEvent, excuses: Excuses): void {
    const { cause, changes, index, more, time, version } = event;
    const first = this.#unfinished ?? event;
    assert.deepEqual([cause, index, time, version], [first.cause, first.index, first.time, first.version]);
    assert.equal(cause === 'initial', this.#positions.length === 0, 'the feed must have "initial" once, at its start');
    assert(changes.length <= (cause === 'checkpoint' ? 0 : 1000), 'too many changes');
    for (const change of changes) assert.notDeepEqual(change.before, change.after, 'a difference has an equal row');
    this.#store(changes);
    this.#unfinished = more === true ? event : undefined;
    if (more === true) return;

    const justified = this.#model.positionsWith(index).filter((position) => this.#justifies(event, position, excuses));
    assert(
      justified.length > 0,
      `nothing justifies this ${cause}; the losses are ${describe(this.#model.losses.toReversed())}`,
    );
    const differences = justified.map((position) => {
      const state = this.#model.statesAt(position).find((each) => each.version === version);
      return state === undefined ? 'another version' : differenceOf(this.#rows, state.rows, this.#selection);
    });
    this.#positions = justified.filter((_, at) => differences[at] === undefined);
    assert(this.#positions.length > 0, `wrong rows after this ${cause}: ${describe(differences)}`);
    this.#version = version!;
  }

  #justifies({ cause, version }: FeedEvent, to: Position, excuses: Excuses): boolean {
    const model = this.#model;
    const skipsCall = (from: Position, through: Position): boolean => {
      const next = model.nextCall(from, this.#selection);
      return next !== undefined && compare(next, through) <= 0;
    };
    if (cause === 'initial') {
      const early = this.#lastEarlyCall;
      const missesEarlyCall = early !== undefined && excuses.losses === undefined && skipsCall(early, to);
      return compare(to, excuses.startsBy ?? model.startsBy) <= 0 && !missesEarlyCall;
    }
    return this.#positions.some((from) => {
      if (compare(from, to) > 0) return false;
      if (cause === 'gap')
        return [...model.losses, ...(excuses.losses ?? [])].some(
          (loss) => compare(loss.from, to) < 0 && compare(to, loss.to) <= 0 && !skipsCall(from, loss.from),
        );
      const expected = version === this.#version ? 'checkpoint' : 'migration';
      return cause === expected && from.history === to.history && !skipsCall(from, to);
    });
  }
}
