import { NodeStoppedError, StorageError } from '../../../errors.js';
import type { LogIndex } from '../../../types.js';
import { describeThrown } from '../../../util/thrown.js';
import type { SnapshotsHost } from '../host.js';
import type { SnapshotInstaller } from './installer.js';

/**
 * Saves this node's state before a snapshot overwrites it, if a check has found that it differs from other members. After
 * one of them was restarted from an outdated disk, this state may have the last copy of acknowledged writes.
 *
 * It is saved as a backup, because a copy of the log would lack a state that is on disk or came from a faulty command.
 */
export class DifferingState {
  readonly #host: SnapshotsHost;
  readonly #installer: SnapshotInstaller;
  /** The check that the last backup was saved for. A retried transfer skips the backup, or it could time out every time. */
  #savedFor: LogIndex = 0;
  #isStopped = false;

  constructor(host: SnapshotsHost, installer: SnapshotInstaller) {
    this.#host = host;
    this.#installer = installer;
  }

  /** Returns undefined if there is nothing to save. Rejects with a {@link StorageError} if the disk is full or broken. */
  save(): Promise<void> | undefined {
    const { applier, differsAt, id, storage } = this.#host;
    // A member that is being repaired may have missed the result of the check.
    const index = differsAt(id) ?? this.#installer.reload.index;
    if (index === 0 || index === this.#savedFor || storage.saveDifferingState === undefined) return undefined;
    return applier.appliedIndex === 0 || this.#installer.isInconsistent ? undefined : this.#save(index);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #save(index: LogIndex): Promise<void> {
    const { logger, storage } = this.#host;
    const subject = "this node's state, which differs from other members and may have the last copy of some writes";
    try {
      const path = await storage.saveDifferingState!(this.#backup());
      const message = `saved ${subject}, to ${path} before a snapshot overwrites it; delete that backup once you no longer need it`;
      /**
       * @event state_saved This member differs, and [saved its
       * state](docs/operations/backups.md#saved-states) to `path` before a snapshot overwrote it.
       */
      logger('warn', message, { event: 'state_saved', path });
    } catch (error) {
      if (this.#isStopped) return;
      if (error instanceof StorageError && error.code !== 'RAFT_STORAGE_CORRUPT')
        throw new StorageError(error.code, `cannot save ${subject}: ${error.message}`, { cause: error });
      /**
       * @event state_not_saved This member differs from the others, but its state could not be read, so a snapshot
       * overwrites it without a copy.
       */
      // The state cannot be read, so waiting would only keep this node behind forever.
      logger('error', `cannot save ${subject}: ${describeThrown(error)}; continuing without a copy`, {
        event: 'state_not_saved',
        error,
      });
    }
    this.#savedFor = index;
  }

  async *#backup(): AsyncGenerator<Uint8Array> {
    for await (const chunk of this.#host.backup()) {
      if (this.#isStopped) throw new NodeStoppedError('the node is stopped');
      yield chunk;
    }
  }
}
