import type { HardState, IndexRange, RepairPlan, StorageRecord, TermRun } from '@raft/core';
import { chooseRepair, hardStateAfterLoss, newStoreIdStep } from '@raft/storage-common/internal';
import type { RepairAction } from '@raft/storage-common/internal';
import { segmentName, segmentPath, snapshotName } from '../format/layout.js';
import type { LogPlace, Superblock } from '../format/records.js';
import { restoredHardState } from '../log/log-state.js';
import type { DirectoryContent } from './directory-content.js';

/** The part of the log that a repair removes. */
export interface Cut {
  /** The new end of the log, or undefined if the whole log is removed. */
  readonly at: LogPlace | undefined;
  /** Ids of the segments to remove. */
  readonly remove: readonly number[];
  /** If nothing remains, the new log begins after this entry, the last one that the snapshot covers. */
  readonly beginAfter: TermRun | undefined;
}

export interface PlannedRepair {
  readonly plan: Omit<RepairPlan, 'applied'>;
  readonly cut: Cut | undefined;
  readonly dropSnapshot: boolean;
  /** The hard state after the repair. */
  readonly hardState: HardState;
}

/**
 * Plans the repair of a directory whose superblock was read or rebuilt. Throws `StorageError`
 * `RAFT_STORAGE_CORRUPT` if the directory cannot be repaired.
 */
export async function planRepair(
  directory: string,
  content: DirectoryContent,
  /** See `findSnapshotCorruption`. */
  snapshotCorruption: string | undefined,
  records: AsyncIterable<StorageRecord>,
): Promise<PlannedRepair> {
  const { storeCorruption, logCorruption } = content;
  const { superblock, repairs } = content.store!;
  const action = actionFor(content, snapshotCorruption !== undefined);
  // The storage cannot start with a snapshot whose metadata is unreadable.
  if (action === 'keepCorruptSnapshot' && content.snapshotCorruption) throw content.snapshotCorruption;
  const cut = planCut(content, action);
  const dropSnapshot = snapshotCorruption !== undefined && action !== 'keepCorruptSnapshot';
  const left = snapshotCorruption !== undefined && !dropSnapshot ? [snapshotCorruption] : [];
  const steps: string[] = repairs.map((what) => `rewrite the superblock: ${what}`);
  if (storeCorruption) steps.push(describeOwner(superblock, storeCorruption.what));
  if (cut) steps.push(...describeCut(directory, content, cut));
  if (dropSnapshot) steps.push(describeDrop(content, cut));
  // Without the superblock, the durable end of the log is unknown, and a vote stored there may have been lost.
  const forgets = (cut !== undefined && logCorruption !== undefined) || storeCorruption !== undefined;
  const traces = forgets ? await findTraces(content, cut, records) : undefined;
  const lost = cut !== undefined && logCorruption !== undefined ? traces?.lost : undefined;
  if (forgets) steps.push(newStoreIdStep);
  const hardState = hardStateAfter(content, cut, traces?.term);
  return { plan: { steps, left, lost, forgets }, cut, dropSnapshot, hardState };
}

function needsCut({ log, logCorruption }: DirectoryContent): boolean {
  return logCorruption !== undefined || log.torn > 0 || log.spare?.content === 'torn';
}

function actionFor(content: DirectoryContent, isSnapshotCorrupt: boolean): RepairAction {
  const { scanned, builder } = content.log;
  const { base, missingThrough } = builder.state;
  const isLost = needsCut(content) && (scanned.length === 0 || missingThrough > base.index);
  const usable = base.index === 0 ? 'complete' : 'partial';
  // Without corruption, a lost log is a first segment that a crash tore. Removing it is enough.
  const readable = content.snapshot && content.logCorruption ? 'intact' : 'none';
  return chooseRepair({ log: isLost ? 'lost' : usable, snapshot: isSnapshotCorrupt ? 'corrupt' : readable });
}

/** Keeps the log up to the first corrupt or torn record. */
function planCut(content: DirectoryContent, action: RepairAction): Cut | undefined {
  if (!needsCut(content)) return undefined;
  const { log, segments, snapshot } = content;
  if (action === 'restartEmpty') return { at: undefined, remove: segments, beginAfter: undefined };
  if (action === 'restartAfterSnapshot') {
    return { at: undefined, remove: segments, beginAfter: { index: snapshot!.index, term: snapshot!.term } };
  }
  const last = log.scanned.at(-1)!;
  const at = { segment: last.id, offset: last.end.offset };
  return { at, remove: segments.filter((id) => id > last.id), beginAfter: undefined };
}

function describeOwner({ identity }: Superblock, why: string): string {
  const { clusterId, nodeId, groupId } = identity;
  const owner = `cluster ${clusterId}, node ${nodeId}, group ${groupId}`;
  return `rebuild the superblock from the headers of the other files (${owner}): ${why}`;
}

function describeDrop({ snapshotId }: DirectoryContent, cut: Cut | undefined): string {
  const why = cut && !cut.at ? 'no usable log follows it' : 'the log contains every entry that it covers';
  return `remove ${snapshotName(snapshotId)}, which is corrupt: ${why}`;
}

function describeCut(
  directory: string,
  { logCorruption, log }: DirectoryContent,
  { at, remove, beginAfter }: Cut,
): string[] {
  const why = logCorruption ? logCorruption.what : 'a crash interrupted a write';
  const isTornSpare = !logCorruption && log.torn === 0;
  const steps = remove.map((id) => `remove ${segmentName(id)}${isTornSpare ? `: ${why}` : ''}`);
  if (at && !isTornSpare) {
    const place = `${segmentPath(directory, at.segment)} at offset ${at.offset}`;
    steps.push(`truncate ${place}, so that the log ends with entry ${log.builder.state.lastIndex}: ${why}`);
  } else if (beginAfter) {
    steps.push(`start a new log after the snapshot of entries 1 to ${beginAfter.index}: ${why}`);
  } else if (logCorruption) {
    steps.push(`start with an EMPTY log, because no part of the log is usable: ${why}`);
  }
  return steps;
}

interface Traces {
  /** The entries that the truncation is known to remove. */
  readonly lost: IndexRange;
  readonly term: number;
}

/** Searches all records, including those after the truncation point, for the highest index and term. */
async function findTraces(
  content: DirectoryContent,
  cut: Cut | undefined,
  records: AsyncIterable<StorageRecord>,
): Promise<Traces> {
  let to = content.logCorruption?.place.entries?.to ?? 0;
  let term = 0;
  for await (const record of records) {
    if (record.kind === 'entry') to = Math.max(to, record.index ?? 0);
    if (record.kind === 'hardState' || record.kind === 'entry') term = Math.max(term, record.term ?? 0);
  }
  const from = lastIndexAfter(content, cut) + 1;
  return { lost: { from, to: to < from ? undefined : to }, term };
}

function lastIndexAfter({ log }: DirectoryContent, cut: Cut | undefined): number {
  return cut && !cut.at ? (cut.beginAfter?.index ?? 0) : log.builder.state.lastIndex;
}

/** `tracedTerm` is defined if writes may have been lost. */
function hardStateAfter(content: DirectoryContent, cut: Cut | undefined, tracedTerm: number | undefined): HardState {
  const known = restoredHardState(content.log.builder.state, content.store?.superblock.hardState);
  const lastIndex = lastIndexAfter(content, cut);
  if (tracedTerm !== undefined) return hardStateAfterLoss(known, tracedTerm, lastIndex);
  return { ...known, commitIndex: Math.min(known.commitIndex, lastIndex) };
}
