import type { ChangeRejection } from '../../consensus/effects.js';
import type { ChangePreview } from '../../consensus/membership.js';
import { InvalidArgumentError, MembershipError } from '../../errors.js';
import type { NotLeaderError, RaftError } from '../../errors.js';
import { diskFullError } from '../calls/errors.js';

/** Lag allowed for a new voter even with `failIfBehind`, because this many entries replicate quickly. */
const MAX_LAG_ENTRIES = 1000;

/** Converts the Raft core's rejection of a change into an error for the caller. */
export function rejectedChange(reason: ChangeRejection, notLeader: () => NotLeaderError): RaftError {
  switch (reason.why) {
    case 'notLeader':
      return notLeader();
    case 'notReady':
      return inProgress('the new leader has not committed an entry yet');
    case 'inProgress':
      return inProgress(`the membership change at index ${reason.index} is in progress`);
    case 'conflict':
      return new MembershipError(
        'RAFT_CONFIGURATION_CONFLICT',
        `the configuration index is ${reason.index}, which does not match the expected index; review the current membership and try again`,
      );
    case 'transferring':
      return inProgress('a leadership transfer is in progress');
    case 'diskFull':
      return diskFullError();
    case 'invalid':
      return new InvalidArgumentError(reason.message);
  }
}

export function inProgress(what: string): MembershipError {
  return new MembershipError('RAFT_CHANGE_IN_PROGRESS', `${what}; try again later`);
}

/** Returns an error that lists the new voters that are too far behind, if any. */
export function laggingVoters({ behind }: ChangePreview): MembershipError | undefined {
  const lagging = behind.filter(({ lag }) => lag === undefined || lag > MAX_LAG_ENTRIES);
  if (lagging.length === 0) return undefined;
  const lags = lagging.map(({ id, lag }) =>
    lag === undefined ? `${id} has never responded` : `${id} is ${lag} entries behind`,
  );
  return new MembershipError(
    'RAFT_LEARNER_BEHIND',
    `${lags.join(', ')}; add a new node as a learner first, and promote it once it has caught up`,
  );
}
