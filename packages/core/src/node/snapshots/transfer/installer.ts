import type { SnapshotMeta } from '../../../types.js';
import type { SnapshotsHost } from '../host.js';
import { isCorrupt, restoreSnapshot } from '../restore.js';
import type { StoredSnapshot } from '../restore.js';
import type { SnapshotTaker } from '../taking/taker.js';
import { Reload } from './reload.js';

/** Replaces the state of a running node with a snapshot, and keeps commands and queries away from it meanwhile. */
export class SnapshotInstaller {
  readonly reload: Reload;
  /** Set while the state machine is waiting for a snapshot or being restored from one. Queries must wait for it. */
  restoring: Promise<void> | undefined;
  /** Cleared one step before `restoring`, as soon as the state is consistent again. */
  isInconsistent = false;
  readonly #host: SnapshotsHost;
  readonly #taker: SnapshotTaker;
  #isInstalling = false;
  #endRestoring: () => void = () => {};
  #isStopped = false;
  readonly #stopping = Promise.withResolvers<undefined>();

  constructor(host: SnapshotsHost, taker: SnapshotTaker) {
    this.#host = host;
    this.#taker = taker;
    this.reload = new Reload(host, () => this.isReplacingState);
  }

  get isReplacingState(): boolean {
    return this.#isInstalling || this.isInconsistent;
  }

  stop(): void {
    this.#isStopped = true;
    // Abandon a restore in progress only if the state machine is not persistent. The files of a persistent one may be
    // closed after the node stops, so its restore must finish first.
    if (this.#host.machine.appliedIndex === undefined) this.#stopping.resolve(undefined);
  }

  /** Loads the snapshot that the storage now holds. The caller must have the write lock. */
  async install(meta: SnapshotMeta, { rethrows }: { rethrows: boolean } = { rethrows: false }): Promise<boolean> {
    const { applier, raft, enqueue, emit, failed, logger, skippedTo, validateVersion } = this.#host;
    const tooOld = validateVersion(meta.configuration);
    if (tooOld !== undefined) {
      failed('its application version is too old', tooOld);
      return false;
    }
    this.#isInstalling = true;
    try {
      await applier.pause();
      if (this.#isStopped) return false;
      const isNewer =
        applier.appliedIndex < meta.index ||
        (applier.appliedIndex === meta.index && (this.reload.index > 0 || this.isInconsistent));
      // Race against shutdown, so that a hung `restore` cannot prevent the node from stopping.
      const stored = isNewer ? await Promise.race([this.#restore(), this.#stopping.promise]) : undefined;
      if (isNewer && !rethrows && !this.#isStopped) await this.#host.rehearse?.();
      if (this.#isStopped) return false;
      this.#taker.installed(meta, stored);
      enqueue((now) => {
        raft.snapshotInstalled(meta, now);
        this.#isInstalling = false;
        applier.resume(meta.index);
        this.reload.installed(isNewer);
        if (isNewer) {
          // Queries wait until here, so that none sees the new state with the old configuration and cluster UUID.
          this.resumeQueries();
          skippedTo(meta.index);
        }
        logger('info', `snapshot installed at index ${meta.index}`, { event: 'snapshot', index: meta.index });
        emit('snapshot', { index: meta.index, term: meta.term, source: 'installed' });
      });
      return true;
    } catch (error) {
      if (rethrows) throw error;
      if (!this.#isStopped) this.#installFailed(meta, error);
      return false;
    }
  }

  /**
   * Handles a failed restore. A corruption error means that the local disk corrupted the snapshot, since it was
   * verified on arrival. It has already replaced the previous snapshot and may be partially restored, so the state
   * machine stays unavailable until another snapshot is restored. The log is still intact, because it is reset only
   * after a successful restore.
   */
  #installFailed(meta: SnapshotMeta, error: unknown): void {
    const { logger, failed, enqueue, raft } = this.#host;
    if (!isCorrupt(error)) return failed('restoring the snapshot failed', error);
    logger('error', `cannot read back the leader's snapshot: ${error.message}; requesting it again`, {
      event: 'snapshot_corrupt',
      error,
    });
    this.#taker.latest = meta;
    enqueue((now) => raft.snapshotDamaged(now));
  }

  async #restore(): Promise<StoredSnapshot> {
    this.hideMachine();
    const stored = await restoreSnapshot(this.#host.storage, this.#host);
    this.isInconsistent = false;
    return stored;
  }

  resumeQueries(): void {
    this.restoring = undefined;
    this.#endRestoring();
  }

  /** Blocks applies and queries until a snapshot is restored, because the state may be inconsistent until then. */
  hideMachine(): void {
    void this.#host.applier.pause();
    this.isInconsistent = true;
    this.restoring ??= new Promise((resolve) => (this.#endRestoring = resolve));
  }
}
