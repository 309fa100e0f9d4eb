import { StorageError } from '@raft/core';
import type { GroupId, RepairPlan, StorageRecord } from '@raft/core';
import { newStoreIdStep } from '@raft/storage-common/internal';
import { GroupKeys } from '../format/keys.js';
import { superblockName } from '../format/layout.js';
import type { StoreRecord } from '../format/records.js';
import type { Superblock } from '../format/superblock.js';
import { unreadableFile } from '../leveldb/corrupt-files.js';
import { isManifest } from '../leveldb/file-names.js';
import type { PlannedChange } from './apply-change.js';
import { planGroupRepair } from './group-repair.js';
import type { GroupRepair } from './group-repair.js';
import type { Survey } from './survey.js';

export interface PlannedRepair {
  readonly plan: Omit<RepairPlan, 'applied'>;
  readonly change: PlannedChange;
}

/**
 * Plans the repair of a database. The plan reports data lost by `groupId`, or by any group if it is undefined.
 * `invalid` lists the records with corrupt keys. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if the database's
 * owner cannot be determined.
 */
export function planRepair(
  path: string,
  survey: Survey,
  groupId: GroupId | undefined,
  invalid: readonly StorageRecord[],
): PlannedRepair {
  const { findings, superblock, superblockProblem, files, unopened } = survey;
  const store = findings.store ?? storeOf(superblock);
  if (store === undefined) {
    const advice = 'Delete the directory and add the node to the cluster again';
    const message = `${path} cannot be repaired: the owner of the database cannot be determined. ${advice}`;
    throw new StorageError('RAFT_STORAGE_CORRUPT', message);
  }
  const areWritesMissing = findings.root !== undefined && findings.root.writes < (superblock?.writes ?? 0);
  const steps = fileSteps(survey, areWritesMissing);
  for (const { offset, note } of invalid) steps.push(`remove record ${offset}, which is corrupt: ${note}`);
  // The last writes are lost, or may be.
  const losesEnd = unopened !== undefined || areWritesMissing || files.some(({ kind }) => kind !== 'torn');

  // The root has a checksum over all groups. If it does not match, any group may have lost something.
  const { rootProblems } = findings;
  for (const { message } of rootProblems) steps.push(`rewrite the root record: ${message}`);
  const allForget = losesEnd || superblockProblem !== undefined || rootProblems.length > 0;

  const left: string[] = [];
  const groups: GroupRepair[] = [];
  for (const group of findings.groups.values()) {
    const repair = planGroupRepair(group, { allForget, losesEnd });
    steps.push(...repair.steps);
    left.push(...repair.left);
    if (repair.change) groups.push(repair.change);
  }
  for (const id of findings.lostGroups) {
    steps.push(
      `erase the remaining data of group ${id}, which restarts EMPTY: its record is lost, and its log does not start at entry 1`,
    );
    groups.push({ id, record: undefined, erase: new GroupKeys(id).all, lost: { from: 1, to: undefined } });
  }
  const isEmpty = findings.groups.size === 0 && groups.length === 0 && allForget;
  if (isEmpty) steps.push('start with an EMPTY log, because no part of the log remains');
  // The superblock does not list the groups, so losing only the superblock cannot hide a group.
  const mayLackGroups = losesEnd || rootProblems.length > 0 || findings.lostGroups.length > 0 || isEmpty;
  if (mayLackGroups && !store.mayLackGroups) {
    steps.push(
      'make groups without a log wait for a leader instead of bootstrapping a cluster, because their data may have been lost',
    );
  }
  const lost = isEmpty ? { from: 1, to: undefined } : groups.find(({ id }) => id === (groupId ?? id))?.lost;
  const forgets = allForget || groups.some((group) => group.lost !== undefined);
  if (forgets) steps.push(newStoreIdStep);
  return {
    plan: { steps, left, lost, forgets },
    change: {
      store: mayLackGroups ? { ...store, mayLackGroups } : store,
      groups,
      salvage: unopened !== undefined,
    },
  };
}

function fileSteps({ superblockProblem, files, unopened }: Survey, areWritesMissing: boolean): string[] {
  const steps = superblockProblem ? [`rewrite ${superblockName}: ${superblockProblem}`] : [];
  for (const { file, message, kind } of files) {
    if (kind === 'torn' && !areWritesMissing)
      steps.push(`truncate the file: ${message}${isManifest(file) ? '' : ': the write was never acknowledged'}`);
    else if (kind === 'missing' && unopened === undefined) steps.push(`continue without the missing file: ${message}`);
    else if (unopened === undefined) steps.push(`discard the log after the corruption: ${message}`);
  }
  if (unopened !== undefined)
    steps.push(`run LevelDB's repair to salvage the readable data: ${unreadableFile(files) ?? unopened}`);
  return steps;
}

function storeOf(superblock: Superblock | undefined): StoreRecord | undefined {
  if (superblock === undefined) return undefined;
  const { format, databaseId, clusterId, nodeId } = superblock;
  return { format, databaseId, clusterId, nodeId };
}
