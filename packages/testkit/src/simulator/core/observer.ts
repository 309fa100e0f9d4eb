import type { Raft } from '@raft/core/consensus';
import { countRejection } from '../shared/coverage.js';
import type { CoreCoverage } from './coverage.js';
import type { Host, Turn } from './host.js';

type Before = Pick<Raft, 'role' | 'configuration'>;

/** Updates the coverage counters for one step. */
export function observeTurn({ raft, disk }: Host, turn: Turn, before: Before, { counts }: CoreCoverage): void {
  const { write, messages, reads, roleChange } = turn.effects;
  const isNewLeader = raft.role === 'leader' && before.role !== 'leader';
  if (isNewLeader) counts.leaders++;
  if (before.role === 'candidate' && roleChange !== undefined && roleChange.role !== 'leader') counts.splitVotes++;
  if (before.role === 'leader' && raft.role !== 'leader') {
    if (roleChange?.cause === 'noQuorum') counts.quorumLost++;
    else counts.leadersDeposed++;
    if (roleChange?.cause === 'disk') counts.leadersLeftForDisk++;
    if (roleChange?.cause === 'paused') counts.lateTurns++;
    if (roleChange?.cause === 'removed') counts.leadersRemoved++;
  }
  const truncateFrom = write?.batch.truncateFrom;
  if (truncateFrom !== undefined) {
    counts.truncations++;
    const earlier = disk.unsynced.filter(({ sequence }) => sequence !== write?.sequence);
    if (earlier.some(({ batch }) => (batch.entries.at(-1)?.index ?? 0) >= truncateFrom)) counts.truncationsUnderWrite++;
  }
  for (const message of messages) countRejection(counts, message);
  observeRare(turn, before, raft, counts);
  if (reads.some(({ index }) => index !== undefined) && raft.role === 'follower') counts.followerReads++;
  for (const { index } of reads) counts[index === undefined ? 'readsFailed' : 'readsConfirmed']++;
  for (const { why } of turn.refused) counts[why === 'notLeader' ? 'proposalsNotLeader' : 'proposalsOverloaded']++;
  for (const { state, hasRoom, nextIndex } of raft.progress.values())
    if (state === 'replicate' && !hasRoom && nextIndex <= raft.lastIndex) counts.windowsFull++;
}

function observeRare({ effects, installed }: Turn, before: Before, raft: Raft, counts: CoreCoverage['counts']): void {
  if (effects.transfer !== undefined)
    counts[effects.transfer.leaderId === undefined ? 'transfersFailed' : 'transfersDone']++;
  if (before.configuration.outgoing.length > 0 && raft.configuration.outgoing.length === 0) counts.jointPhasesLeft++;
  if (effects.removed !== undefined) counts.membersRemoved++;
  if (effects.compactTo !== undefined) counts.compactions++;
  counts.snapshotsSent += effects.snapshotsToSend.length;
  if (installed !== undefined) counts.snapshotsInstalled++;
  if (effects.write?.batch.resetTo !== undefined) counts.logsReset++;
  counts.commandsForwarded += effects.forwarded.filter(({ accepted }) => accepted > 0).length;
  if (raft.role === 'leader' && effects.messages.some((one) => one.type === 'appendEntries' && one.quiesce))
    counts.rests++;
  const isBehind = [...raft.progress.values()].some(({ matchIndex }) => matchIndex < raft.lastIndex);
  if (raft.role === 'leader' && raft.isQuiescent && isBehind) counts.quiescentWithoutSome++;
}
