import { randomUUID } from 'node:crypto';
import { encodeRecoveryEntry, EntryType, InvalidArgumentError, StorageError } from '@raft/core';
import type { LogBatch, RecoverOptions, RecoverPlan, StoreIdentity } from '@raft/core';
import type { FileSystem } from '../disk/file-system.js';
import { reopenSuperblock } from '../disk/superblock-file.js';
import { restoredHardState } from '../log/log-state.js';
import { recoverLog } from '../start/log-recovery.js';
import type { RecoveredLog } from '../start/log-recovery.js';
import { changeDirectory } from './change-directory.js';
import type { DirectoryContent } from './directory-content.js';
import { damageOfSnapshot } from './file-records.js';
import { writeLog } from './write-log.js';

const smallestSegmentBytes = 128 * 1024;

/** See `StorageInspector.recover`. */
export async function recover(
  fileSystem: FileSystem,
  directory: string,
  content: DirectoryContent,
  { apply, copyTo, clusterId, configuration }: RecoverOptions,
): Promise<RecoverPlan> {
  const damage = content.storeDamage ?? content.logDamage ?? content.snapshotDamage;
  if (damage) throw new StorageError(damage.code, `${damage.what}. Repair it first`, { cause: damage });
  const { superblock } = content.store!;
  const before = superblock.identity;
  checkOptions(before, clusterId, configuration.voters);
  const snapshotDamage = await damageOfSnapshot(fileSystem, directory, content);
  if (snapshotDamage !== undefined) {
    const advice = `Repair it first; where the log has not all that the snapshot covers, recover another node's directory`;
    throw new StorageError('RAFT_STORAGE_CORRUPT', `${snapshotDamage}. ${advice}`);
  }
  const { state } = content.log.builder;
  const hardState = restoredHardState(state, superblock.hardState);
  const lastIndex = Math.max(state.lastIndex, content.snapshot?.index ?? 0);
  if (lastIndex > state.lastIndex) {
    const message = `${directory} has a snapshot that was not finished: start the node once with its old cluster, then recover`;
    throw new StorageError('RAFT_STORAGE_CORRUPT', message);
  }
  const after = { ...before, clusterId };
  // The entry needs a term of its own, so that no node of the old cluster has another entry with this index and term.
  const entry = { index: lastIndex + 1, term: Math.max(hardState.term, state.last.term) + 1 };
  const { commitIndex } = hardState;
  const steps = [
    `append entry ${entry.index} of term ${entry.term}, in a new file: ${describe(configuration.voters, configuration.learners)}`,
    `call the cluster ${clusterId} instead of ${before.clusterId}: its old nodes are strangers from now on, and are to be wiped before they are added`,
  ];
  const plan = { steps, before, after, commitIndex, lastIndex, entry, applied: apply };
  const data = encodeRecoveryEntry(configuration, {
    index: entry.index,
    wallNow: Date.now(),
    randomUuid: randomUUID(),
  });
  if (!apply) return plan;
  const batch = {
    hardState: { term: entry.term, votedFor: undefined, commitIndex },
    entries: [{ ...entry, type: EntryType.configuration, data }],
  };
  const { names } = content;
  await changeDirectory(fileSystem, directory, { what: 'recovery', names, copyTo }, (staged) =>
    appendAs(after, batch, staged, directory, content),
  );
  return plan;
}

function checkOptions(before: StoreIdentity, clusterId: string, voters: readonly string[]): void {
  if (clusterId === '' || clusterId === before.clusterId) {
    throw new InvalidArgumentError(
      `the cluster needs a new id, not ${before.clusterId}: under that its old nodes could come back`,
    );
  }
  if (!voters.includes(before.nodeId)) {
    throw new InvalidArgumentError(`node ${before.nodeId}, whose data these are, must be among the voters`);
  }
}

function describe(voters: readonly string[], learners: readonly string[]): string {
  const others = learners.length > 0 ? `, learners ${learners.join(', ')}` : '';
  return `the voters are ${voters.join(', ')}${others}`;
}

async function appendAs(
  identity: StoreIdentity,
  batch: LogBatch,
  fileSystem: FileSystem,
  directory: string,
  { segments: ids, salt, log, store }: DirectoryContent,
): Promise<void> {
  const { superblock, durable, isMarkDamaged } = store!;
  const segmentBytes = Math.max(log.scanned.at(-1)?.bytes ?? 0, smallestSegmentBytes);
  const recovered = await recoverLog({ fileSystem, directory, ids, salt, durable, isMarkDamaged, segmentBytes });
  const { frameKey } = superblock;
  const hardState = restoredHardState(log.builder.state, superblock.hardState);
  const options = { fileSystem, directory, identity, frameKey, segmentBytes, hardState };
  const end = await writeLog({ ...options, recovered: recovered && asFull(recovered) }, batch);
  const file = await reopenSuperblock(fileSystem, directory, superblock);
  try {
    await file.mark(end);
    await file.update({ identity, durable: end });
  } finally {
    await file.close();
  }
}

/** Makes the writer begin a new segment. Its header has the new cluster id, which the superblock may have to be rebuilt from. */
function asFull(recovered: RecoveredLog): RecoveredLog {
  return { ...recovered, active: { ...recovered.active, bytes: 0 } };
}
