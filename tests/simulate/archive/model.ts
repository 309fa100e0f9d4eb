// What the cluster has committed, and what the archive may lack. It knows nothing of log entries, patches or backups.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { applyOperation, migrateRows, type Releases, type Row, type Rows, type Run } from './application.js';

/** A reverted disk, a restore or an empty restart begins the next history, which can use the same indexes again. */
export interface Position {
  readonly history: number;
  readonly index: number;
}

export const BEGINNING: Position = { history: 0, index: 0 };
export const END: Position = { history: Infinity, index: 0 };
export const compare = (a: Position, b: Position): number => a.history - b.history || a.index - b.index;

export interface Change {
  readonly before: Row | undefined;
  readonly after: Row | undefined;
}

export interface Call extends Run, Position {
  /** By `table/key`. */
  readonly changes: ReadonlyMap<string, Change>;
}

export interface History {
  /** Starts with the calls that it has inherited from earlier histories. */
  readonly calls: Call[];
  readonly firstIndex: number;
  lastIndex: number;
  version: number;
}

export interface State {
  readonly rows: Rows;
  readonly version: number;
}

export interface Selection {
  readonly tables?: readonly string[];
  readonly key?: string;
}

/** The archive may lack the calls after `from`, up to `to`. */
export interface Loss {
  readonly from: Position;
  to: Position;
}

export function selects({ tables, key }: Selection, id: string): boolean {
  const slash = id.indexOf('/');
  return (tables?.includes(id.slice(0, slash)) ?? true) && (key === undefined || key === id.slice(slash + 1));
}

/** Describes the first row in which `actual` differs from the selected rows of `expected`. */
export function differenceOf(actual: Rows, expected: Rows, selection: Selection): object | undefined {
  for (const [id, row] of expected)
    if (selects(selection, id) && !isDeepStrictEqual(actual.get(id), row))
      return { id, actual: actual.get(id), expected: row };
  for (const [id, row] of actual) if (!expected.has(id) || !selects(selection, id)) return { id, actual: row };
  return undefined;
}

export class Model {
  readonly releases: Releases;
  /** The commands add their runs. The run with id N is at position N - 1. */
  readonly runs: Run[] = [];
  /** The log index of each run that a leader has appended. */
  readonly indexes: Map<number, number> = new Map();
  readonly histories: History[] = [{ calls: [], firstIndex: 0, lastIndex: 0, version: 1 }];
  /** The calls of all histories, in the order in which they happened. */
  readonly calls: Call[] = [];
  readonly losses: Loss[] = [];
  /** The archive must start at or before this position. The first backup and expiry move it. */
  startsBy: Position = END;
  /** The retention that the archive must have stored. */
  keepMs: number = 7 * 86_400_000;
  /** Cursors up to this position may have expired. */
  expired: Position | undefined;
  /** Every member still had the calls after this index when the archiver first started. */
  loggedAfter: number = 0;
  /** The times over which the clock has gone back by more than 5 s. */
  readonly repeatedTimes: { readonly from: number; readonly to: number }[] = [];
  /** The cluster was at `position` from `time` until the time of the next item. */
  readonly #timeline: { readonly time: number; readonly position: Position }[] = [];
  #state: State = { rows: new Map(), version: 1 };

  constructor(releases: Releases) {
    this.releases = releases;
  }

  get history(): History {
    return this.histories.at(-1)!;
  }

  /** The position of the last call. */
  get position(): Position {
    const index = Math.max(this.history.calls.at(-1)?.index ?? 0, this.history.firstIndex);
    return { history: this.histories.length - 1, index };
  }

  /** Adds the runs that have led to `head`, which is the last run that the cluster has committed. */
  commitThrough(head: number): void {
    const runs: Run[] = [];
    for (let id = head; id !== (this.history.calls.at(-1)?.id ?? 0); id = runs.at(-1)!.parent) {
      assert.notEqual(id, 0, 'the cluster has lost a committed call');
      runs.push(this.runs[id - 1]!);
    }
    for (const run of runs.toReversed()) {
      const index = this.indexes.get(run.id)!;
      assert(index > this.position.index, `run ${run.id} has the index ${index}`);
      const call = { ...run, history: this.position.history, index, changes: this.#execute(run) };
      this.history.calls.push(call);
      this.calls.push(call);
      this.#timeline.push({ time: call.time, position: call });
    }
  }

  #execute(run: Run): Map<string, Change> {
    const { rows } = (this.#state = this.#upgrade(this.#state, run.version));
    const changes = new Map<string, Change>();
    const write = (id: string, after: Row | undefined): void => {
      const { before } = changes.get(id) ?? { before: rows.get(id) };
      if (before !== undefined || after !== undefined) changes.set(id, { before, after });
      if (after === undefined) rows.delete(id);
      else rows.set(id, after);
    };
    const keys = (table: string): string[] =>
      [...rows.keys()].filter((id) => id.startsWith(`${table}/`)).map((id) => id.slice(table.length + 1));
    applyOperation(
      {
        get: (table, key) => structuredClone(rows.get(`${table}/${key}`)),
        set: (table, key, row) => write(`${table}/${key}`, row),
        delete: (table, key) => write(`${table}/${key}`, undefined),
        keys,
      },
      this.releases,
      run,
    );
    return changes;
  }

  #upgrade({ rows, version }: State, target: number): State {
    while (version < target) migrateRows(rows, this.releases, ++version);
    return { rows, version };
  }

  /** Begins a history with the calls of an earlier one, up to `origin`. */
  fork(origin: Position, firstIndex: number, version: number): void {
    const calls = this.histories[origin.history]!.calls.filter(({ index }) => index <= origin.index);
    this.histories.push({ calls, firstIndex, lastIndex: firstIndex, version });
    this.#state = this.statesAt(this.position)[0]!;
  }

  /** Records the cluster's time where the calls do not show it: around a step of the clock, or the end of a history. */
  markTime(time: number): void {
    this.#timeline.push({ time, position: this.position });
  }

  /** The positions at which the cluster's clock showed `time`. */
  positionsAt(time: number): Position[] {
    return this.#timeline
      .filter((item, at) => item.time <= time && time < (this.#timeline[at + 1]?.time ?? Infinity))
      .map(({ position }) => position);
  }

  /** The positions that have `index`. */
  positionsWith(index: number): Position[] {
    return this.histories.flatMap(({ firstIndex, lastIndex }, history) =>
      firstIndex <= index && (index <= lastIndex || history === this.position.history) ? [{ history, index }] : [],
    );
  }

  /** The model knows only between which two calls a version switch is, so this has a state for each possible version. */
  statesAt({ history, index }: Position): State[] {
    const { calls, version } = this.histories[history]!;
    let state: State = { rows: new Map(), version: 1 };
    for (const call of calls) {
      if (call.index > index) break;
      state = this.#upgrade(state, call.version);
      for (const [id, { after }] of call.changes)
        if (after === undefined) state.rows.delete(id);
        else state.rows.set(id, after);
    }
    const states = [state];
    while (state.version < (calls.find((call) => call.index > index)?.version ?? version))
      states.push((state = this.#upgrade({ ...state, rows: new Map(state.rows) }, state.version + 1)));
    return states;
  }

  /** The first call after `position` that changes a selected row. */
  nextCall(position: Position, selection: Selection): Call | undefined {
    return this.calls.find(
      (call) => compare(call, position) > 0 && [...call.changes.keys()].some((id) => selects(selection, id)),
    );
  }
}
