import type { AppendEntriesResponse } from '../../../messages.js';
import { recordPromise } from '../../lease.js';
import type { Progress } from '../../progress.js';
import type { Leader } from '../../state.js';
import { recordWantedVersion } from '../safety/command-version.js';
import { recordClusterUuid, recordContact } from '../safety/store-identity.js';
import { recordVerification } from '../safety/unverified-stores.js';

/** Records the status that a follower includes in each response, in addition to the fields in the Raft paper. */
export function recordReport(state: Leader, progress: Progress, message: AppendEntriesResponse): void {
  const { clusterUuid, commandVersion = 0, from, priority, storeId } = message;
  recordVerification(state, message);
  recordContact(state, from, progress, storeId);
  recordClusterUuid(state, progress, clusterUuid);
  recordPromise(state, progress, message);
  progress.priority = priority;
  progress.isNewcomer = message.newcomer === true;
  progress.commandVersion = commandVersion;
  if (message.wantedVersion !== undefined) recordWantedVersion(state, message.wantedVersion);
  if (message.commandNames !== undefined) state.leader.reportedNames.set(from, message.commandNames);
}
