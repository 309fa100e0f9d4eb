import { encodeConfiguration, entryFieldsOf, membersOf, withEntryFields } from '../../configuration.js';
import { InvalidArgumentError } from '../../../errors.js';
import type { Configuration, LogIndex } from '../../../types.js';

// A recovered cluster must not reuse a log index that the lost cluster handed out as a revision, a session id or a
// membership index. Nobody knows how far the lost cluster got, so the log jumps to the wall clock in microseconds. A
// cluster that averages fewer than a million entries per second never overtakes that clock, so this also holds when the
// same backup is restored twice, which a fixed increment would not cover.
//
// The jump takes a snapshot, which an offline tool cannot write because it has no state machine. The tool only records
// the target in the configuration entry that it appends, and the node jumps at its next start (`finish-recovery.ts`).

/** The size of the jump when the clock cannot be used: about a trillion entries. */
export const FIXED_JUMP: number = 2 ** 40;
/** Half of the safe integers, which leaves room for the log to grow. The clock reaches it in the year 2112. */
const MAX_RESUME_INDEX = 2 ** 52;

export interface RecoveryEntryOptions {
  /** The log index of the entry. */
  readonly index: LogIndex;
  /** The wall clock, in milliseconds since 1970. */
  readonly wallNow: number;
  /** The cluster's new UUID, unless the configuration has one. */
  readonly randomUuid: string;
}

/**
 * Returns the data of the configuration entry that {@link StorageInspector.recover} appends. Throws
 * {@link InvalidArgumentError} if the clock is so far ahead that too few log indexes would be left.
 */
export function encodeRecoveryEntry(
  configuration: Configuration,
  { index, wallNow, randomUuid }: RecoveryEntryOptions,
): Uint8Array {
  const { clusterUuid = randomUuid } = configuration;
  // With a given UUID, several members may each recover a copy of the same log, and they must arrive at the same index.
  const mustBeRepeatable = configuration.clusterUuid !== undefined && membersOf(configuration).size > 1;
  const clockIndex = Math.floor(wallNow * 1000);
  const usesClock = !mustBeRepeatable && clockIndex > Math.max(index, FIXED_JUMP);
  const resumeIndex = usesClock ? clockIndex : index + FIXED_JUMP;
  if (resumeIndex >= MAX_RESUME_INDEX) {
    throw new InvalidArgumentError(
      `cannot resume the log at index ${resumeIndex}: the index is too large. It may be derived from the current time, so check the system clock`,
    );
  }
  return withEntryFields(encodeConfiguration({ ...configuration, clusterUuid }), { resumeIndex });
}

/** Returns the index that the log jumps to after this configuration entry; undefined for an ordinary one. */
export function resumeIndexOf(data: Uint8Array): LogIndex | undefined {
  const { resumeIndex } = entryFieldsOf(data);
  return Number.isSafeInteger(resumeIndex) ? (resumeIndex as LogIndex) : undefined;
}
