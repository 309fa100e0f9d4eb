import { AbortedError, type FunctionCall } from '@raft/core';
import { checkOptional, checkOptions } from '@raft/core/internal';
import { checkDirectoryPath } from '@raft/storage-common/internal';
import { openArchive } from '../files/catalog.js';
import type { ChangeEvent } from './events.js';
import { Feed } from './feed.js';
import { toPoint, type Point } from './points.js';
import { type AnyRows, Selection, type SelectionOptions } from './selection.js';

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
