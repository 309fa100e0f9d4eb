import { isFromBackup } from '../../consensus/extensions/uuid.js';
import type { RaftStatus } from '../../consensus/status.js';
import { restoreRemedy } from '../../util/remedies.js';
import type { VerifiedBackup } from '../backup/restore.js';
import type { ResolvedOptions } from '../options/resolve-options.js';

/** Logs once whether the backup in `restoreFrom` was restored or ignored. */
export class RestoreOutcome {
  readonly #options: ResolvedOptions;
  /** Undefined if the node started with a log, and therefore has not opened the file. */
  readonly #backup: VerifiedBackup | undefined;
  #state: 'undecided' | 'replicating' | 'reported' = 'undecided';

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
    if (this.#state === 'reported' || raft.lastIndex === 0) return;
    const { groupId, logger } = this.#options;
    // The first snapshot has term 1. A leader can commit an entry after it only once a majority has the snapshot.
    const isReplicated = raft.termAt(raft.commitIndex) !== 1;
    if (this.#state === 'undecided') return this.#decide(raft, isReplicated);
    if (!isReplicated) return;
    this.#state = 'reported';
    const which = this.#backup === undefined ? '' : ` of index ${this.#backup.index}`;
    logger('info', `restored the backup${which} on a majority of the voters`, { event: 'backup_restored', groupId });
  }

  /** Handles a log that this node had at startup, or has received from another member. */
  #decide({ configuration }: RaftStatus, isReplicated: boolean): void {
    const { groupId, logger } = this.#options;
    const hadLog = this.#backup === undefined;
    this.#state = 'reported';
    if (!isFromBackup(configuration.clusterUuid ?? '', this.#backup?.id)) {
      const reason = hadLog ? 'already has a log' : 'has joined an existing cluster';
      logger(
        'warn',
        `not restoring the backup, because this node ${reason}; to replace the cluster's data with the backup, ${restoreRemedy}; to keep the data, remove the restore option`,
        { event: 'backup_ignored', groupId },
      );
    } else if (hadLog && !isReplicated) {
      // The node restarted in the middle of the restore.
      this.#state = 'replicating';
    } else if (hadLog) {
      logger('info', 'not opening the backup, because this cluster has already been restored from one');
    }
  }
}
