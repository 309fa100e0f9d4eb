import type { EntryType } from '../../types.js';

/** The contents of the log entries that one call proposes. */
export interface Payload {
  readonly type: EntryType;
  /** The proposal takes this array over. */
  readonly data: Uint8Array[];
  /** The command version that the cluster must use before each entry can be appended. Undefined if all are 0. */
  readonly versions?: readonly number[] | undefined;
  /** The name of each command, which every member must know. Undefined if none has a name. */
  readonly names?: readonly (string | undefined)[] | undefined;
  /** The number of arguments of each command that has a name. */
  readonly argumentCounts?: readonly (number | undefined)[] | undefined;
  /** The errors of the commands that cannot be proposed, by position. Their `data` is a placeholder. */
  readonly invalid?: ReadonlyMap<number, unknown> | undefined;
}
