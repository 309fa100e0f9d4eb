import { EntryType } from '../../../types.js';
import type { Entry } from '../../../types.js';
import { appendEntry, validateProposal } from '../../leader.js';
import type { RaftState } from '../../state.js';
import { logsTime } from './command-version.js';

// The commands of a definition with a `version` can read the time, which has to be the same on every replica. The leader
// therefore writes its wall clock into the log before the commands that it applies to. The host passes that clock in with
// each step, so the core stays pure.
//
// The time is not a command, so neither a client nor a wrapper of the state machine can drop or forge it.
//
// "Time entries, format 1": an empty entry whose data is the milliseconds since 1970, as a big-endian float64. Every
// release stores and replicates such an entry, and skips it when applying.

const TIME_BYTES = 8;

/** Call this before appending a run of commands. It appends nothing if the log already has the current millisecond. */
export function appendTime(state: RaftState): void {
  if (!logsTime(state) || !state.isLeader() || state.logTime === undefined) return;
  const time = Math.floor(state.logTime);
  if (time === state.leader.loggedTime || validateProposal(state, 0) !== undefined) return;
  const data = new Uint8Array(TIME_BYTES);
  new DataView(data.buffer).setFloat64(0, time);
  appendEntry(state, EntryType.empty, data);
  state.leader.loggedTime = time;
}

/** Returns the milliseconds since 1970 that a time entry holds, or undefined for any other entry. */
export function timeOf({ type, data }: Pick<Entry, 'type' | 'data'>): number | undefined {
  if (type !== EntryType.empty || data.length !== TIME_BYTES) return undefined;
  return new DataView(data.buffer, data.byteOffset, TIME_BYTES).getFloat64(0);
}
