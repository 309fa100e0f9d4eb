import { EntryType } from '../../../types.js';
import { encodeConfiguration } from '../../configuration.js';
import { appendEntry } from '../../leader.js';
import type { Leader } from '../../state.js';
import { isSettled } from '../safety/readmission.js';

// Two voters tolerate no crash, so a second instance would make a cluster of one less available. But the other voter
// cannot be elected without the leader's vote, and the leader is in every quorum before and after that voter is demoted.
// The change therefore needs no joint phase (thesis, section 4.1), and the leader can commit it alone.

/** Called instead of stepping down when the quorum is lost. Returns whether this leader is now the only voter. */
export function continueAlone(state: Leader): boolean {
  const { configuration, id } = state;
  const [other, ...more] = configuration.voters.filter((voter) => voter !== id);
  if (!state.mayContinueAlone || !state.isVoter || other === undefined || more.length > 0) return false;
  if (!isSettled(state) || state.transfer !== undefined) return false;
  const next = { ...configuration, voters: [id], learners: [...configuration.learners, other].sort() };
  appendEntry(state, EntryType.configuration, encodeConfiguration(next));
  state.rareEffects.demoted = other;
  return true;
}
