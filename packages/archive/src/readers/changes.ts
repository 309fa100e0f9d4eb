import { AbortedError, type FunctionCall, type LogIndex } from '@raft/core';
import { checkOptional, checkOptions } from '@raft/core/internal';
import { checkDirectoryPath } from '@raft/storage-common/internal';
import { openArchive } from '../files/catalog.js';
import { Feed } from './feed.js';
import { toPoint, type Point } from './points.js';
import { type AnyRows, Selection, type SelectionOptions } from './selection.js';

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

/**
 * The `call` of an event, for `typeof stateMachine`: a command with its arguments, a command's name alone, or an alarm with its row's
 * `table/key`. Check `call[0]`, and then `call.length !== 1`, to get the arguments' types.
 */
export type ArchivedCall<StateMachine> = StateMachine extends () => {
  readonly functions?: { readonly commands: infer Commands };
}
  ? unknown extends Commands
    ? readonly unknown[]
    : | FunctionCall<Commands>
      | { [Name in keyof Commands]: readonly [Name] }[keyof Commands]
      | readonly ['$alarm']
      | readonly ['$alarm', id: string]
  : readonly unknown[];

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

export interface ChangesOptions<Rows = AnyRows, Name extends keyof Rows = keyof Rows> extends SelectionOptions<
  Rows,
  Name
> {
  /** Continues after the event with this cursor. A cursor from other `tables` or another `key` counts as expired. */
  readonly after?: string | undefined;
  /**
   * Starts at this point, which the archive must still have. Index 0 starts at the oldest call that it has. It has no effect with
   * `after`. Without either, the feed starts with the rows of the oldest backup.
   */
  readonly since?: Point | string | undefined;
  /** Ends after this point. A `gap` that crosses it is included. Without `follow`, the archive must reach it. */
  readonly until?: Point | string | undefined;
  /**
   * Waits for more changes at the end of the archive. Without it, the feed ends there, and has at least the changes up to the
   * `completeUntil` that `archiveStatus` reported before the feed started. Default: false.
   */
  readonly follow?: boolean | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Yields the committed changes in an archive, in log order. It needs no connection to the cluster.
 *
 * Throws `RAFT_HISTORY_GONE` if the archive lacks `after`, `since` or `until`, and `RAFT_STORAGE_CORRUPT` at a corrupt or missing
 * file that no later backup replaces.
 *
 * @example
 * ```ts
 * import { readChanges } from '@raft/archive';
 *
 * for await (const { call, changes } of readChanges('archive', { tables: ['orders'], key: 'o-17' })) {
 *   for (const { before, after } of changes) console.log(call, before, after);
 * }
 * ```
 */
export async function* readChanges<
  Rows = AnyRows,
  Name extends keyof Rows & string = keyof Rows & string,
  StateMachine = unknown,
>(
  directory: string,
  options: ChangesOptions<Rows, Name> & { readonly stateMachine?: StateMachine | undefined } = {},
): AsyncGenerator<ChangeEvent<Rows, Name, ArchivedCall<StateMachine>>, void> {
  checkDirectoryPath(directory);
  checkOptions('readChanges', options, [
    'stateMachine',
    'tables',
    'key',
    'after',
    'since',
    'until',
    'follow',
    'signal',
  ]);
  checkOptional('after', options.after, 'string');
  checkOptional('follow', options.follow, 'boolean');
  const points = { since: toPoint('since', options.since), until: toPoint('until', options.until) };
  const selection = new Selection(options);
  const catalog = await openArchive(directory);
  try {
    yield* new Feed(catalog, selection, { ...options, ...points }).run() as AsyncGenerator<
      ChangeEvent<Rows, Name, ArchivedCall<StateMachine>>,
      void
    >;
  } catch (error) {
    if (options.signal?.aborted !== true || !(error instanceof AbortedError)) throw error;
  }
}
