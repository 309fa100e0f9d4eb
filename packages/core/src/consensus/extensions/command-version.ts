import { EntryType } from '../../types.js';
import { encodeConfiguration, membersOf } from '../configuration.js';
import { appendEntry } from '../leader.js';
import type { Leader } from '../state.js';
import { isSettled } from './readmission.js';

// During a rolling upgrade, members that run different versions apply the same log. Each member reports the highest
// command version that its state machine supports. Once all of them support a newer version, the leader records it in a
// configuration entry. Commands of that version come later in the log, so a member always sees the entry first.

/** Called on every leader flush, so the common case returns after one comparison. */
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
