import type { LogIndex } from '@raft/core';
import { applyChange, isPatch, keyOf, LogTime, parseRowEntry, type RowWrite, tableOf } from '@raft/core/internal';
import { VALUES } from '../files/backup-file.js';
import type { Backup, Position } from '../files/format.js';
import { ByteMap } from './byte-map.js';
import { type AnyPartialChange, changeOf } from './events.js';
import { earlyGapError, type Period } from './period.js';
import type { Encoding, Selection } from './selection.js';
import { readSteps, type Step } from './steps.js';

export interface EarlyCall extends Position {
  readonly call: readonly unknown[];
  readonly partial: readonly AnyPartialChange[];
}

export interface EarlyStart {
  /** The first backup ahead. The log does not tell which version its first entries have, so the reader assumes this one's codec. */
  readonly backup: Backup;
  /** From `firstTime`. */
  readonly time: number;
  /** The consumer has had the calls up to this index. */
  readonly after: LogIndex;
}

/** Compaction may have separated the oldest calls from their time entry. The next time is then the closest that is known. */
export async function firstTime(directory: string, backup: Backup): Promise<number> {
  for await (const steps of readSteps(directory, undefined, {}))
    for (const step of steps) {
      if (step.index > backup.index) return backup.time;
      if (step.kind === 'time') return step.time;
    }
  return backup.time;
}

/**
 * The entries of `defineStateMachine` and `defineObjects` hold patches of an encoded value, which have none of the shapes in
 * `row-changes.ts`. The id does not tell them apart, because an object's key may look like `table/key`.
 */
function isRowChange(change: unknown): boolean {
  if (!Array.isArray(change)) return typeof change === 'object' && change !== null;
  if (change.length < 2) return change.every((row) => typeof row === 'object');
  return change.length % 3 === 0 && typeof change[1] === 'number';
}

/** Reads the calls before the oldest backup. A row is known only once one of these calls has logged it whole. */
export class EarlyCalls {
  readonly #selection: Selection;
  readonly #period: Period;
  readonly #after: LogIndex;
  readonly #time = new LogTime();
  #known = new ByteMap();
  #encoding: Encoding | undefined;
  /** Where the calls have a gap within the period. */
  #gap: Position | undefined;

  constructor(selection: Selection, period: Period, { after, backup, time }: EarlyStart) {
    this.#selection = selection;
    this.#period = period;
    this.#after = after;
    this.#time.restore(time);
    this.#switchTo(backup);
  }

  /** Returns the step's call, if it has changed a selected row. */
  pass(step: Step, history: number): EarlyCall | undefined {
    if (step.kind === 'command') return this.#apply(step.index, step.data);
    if (step.kind === 'switch') this.#switchTo(step);
    else if (step.kind === 'time') {
      this.#time.record(step.index, step.time);
      this.#time.endBatch(step.index);
      if (this.#period.isBefore(step, history)) this.#gap = undefined;
    }
    return undefined;
  }

  /** The archive lacks the entries after `index`. */
  lose(index: LogIndex, history: number): void {
    const position = { index, time: this.#time.now };
    if (!this.#period.isComplete(position, history)) this.#gap ??= position;
    this.#known = new ByteMap();
  }

  checkComplete(): void {
    if (this.#gap !== undefined) throw earlyGapError(this.#gap);
  }

  #switchTo({ encoding, version }: { readonly version: number; readonly encoding: string | undefined }): void {
    this.#known = new ByteMap();
    const hasRows = encoding !== undefined && encoding !== VALUES;
    this.#encoding = hasRows ? this.#selection.encodingOf(version, encoding) : undefined;
  }

  /** Skips an entry of a version that logged commands, had no tables, or had another codec. */
  #apply(index: LogIndex, data: Uint8Array): EarlyCall | undefined {
    const encoding = this.#encoding;
    let entry;
    try {
      entry = parseRowEntry(encoding?.format.decode(data));
    } catch {
      return undefined;
    }
    if (entry === undefined || !entry.writes.every(({ change }) => isRowChange(change))) return undefined;
    const partial = entry.writes
      .filter(({ id }) => this.#selection.selects(id))
      .map((write) => this.#write(write, encoding!));
    if (partial.length === 0 || index <= this.#after) return undefined;
    return { index, time: this.#time.now, call: entry.call, partial };
  }

  #write({ change, id }: RowWrite, { format }: Encoding): AnyPartialChange {
    const bytes = this.#known.get(id);
    const before = bytes && (format.decode(bytes) as object);
    if (before === undefined && isPatch(change)) return { table: tableOf(id), key: keyOf(id), patch: change };
    const after = applyChange(before, change) as object | undefined;
    this.#known.set(id, after && format.encode(after, 'row'));
    return changeOf(id, before, after);
  }
}
