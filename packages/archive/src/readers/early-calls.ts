import { applyChange, isPatch, keyOf, LogTime, tableOf } from '@raft/core/internal';
import { VALUES } from '../files/backup-file.js';
import type { Backup } from '../files/format.js';
import { type Encoding, toRowEntry } from './row-entry.js';
import { type AnyChange, changeOf } from './rows.js';
import type { Selection } from './selection.js';
import { readSteps } from './steps.js';

export type AnyPartialChange = AnyChange & { readonly patch?: unknown };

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
  readonly time: LogTime = new LogTime();
  readonly #selection: Selection;
  readonly #known = new Map<string, Uint8Array>();
  #encoding: Encoding | undefined;

  /** The log does not tell which version its first entries have, so this assumes the codec of the `backup` that follows them. */
  constructor(selection: Selection, { encoding, version }: Backup, time: number) {
    this.time.restore(time);
    this.#selection = selection;
    this.switchTo(version, encoding);
  }

  switchTo(version: number, encoding: string | undefined): void {
    this.#known.clear();
    this.#encoding =
      encoding === undefined || encoding === VALUES
        ? undefined
        : { version, format: this.#selection.formatOf(version, encoding) };
  }

  forget(): void {
    this.#known.clear();
  }

  /** Returns undefined for an entry of a version that logged commands, had no tables, or had another codec. */
  apply(data: Uint8Array): { readonly call: readonly unknown[]; readonly partial: AnyPartialChange[] } | undefined {
    const format = this.#encoding?.format;
    let entry;
    try {
      entry = toRowEntry(format?.decode(data));
    } catch {
      return undefined;
    }
    if (entry === undefined || format === undefined) return undefined;
    if (!entry.writes.every(({ change }) => isRowChange(change))) return undefined;
    const partial: AnyPartialChange[] = [];
    for (const { change, id } of entry.writes) {
      if (!this.#selection.selects(id)) continue;
      const bytes = this.#known.get(id);
      const before = bytes && (format.decode(bytes) as object);
      if (before === undefined && isPatch(change)) {
        partial.push({ table: tableOf(id), key: keyOf(id), patch: change });
        continue;
      }
      const after = applyChange(before, change) as object | undefined;
      if (after === undefined) this.#known.delete(id);
      else this.#known.set(id, format.encode(after, 'row'));
      partial.push(changeOf(id, before, after));
    }
    return { call: entry.call, partial };
  }
}
