import { InvalidArgumentError, RaftError } from '@raft/core';
import type { Catalog } from '../files/catalog.js';
import type { Position } from '../files/format.js';
import { compare, describePoint, describePosition, historyAt, type Point } from './points.js';

/** A point, and its history if that is known. */
interface Bound {
  readonly point: Point;
  readonly history: number | undefined;
  /** The index is beyond that history's end, so a history that is accepted during the read may have it. */
  readonly isAhead: boolean;
}

function compareTo(position: Position, history: number, bound: Bound): number {
  const order = history - (bound.history ?? history);
  return (bound.isAhead ? Math.min(order, 0) : order) || compare(position, bound.point);
}

function boundOf(catalog: Catalog, point: Point | undefined): Bound | undefined {
  if (point === undefined) return undefined;
  const [history, newest] = [historyAt(catalog, point), catalog.histories.at(-1)!];
  return { point, history, isAhead: history === newest.number && typeof point === 'number' && point > newest.through };
}

/** The `since` and `until` of a feed. A part that the archive lacks is an error, because it would look like a time without changes. */
export class Period {
  readonly #catalog: Catalog;
  readonly #since: Bound | undefined;
  readonly #until: Bound | undefined;
  #hasStarted = false;

  constructor(catalog: Catalog, since: Point | undefined, until: Point | undefined) {
    this.#catalog = catalog;
    this.#since = boundOf(catalog, since);
    this.#until = boundOf(catalog, until);
    const [first, last] = [this.#since?.history, this.#until?.history];
    const order = (typeof since === 'number' && (first ?? NaN) - (last ?? NaN)) || Number(since) - Number(until);
    if (typeof since === typeof until && order > 0) throw new InvalidArgumentError('since must not be after until');
  }

  get hasSince(): boolean {
    return this.#since !== undefined;
  }

  isBefore(position: Position, history: number): boolean {
    return this.#since !== undefined && compareTo(position, history, this.#since) < 0;
  }

  /** Once the feed has started, it has no holes, even if the time goes back. */
  hasStarted(position: Position, history: number): boolean {
    return (this.#hasStarted ||= !this.isBefore(position, history));
  }

  /** Whether a call at this position neither starts nor ends the feed. */
  skips(position: Position, history: number): boolean {
    return !this.#hasStarted && this.isBefore(position, history) && !this.isPast(position, history);
  }

  isPast(position: Position, history: number): boolean {
    return this.#until !== undefined && compareTo(position, history, this.#until) > 0;
  }

  /** Like {@link isPast}, for the end of a page. A follower need not wait for an entry after the last index. */
  isComplete(position: Position, history: number): boolean {
    return this.isPast(
      typeof this.#until?.point === 'number' ? { ...position, index: position.index + 1 } : position,
      history,
    );
  }

  /** Throws if the period ends before `first`, where the archive begins. */
  checkBegin(first: Position, history: number): void {
    if (this.isPast(first, history)) throw noChangesAt(this.#until!.point, `it begins at ${describePosition(first)}`);
  }

  /** Whether the period needs calls from before this position. Index 0 and the start of 1970 ask only for whatever there is. */
  needsCallsBefore(position: Position, history: number): boolean {
    const since = this.#since;
    return since !== undefined && Number(since.point) > 0 && compareTo(position, history, since) > 0;
  }

  /** Throws if the period begins before `first`, where the archive begins. */
  checkSince(first: Position, history: number): void {
    if (this.needsCallsBefore(first, history))
      throw noChangesAt(this.#since!.point, `it begins at ${describePosition(first)}; ${READ_ALL}`);
  }

  /** Throws if the archive ends before `until`, or before a time in `since`. The next index is a normal `since` for a poll. */
  checkEnd(reached: Position | undefined): void {
    const { backups, until } = this.#catalog.ranges.at(-1)!;
    // The archive may have grown during the read.
    const end = reached !== undefined && reached.index >= until.index && reached.time >= until.time ? reached : until;
    const since = this.#since?.point instanceof Date && !this.#hasStarted ? this.#since : undefined;
    for (const bound of [since, this.#until])
      if (bound !== undefined && compareTo(end, backups[0]!.history, bound) < 0)
        throw noChangesAt(
          bound.point,
          `it ends at ${describePosition(end)}; to wait for new changes, use follow or a cursor`,
        );
  }
}

const READ_ALL = 'for all calls that it has, set since to index 0 (--since index:0)';

/** For a gap before the oldest backup, which no event can report. */
export const earlyGapError = (position: Position): RaftError =>
  new RaftError(
    'RAFT_HISTORY_GONE',
    `the archive does not have all changes of this period: it has a gap after ${describePosition(position)}; start later, or end earlier`,
  );

const noChangesAt = (point: Point, reason: string): RaftError =>
  new RaftError('RAFT_HISTORY_GONE', `the archive does not have the changes at ${describePoint(point)}: ${reason}`);
