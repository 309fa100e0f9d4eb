import type { AppendEntries } from '../../../messages.js';
import type { Follower } from '../../state.js';
import { recordFirstCommit } from '../safety/command-names.js';
import { adoptLeaderVersions } from '../safety/command-version.js';
import { recordLeaderLog } from '../availability/newcomers.js';
import { recordLeaderCommit } from '../safety/store-identity.js';

/** Passes an AppendEntries from the current leader to the extensions, whether or not it matches this node's log. */
export function recordLeaderReport(state: Follower, message: AppendEntries): void {
  adoptLeaderVersions(state, message);
  recordLeaderLog(state, message);
  recordFirstCommit(state, message);
  recordLeaderCommit(state, message);
}
