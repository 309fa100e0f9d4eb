import type { Timer } from '../../clock.js';
import { isFromBackup } from '../../consensus/extensions/helpers/uuid.js';
import type { RaftStatus } from '../../consensus/status.js';
import { restoreRemedy } from '../../util/remedies.js';
import { describeThrown } from '../../util/thrown.js';
import type { BackupHeader } from '../backup/format.js';
import { readBackupHeader } from '../backup/restore.js';
import type { VerifiedBackup } from '../backup/restore.js';
import type { ResolvedOptions } from '../options/resolve-options.js';

const HEADER_TIMEOUT_MS = 30_000;

/** Logs once whether the backup in `restoreFrom` was restored or ignored. */
export class RestoreOutcome {
  readonly #options: ResolvedOptions;
  /** Undefined if the node started with a log, and therefore has not verified the file. */
  readonly #backup: VerifiedBackup | undefined;
  #state: 'undecided' | 'reading' | 'replicating' | 'reported' = 'undecided';
  #timer: Timer | undefined;

  constructor(options: ResolvedOptions, backup: VerifiedBackup | undefined) {
    this.#options = options;
    this.#backup = backup;
  }

  /** Called when this node has stored the backup as its first snapshot. */
  stored(): void {
    this.#state = 'replicating';
    this.#options.logger('info', 'loaded the backup; waiting for a majority of the voters to store it');
  }

  step(raft: RaftStatus): void {
    if (this.#state === 'reported' || this.#state === 'reading' || raft.lastIndex === 0) return;
    const { groupId, logger } = this.#options;
    // The first snapshot has term 1. A leader can commit an entry after it only once a majority has the snapshot.
    const isReplicated = raft.termAt(raft.commitIndex) !== 1;
    if (this.#state === 'undecided') return this.#decide(raft, isReplicated);
    if (!isReplicated) return;
    this.#state = 'reported';
    const which = this.#backup === undefined ? '' : ` of index ${this.#backup.index}`;
    /**
     * @event backup_restored A majority of the new cluster's voters has stored the
     * [backup](docs/operations/backups.md#restore).
     */
    logger('info', `restored the backup${which} on a majority of the voters`, { event: 'backup_restored', groupId });
  }

  stop(): void {
    this.#state = 'reported';
    this.#timer?.cancel();
  }

  /** Handles a log that this node had at startup, or has received from another member. */
  #decide({ configuration: { clusterUuid = '' } }: RaftStatus, isReplicated: boolean): void {
    this.#state = 'reported';
    if (!isFromBackup(clusterUuid, this.#backup?.id))
      this.#ignore(this.#backup === undefined ? 'already has a log' : 'has joined an existing cluster');
    else if (this.#backup === undefined) this.#compareHeader(clusterUuid, isReplicated);
  }

  /** The option may be left over from the restore. Its source may be gone or hang, so the node does not wait for it. */
  #compareHeader(clusterUuid: string, isReplicated: boolean): void {
    const { clock, logger, restoreFrom } = this.#options;
    const finish = (report: () => void): void => {
      if (this.#state !== 'reading') return;
      this.stop();
      report();
    };
    const fail = (error: unknown): void =>
      finish(() => this.#ignore(`already has a log, and cannot read the backup (${describeThrown(error)})`));
    const compare = ({ id }: BackupHeader): void => {
      if (!isFromBackup(clusterUuid, id)) this.#ignore('already has a log, which was restored from another backup');
      else if (isReplicated) logger('info', 'not restoring the backup, because this cluster was restored from it');
      // The node restarted in the middle of the restore.
      else this.#state = 'replicating';
    };
    this.#state = 'reading';
    this.#timer = clock.setTimer(clock.now() + HEADER_TIMEOUT_MS, () => fail(`no data within ${HEADER_TIMEOUT_MS} ms`));
    readBackupHeader(restoreFrom!).then((header) => finish(() => compare(header)), fail);
  }

  #ignore(reason: string): void {
    const { groupId, logger } = this.#options;
    /**
     * @event backup_ignored A cluster already exists, so the node did not restore the backup. [Restore it
     * again](docs/operations/backups.md#restore), or remove `restoreFrom` or `--restore-from`.
     */
    logger(
      'warn',
      `not restoring the backup, because this node ${reason}; to replace the cluster's data with the backup, ${restoreRemedy}; to keep the data, remove the restore option`,
      { event: 'backup_ignored', groupId },
    );
  }
}
