import { realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { InvalidArgumentError, RaftError, StorageError } from '@raft/core';
import type {
  ChangeOptions,
  Entry,
  GroupId,
  LogIndex,
  RecoverOptions,
  RecoverPlan,
  RepairPlan,
  StorageInspector,
  StorageRecord,
  StoreIdentity,
  Verification,
} from '@raft/core';
import { lockDirectory } from '@raft/storage-common';
import { checkDirectoryPath, repairFirstError, SUPERBLOCK_BYTES } from '@raft/storage-common/internal';
import { exists } from '../disk/file-system.js';
import { corrupt, storageError, withContext } from '../errors.js';
import { GroupKeys } from '../format/keys.js';
import { changeName, databaseName, superblockName } from '../format/layout.js';
import { decodeEntry, saltOf } from '../format/records.js';
import { finishChange } from '../start/finish-change.js';
import { applyChange } from './apply-change.js';
import type { PlannedChange } from './apply-change.js';
import { databaseRecords } from './database-records.js';
import { problem } from './examine-group.js';
import type { GroupFindings } from './examine-group.js';
import { planDatabaseRecovery } from './recovery-plan.js';
import { planRepair } from './repair-plan.js';
import { lockDatabase, removeScratches } from './scratch.js';
import type { Scratch } from './scratch.js';
import { problemsOf, survey } from './survey.js';
import type { Survey } from './survey.js';

export interface InspectOptions {
  readonly directory: string;
  /**
   * The group to inspect. `InvalidArgumentError` is thrown if the database contains only other groups. Default: all
   * groups, or the only one.
   */
  readonly groupId?: GroupId;
}

/**
 * Opens a stopped node's data directory for offline tools and completes any interrupted repair or recovery. Works on a
 * copy inside the directory, which `close` removes. Throws {@link StorageError} `RAFT_STORAGE_IN_USE` if the directory
 * is in use, or `RAFT_STORAGE_IO` if it does not contain LevelDB storage.
 *
 * The file system must support hard links. If a repair loses the metadata of a group whose log was compacted, that
 * group starts empty and waits for a leader. The directory then ignores `bootstrap`, so each group that is added later
 * needs a voter on another node.
 */
export async function inspectLevelStorage(options: InspectOptions): Promise<StorageInspector> {
  const { directory } = options;
  checkDirectoryPath(directory);
  const names = [superblockName, databaseName, changeName].map((name) => join(directory, name));
  const found = await withContext(`inspect ${directory}`, () => Promise.all(names.map(exists)));
  if (!found.includes(true)) {
    throw new StorageError(
      'RAFT_STORAGE_IO',
      `${directory} does not contain LevelDB storage; specify the data directory of a single node`,
    );
  }
  const path = await withContext(`resolve ${directory}`, () => realpath(directory));
  // Suppress the warning that the lock cannot exclude every process; the node already logs it at startup.
  const release = await withContext(`lock ${path}`, () => lockDirectory(path, () => {}));
  try {
    const inspector = new LevelInspector(path, options.groupId, release);
    await inspector.open();
    return inspector;
  } catch (error) {
    await release();
    throw error instanceof RaftError ? error : storageError(error, `inspect ${path}`);
  }
}

class LevelInspector implements StorageInspector {
  readonly #path: string;
  readonly #groupId: GroupId | undefined;
  #release: (() => Promise<void>) | undefined;
  #scratch: Scratch | undefined;
  #survey: Survey | undefined;
  identity: StoreIdentity | undefined;

  constructor(path: string, groupId: GroupId | undefined, release: () => Promise<void>) {
    this.#path = path;
    this.#groupId = groupId;
    this.#release = release;
  }

  async open(): Promise<void> {
    this.#scratch = await lockDatabase(this.#path);
    try {
      if (await exists(join(this.#path, changeName))) await finishChange(this.#path);
      await removeScratches(this.#path, this.#scratch.place);
      this.#survey = await survey(this.#path, this.#scratch);
      this.#checkGroup();
      this.identity = this.#identity();
    } catch (error) {
      await this.#closeAll();
      throw error;
    }
  }

  #checkGroup(): void {
    const { groups, problems } = this.#use().findings;
    if (this.#groupId === undefined || groups.has(this.#groupId) || problems.length > 0) return;
    throw new InvalidArgumentError(
      `${this.#path} does not contain group ${this.#groupId}; available groups: ${[...groups.keys()].join(', ') || 'none'}`,
    );
  }

  #identity(): StoreIdentity | undefined {
    const { store } = this.#use().findings;
    const [group, another] = this.#groups();
    if (!store || !group || another) return undefined;
    const { clusterId, nodeId } = store;
    return { clusterId, nodeId, groupId: group.id, storeId: group.record.storeId };
  }

  records(): AsyncIterable<StorageRecord> {
    return this.#records(this.#groupId);
  }

  async *#records(groupId: GroupId | undefined): AsyncIterable<StorageRecord> {
    const { level, files, findings, superblock, superblockProblem, superblockRepairs } = this.#use();
    const note = superblockProblem ?? [`${superblock!.writes} writes were durable`, ...superblockRepairs].join('; ');
    const state = superblockProblem === undefined ? 'intact' : 'damaged';
    yield { kind: 'store', file: superblockName, offset: 0, size: SUPERBLOCK_BYTES, state, note };
    for (const { file, offset, bytes, kind, message } of files) {
      const state = kind === 'torn' ? 'torn' : 'damaged';
      yield { kind: 'unknown', file, offset, size: bytes - offset, state, note: message };
    }
    yield* databaseRecords(level, findings.store?.databaseId ?? superblock?.databaseId, groupId);
  }

  async *entries(from?: LogIndex): AsyncIterable<Entry> {
    const { level, findings } = this.#use();
    const group = this.#group();
    if (group && findings.store) {
      const keys = new GroupKeys(group.id);
      const first = Math.max(from ?? 0, group.record.base.index + 1);
      const salt = saltOf(findings.store.databaseId);
      for await (const [key, value] of level.iterator(keys.entries(first, group.lastIntact.index))) {
        const stored = decodeEntry(salt, key, keys.indexOf(key), value);
        if (stored) yield stored.entry;
      }
    }
    const corruption = problemsOf(this.#use()).find(({ kind }) => kind === 'corrupt');
    if (corruption) throw corrupt(`${this.#path} is corrupt: ${corruption.message}`);
  }

  async verify(): Promise<Verification> {
    let records = 0;
    const problems = problemsOf(this.#use());
    for await (const record of this.#records(undefined)) {
      records++;
      // All other kinds of corruption have already been reported.
      const { offset, note } = record;
      if (hasInvalidKey(record)) problems.push(problem('corrupt', `record ${offset} is corrupt: ${note}`, { offset }));
    }
    const groups = this.#groups().map(({ id, lastIntact, record: { hardState, base, snapshot } }) => ({
      groupId: id,
      hardState: { term: hardState.term, votedFor: hardState.votedFor, commitIndex: hardState.commitIndex },
      firstIndex: base.index + 1,
      lastIndex: lastIntact.index,
      lastTerm: lastIntact.term,
      snapshot: snapshot?.meta,
    }));
    return { records, problems, groups };
  }

  async repair({ apply, copyTo }: ChangeOptions): Promise<RepairPlan> {
    const invalid: StorageRecord[] = [];
    for await (const record of this.#records(undefined)) if (hasInvalidKey(record)) invalid.push(record);
    const groupId = this.#group()?.id ?? this.#groupId;
    const { plan, change } = planRepair(this.#path, this.#use(), groupId, invalid);
    if (!apply || plan.steps.length === 0) return { ...plan, applied: false };
    await this.#apply(change, copyTo);
    return { ...plan, applied: true };
  }

  async recover(options: RecoverOptions): Promise<RecoverPlan> {
    const corruption = problemsOf(this.#use()).find(({ kind }) => kind !== 'torn');
    if (corruption) throw repairFirstError(`${this.#path} is corrupt: ${corruption.message}`, corruption.kind);
    const before = this.identity;
    if (before === undefined) {
      throw new StorageError('RAFT_STORAGE_CORRUPT', `cannot recover: ${this.#path} does not contain any Raft groups`);
    }
    const { plan, change } = planDatabaseRecovery(this.#use().findings, before, options);
    if (options.apply) await this.#apply(change, options.copyTo);
    return { ...plan, applied: options.apply };
  }

  async #apply(change: PlannedChange, copyTo: string): Promise<void> {
    const scratch = this.#scratch!;
    await applyChange(this.#path, scratch, this.#use(), change, copyTo);
    this.#survey = await withContext(`inspect ${this.#path} after the change was applied`, () =>
      survey(this.#path, scratch),
    );
    this.identity = this.#identity();
  }

  async close(): Promise<void> {
    await withContext(`close ${this.#path}`, () => this.#closeAll());
  }

  /** The groups to inspect. */
  #groups(): GroupFindings[] {
    const groups = [...this.#use().findings.groups.values()];
    return this.#groupId === undefined ? groups : groups.filter(({ id }) => id === this.#groupId);
  }

  /** The only group to inspect; undefined when none is left. */
  #group(): GroupFindings | undefined {
    const groups = this.#groups();
    if (groups.length <= 1) return groups[0];
    throw new InvalidArgumentError(
      `${this.#path} contains multiple groups (${groups.map(({ id }) => id).join(', ')}); specify one of them`,
    );
  }

  #use(): Survey {
    if (this.#survey === undefined) throw new InvalidArgumentError(`the inspector for ${this.#path} is closed`);
    return this.#survey;
  }

  async #closeAll(): Promise<void> {
    const [seen, scratch, release] = [this.#survey, this.#scratch, this.#release];
    [this.#survey, this.#scratch, this.#release] = [undefined, undefined, undefined];
    try {
      await seen?.level.close();
      await scratch?.lock.close();
      if (scratch) await rm(scratch.place, { recursive: true, force: true });
    } finally {
      await release?.();
    }
  }
}

/** Returns whether corruption has made a record's key invalid. */
function hasInvalidKey({ state, kind, file }: StorageRecord): boolean {
  return state === 'damaged' && kind === 'unknown' && file === databaseName;
}
