import type { Message } from '@raft/core';

/** The situations that both levels count. */
const sharedSituations = [
  // Raft core.
  'leaders',
  'splitVotes',
  'votesRefused',
  'preVotesRefused',
  'appendsRefused',
  'truncations',
  'truncationsUnderWrite',
  'oldTermsCommitted',
  'leaseReads',
  'snapshotsTaken',
  'snapshotsInstalled',
  'compactions',
  'logsReset',
  'changesBegun',
  'leadersRemoved',
  'transfersDone',
  'transfersFailed',
  // Network.
  'messagesLost',
  'messagesDuplicated',
  'messagesReordered',
  'messagesLate',
  'messagesCut',
  'partitions',
  'leadersInMinority',
  'leadersInMajority',
  'oneWayCuts',
  'rings',
  'flaps',
  // Processes and disks.
  'crashes',
  'leadersCrashed',
  'crashesOfAll',
  'pauses',
  'leadersPaused',
  'writesLost',
  'writesTorn',
  'unreportedWritesSurvived',
  'diskStalls',
  'disksFull',
  'disksWiped',
] as const;

export type SharedSituation = (typeof sharedSituations)[number];

export type SharedCounts = Record<SharedSituation, number>;

/**
 * Counts how often each situation occurs. A batch should cover each at least once, or bugs in it would go undetected.
 */
export class SituationCounter<Own extends string = string> {
  readonly counts: Record<SharedSituation | Own, number>;

  constructor(own: readonly Own[], shared: readonly SharedSituation[] = sharedSituations) {
    this.counts = Object.fromEntries([...shared, ...own].map((name) => [name, 0])) as typeof this.counts;
  }

  /** Adds the counts of a run. */
  add({ counts }: { readonly counts: Readonly<Record<string, number>> }): void {
    for (const name of Object.keys(this.counts) as Own[]) this.counts[name] += counts[name] ?? 0;
  }

  /** The situations that never occurred. */
  get missing(): string[] {
    return (Object.keys(this.counts) as Own[]).filter((name) => this.counts[name] === 0);
  }

  /** The lines that report the counts. */
  table(): string[] {
    return Object.entries<number>(this.counts).map(([name, count]) => `${String(count).padStart(10)}  ${name}`);
  }
}

/** Counts a message that rejects a vote or entries. */
export function countRejection(counts: SharedCounts, message: Message): void {
  if (message.type === 'requestVoteResponse' && !message.granted)
    counts[message.preVote ? 'preVotesRefused' : 'votesRefused']++;
  if (message.type === 'appendEntriesResponse' && message.rejection !== undefined) counts.appendsRefused++;
}
