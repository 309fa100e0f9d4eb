import { EntryType } from '../../types.js';
import { encodeConfiguration, membersOf } from '../configuration.js';
import { appendEntry } from '../leader.js';
import type { Leader } from '../state.js';
import { isSettled } from './readmission.js';

// Members of different versions apply the same log during an upgrade. Each reports the latest version of commands that
// its state machine understands. Once all understand a later one, the configuration says so, and commands of that
// version follow it in the log: a member that has not read the one never meets the others.

/** Called in each flush of a leader, so the usual case costs one comparison. */
export function raiseCommandVersion(state: Leader): void {
  const { configuration, id: self, leader, options } = state;
  const inUse = configuration.commandVersion ?? 0;
  let common = options.commandVersion ?? 0;
  if (common <= inUse || !isSettled(state)) return;
  for (const id of membersOf(configuration)) {
    if (id !== self) common = Math.min(common, leader.progress.get(id)?.commandVersion ?? 0);
  }
  if (common <= inUse) return;
  appendEntry(state, EntryType.configuration, encodeConfiguration({ ...configuration, commandVersion: common }));
}
