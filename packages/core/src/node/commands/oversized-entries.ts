import type { Raft } from '../../consensus/raft.js';
import type { AppendEntries } from '../../messages.js';
import type { LogIndex } from '../../types.js';

interface OversizedEntryHost {
  readonly raft: Raft;
  readonly appliedIndex: LogIndex;
  readonly steps: { enqueue(input: (now: number) => void): void };
}

/**
 * Handles an entry that the transport drops for its size (`consensus/extensions/availability/large-entries.ts`). A snapshot can replace an
 * applied entry, unless the application has turned snapshots off. Otherwise, if replication has stalled, another leader may
 * have to remove the entry.
 *
 * A command's message is about 100 bytes larger than the command. Without automatic snapshots, the follower stays
 * behind until its limit is raised.
 */
export function handleOversizedEntry(
  { appliedIndex, raft, steps }: OversizedEntryHost,
  { to, prevLogIndex }: AppendEntries,
  takesSnapshots: boolean,
): void {
  const index = prevLogIndex + 1;
  if (index <= appliedIndex && takesSnapshots) steps.enqueue((now) => raft.skipEntry(to, index, now));
  else if (raft.isReplicationStalled) steps.enqueue((now) => raft.abandonEntry(index, now));
}
