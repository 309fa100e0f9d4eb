import { randomUUID } from 'node:crypto';
import type { IndexRange } from '@raft/core';
import { chooseRepair, hardStateAfterLoss } from '@raft/storage-common/internal';
import { GroupKeys, lastSnapshot } from '../format/keys.js';
import type { KeyRange } from '../format/keys.js';
import type { GroupRecord } from '../format/records.js';
import type { GroupFindings } from './examine-group.js';
import type { GroupChange } from './rewrite.js';

export interface GroupRepair extends GroupChange {
  /** The entries that the repair removes. An undefined bound is unknown. */
  readonly lost: IndexRange | undefined;
}

export interface PlannedGroupRepair {
  readonly steps: readonly string[];
  /** Corruption that remains after the repair. */
  readonly left: readonly string[];
  /** Undefined when the group needs no change. */
  readonly change: GroupRepair | undefined;
}

/**
 * Plans a group's repair. `allForget` means that any group may have lost data; `losesEnd` means that any group may have
 * lost its last entries.
 */
export function planGroupRepair(
  group: GroupFindings,
  { allForget, losesEnd }: { readonly allForget: boolean; readonly losesEnd: boolean },
): PlannedGroupRepair {
  const { id, record, isRecordLost, lastIntact, highest } = group;
  const keys = new GroupKeys(id);
  const isCut =
    lastIntact.index !== record.last.index || lastIntact.term !== record.last.term || highest.index > record.last.index;
  const steps: string[] = [];
  const erase: KeyRange[] = [];
  if (isRecordLost) {
    steps.push(`rebuild the record of group ${id} from entries 1 to ${lastIntact.index}`);
    erase.push(keys.chunks(0, lastSnapshot));
  }
  if (isCut) {
    steps.push(
      `truncate the log of group ${id} after entry ${lastIntact.index}, which loses entries up to ${highest.index}`,
    );
    erase.push(keys.entries(lastIntact.index + 1));
  }
  const extent = extentOf(group, isCut);
  if (extent.step !== undefined) steps.push(extent.step);
  const left = extent.left === undefined ? [] : [extent.left];
  erase.push(...extent.erase);
  const forgets = allForget || isCut || isRecordLost;
  if (!forgets && extent.step === undefined) return { steps, left, change: undefined };
  const { base, last, snapshot } = extent;
  let { storeId, hardState } = record;
  if (forgets) {
    storeId = randomUUID();
    hardState = hardStateAfterLoss(hardState, highest.term, last.index);
  }
  const isEndUnknown = losesEnd || isRecordLost;
  const from = Math.min(lastIntact.index, last.index) + 1;
  const lost = isCut || isEndUnknown ? { from, to: isEndUnknown ? undefined : highest.index } : undefined;
  return { steps, left, change: { id, record: { storeId, hardState, base, last, snapshot }, erase, lost } };
}

/** The bounds of the log and the snapshot after the repair. */
interface Extent extends Pick<GroupRecord, 'base' | 'last' | 'snapshot'> {
  readonly erase: readonly KeyRange[];
  readonly step?: string;
  readonly left?: string;
}

function extentOf(
  { id, record: { base, snapshot }, lastIntact, isSnapshotIntact }: GroupFindings,
  isCut: boolean,
): Extent {
  const unchanged = { base, last: lastIntact, snapshot, erase: [] };
  if (snapshot === undefined) return unchanged;
  const keys = new GroupKeys(id);
  const { index, term } = snapshot.meta;
  const chunks = keys.chunks(snapshot.id, snapshot.id);
  const endsBeforeSnapshot = lastIntact.index < index;
  // An untruncated log that ends before the snapshot is left over from an interrupted snapshot installation and cannot
  // replace the snapshot.
  const isComplete = base.index === 0 && lastIntact.index > 0 && (isCut || !endsBeforeSnapshot);
  // An intact snapshot supersedes a log truncated before it. If the snapshot is corrupt, a log that starts at index 1
  // is still useful.
  const isLost = isCut && endsBeforeSnapshot && (isSnapshotIntact || !isComplete);
  const usable = isComplete ? 'complete' : 'partial';
  switch (chooseRepair({ log: isLost ? 'lost' : usable, snapshot: isSnapshotIntact ? 'intact' : 'corrupt' })) {
    case 'keep':
      return unchanged;
    case 'restartAfterSnapshot': {
      const step = `start a new log for group ${id} after the snapshot of entries 1 to ${index}`;
      return { base: { index, term }, last: { index, term }, snapshot, erase: [keys.entries(0)], step };
    }
    case 'keepCorruptSnapshot': {
      const left = `snapshot ${index} of group ${id} is corrupt, and the log does not contain every entry that it covers`;
      return { ...unchanged, left };
    }
    case 'dropSnapshot': {
      const why = endsBeforeSnapshot ? 'the log begins with entry 1' : 'the log contains every entry that it covers';
      const step = `remove snapshot ${index} of group ${id}, which is corrupt: ${why}`;
      return { ...unchanged, snapshot: undefined, erase: [chunks], step };
    }
    case 'restartEmpty': {
      const nothing = { index: 0, term: 0 };
      const step = `start group ${id} with an EMPTY log: neither its log nor snapshot ${index} is intact`;
      return { base: nothing, last: nothing, snapshot: undefined, erase: [keys.entries(0), chunks], step };
    }
  }
}
