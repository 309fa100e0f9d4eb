import type { LogIndex } from '@raft/core';
import { keyOf, tableOf } from '@raft/core/internal';
import type { AnyRows } from './selection.js';

/** A change of one row. `before` is absent for a new row, and `after` for a deleted one. Check `table` to narrow their type. */
export type RowChange<Rows = AnyRows, Name extends keyof Rows = keyof Rows> = {
  [Table in Name]: {
    readonly table: Table;
    readonly key: string;
    /** The whole row. In a `migration` or a `gap`, or a call without `version`, it may have an earlier version's shape. */
    readonly before?: Rows[Table];
    readonly after?: Rows[Table];
  };
}[Name];

/** What the log tells about a change before the oldest backup. `before` is present only if an earlier call has logged the row. */
export type PartialChange<Rows = AnyRows, Name extends keyof Rows = keyof Rows> = RowChange<Rows, Name> & {
  /** The properties that the call has changed, in place of `after`, if the row is unknown. A deletion has neither. */
  readonly patch?: unknown;
};

export interface ChangeEvent<Rows = AnyRows, Name extends keyof Rows = keyof Rows, Call = readonly unknown[]> {
  /** Store it together with the event's effects, and pass it as `after` to continue with the next event. */
  readonly cursor: string;
  readonly index: LogIndex;
  /** Milliseconds since 1970: `this.now` of the call, or the time of the backup. */
  readonly time: number;
  /**
   * - `initial`: the rows that existed at the start.
   * - `call`: all changes of one call or alarm.
   * - `migration`: the changes of a version switch.
   * - `gap`: the combined changes of calls that the archive lacks, or of a restore.
   * - `checkpoint`: no changes, but a newer cursor, so that the cursor of a quiet table does not expire.
   */
  readonly cause: 'initial' | 'call' | 'migration' | 'gap' | 'checkpoint';
  /** True if the next event continues this `initial`, `migration` or `gap`. Until the last one, the rows mix two states. */
  readonly more?: true;
  /**
   * `[name]`, or `[name, ...arguments]` for an alarm or a command in `logArguments`, if the call has at most 256 bytes. A call that an
   * earlier release ran has that release's name and arguments, whatever its type says.
   */
  readonly call?: Call;
  /** The version of the rows. Absent for a call between a switch and its `migration`, and for a call with `partial`. */
  readonly version?: number;
  /** Each `before` is that row's previous `after`. Only a call can have more than 1,000 changes. */
  readonly changes: readonly RowChange<Rows, Name>[];
  /** Replaces `changes` for a call before the oldest backup. You get such calls only if `since` is that early. */
  readonly partial?: readonly PartialChange<Rows, Name>[];
}

// The same types without the application's rows and commands.
export type AnyChange = RowChange<Record<string, object>>;
export type AnyPartialChange = PartialChange<Record<string, object>>;
export type AnyEvent = ChangeEvent<Record<string, object>>;

export function changeOf(id: string, before: object | undefined, after: object | undefined): AnyChange {
  const [table, key] = [tableOf(id), keyOf(id)];
  if (before === undefined) return after === undefined ? { table, key } : { table, key, after };
  return after === undefined ? { table, key, before } : { table, key, before, after };
}
