import type { Effects } from '../../consensus/effects.js';
import type { InitialState } from '../../consensus/options.js';
import type { Raft } from '../../consensus/raft.js';
import { NO_STREAM } from '../../consensus/snapshot.js';
import { AbortedError, StorageError, TimeoutError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { Message } from '../../messages.js';
import type { RecoveryContext } from '../../state-machine.js';
import type { SnapshotReader, Storage } from '../../storage.js';
import { EntryType } from '../../types.js';
import type { Configuration, Entry, LogIndex, NodeId, SnapshotMeta } from '../../types.js';
import type { CallOptions, NodeEvents, SnapshotInfo } from '../api.js';
import type { PendingCall, PendingCalls } from '../calls/pending-calls.js';
import { Digests } from './digests/digests.js';
import type { Applier } from '../commands/applier.js';
import { encodeSessions } from '../sessions/table-snapshot.js';
import { storeFinalSnapshot } from './taking/final-snapshot.js';
import type { Attachment } from '../machine/attachment.js';
import { frameCheckpoint } from './format/checkpoint.js';
import { frameSnapshot } from './format/framing.js';
import { Mutex } from './mutex.js';
import { SnapshotReceiver } from './transfer/receiver.js';
import { Reload } from './transfer/reload.js';
import { isCorrupt, restoreSnapshot } from './restore.js';
import type { FoundingState, Restorable, StoredSnapshot } from './restore.js';
import { SnapshotSender } from './transfer/sender.js';
import type { SenderOptions } from './transfer/sender.js';
import { SnapshotTaker } from './taking/taker.js';
import type { BegunSnapshot, SnapshotBaseline, SnapshotKind, TakerOptions } from './taking/taker.js';
import { writeSnapshot } from './taking/write.js';

export interface SnapshotOptions extends TakerOptions, SenderOptions {
  /** Milliseconds without a chunk after which a partly received snapshot is removed. */
  readonly idleMs: number;
  /** See `RaftOptions`. */
  readonly avoidsReplay: boolean;
  readonly isTakenAtStop: boolean;
}

export interface SnapshotsHost extends Restorable {
  readonly id: NodeId;
  /** The same object for all groups of a member. */
  readonly member: object;
  readonly logger: Logger;
  readonly storage: Storage;
  readonly raft: Raft;
  readonly calls: PendingCalls;
  readonly applier: Pick<
    Applier<never, never>,
    'appliedIndex' | 'afterMarker' | 'betweenBatches' | 'isMidBatch' | 'pause' | 'resume'
  >;
  /** Queues `input` for the next step. Inputs run in the order in which they were queued. */
  enqueue(input: (now: number) => void): void;
  send(message: Message): void;
  hasProposalsInFlight(): boolean;
  /** Reports that the state machine was restored to `index`, so entries up to that index will not be applied. */
  skippedTo(index: LogIndex): void;
  /** Returns an error if this node's version is too old to apply the entries that follow the configuration. */
  validateVersion(configuration: Configuration): RaftError | undefined;
  emit<Name extends 'snapshot' | 'snapshotFailed'>(name: Name, event: NodeEvents[Name]): void;
  failed(what: string, error: unknown): void;
}

/** Coordinates taking snapshots, sending them to followers, and receiving and installing them from the leader. */
export class Snapshots {
  readonly digests: Digests;
  readonly reload: Reload;
  /** The last command that this node has applied since it started, or 0. */
  commandIndex: LogIndex = 0;
  readonly #host: SnapshotsHost;
  readonly #options: SnapshotOptions;
  /**
   * The index that a follower's next snapshot should cover. It stays fixed until the follower has installed one, even
   * across terms, so that a transfer can resume and a slow snapshot cannot cause one election after another.
   */
  readonly #wanted = new Map<NodeId, LogIndex>();
  readonly #writing = new Mutex();
  readonly #taker: SnapshotTaker;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;
  #latest: SnapshotMeta | undefined;
  #restoring: Promise<void> | undefined;
  /** Cleared one step before `#restoring`, as soon as the state is consistent again. */
  #isInconsistent = false;
  #isInstalling = false;
  #founding: Promise<unknown> | undefined;
  /** The indexes of the first snapshots for which `recovered` was called, and which was stored. A retry skips those steps. */
  readonly #founded = { recovered: 0, stored: 0 };
  #onApplied: (() => void) | undefined;
  #endRestoring: () => void = () => {};
  #isStopped = false;
  #stop: () => void = () => {};
  readonly #stopping: Promise<undefined> = new Promise((resolve) => (this.#stop = () => resolve(undefined)));

  constructor(
    host: SnapshotsHost,
    options: SnapshotOptions,
    { snapshot, needsSnapshot, firstIndex }: InitialState,
    baseline: SnapshotBaseline,
  ) {
    this.#host = host;
    this.#options = options;
    this.#latest = snapshot;
    if (needsSnapshot === true) this.#hideMachine();
    const { clock, logger, storage, raft } = host;
    const broken = (error: unknown): void => host.failed('the storage failed', error);
    this.digests = new Digests(host, this.#writing);
    this.reload = new Reload(host, () => this.#isInstalling || this.#isInconsistent);
    this.#taker = new SnapshotTaker(
      {
        clock,
        logger,
        broken,
        reserve: () => this.#writing.lock(),
        betweenBatches: (task) => host.applier.betweenBatches(task),
        appliedIndex: () => (this.#isInconsistent ? 0 : (raft.initialSnapshot?.index ?? host.applier.appliedIndex)),
        staggerFraction: (from) => this.#staggerFraction(from),
        canSync: host.machine.sync !== undefined,
        stateIndex: () => host.machine.stateIndex,
        isSending: () => this.#sender.isSending,
        canReplaceReplay: () => this.#canReplaceReplay(),
        begin: (kind) => this.#begin(kind),
        createSnapshot: (meta) => storage.createSnapshot(meta),
        taken: (meta, keepsLog) => this.#taken(meta, keepsLog),
        compact: (meta) => host.enqueue((now) => raft.snapshotTaken(meta, now)),
        notTaken: (error) => host.emit('snapshotFailed', { error }),
      },
      options,
      snapshot,
      { ...baseline, covered: this.latestIndex - firstIndex + 1 },
    );
    this.#sender = new SnapshotSender(
      {
        clock,
        logger,
        broken,
        openSnapshot: (peer) => this.#openFor(peer),
        takeSnapshot: (corrupt) => this.take(corrupt),
        send: (peer, term, chunk) => {
          const message = this.#isStopped ? undefined : raft.snapshotChunk(peer, term, chunk);
          if (message !== undefined) host.send(message);
          return message !== undefined;
        },
        failed: (peer, why) => host.enqueue((now) => raft.snapshotFailed(peer, now, why)),
        transferLeadership: () => host.enqueue((now) => raft.snapshotUnavailable(now)),
      },
      options,
    );
    this.#receiver = new SnapshotReceiver(
      {
        clock,
        logger,
        broken,
        neededIndex: () => Math.max(this.latestIndex, this.reload.index),
        reserve: () => this.#reserve(),
        createSnapshot: (meta) => storage.createSnapshot(meta),
        respond: ({ from, term, streamId }, response) =>
          host.enqueue((now) => raft.chunkReceived({ to: from, term, streamId, ...response }, now)),
        install: (meta) => this.#install(meta),
      },
      options.idleMs,
    );
  }

  get attachment(): Attachment | undefined {
    return this.#host.machine.traits.attachment;
  }

  get latestIndex(): LogIndex {
    return this.#latest?.index ?? 0;
  }

  /** The error from the last failed attempt to take a snapshot. Cleared when a snapshot is taken or installed. */
  get error(): string | undefined {
    return this.#taker.error;
  }

  /** Set while the state machine is waiting for a snapshot or being restored from one. Queries must wait for it. */
  get restoring(): Promise<void> | undefined {
    return this.#restoring;
  }

  /** Executes the snapshot-related effects of the Raft core. Called once per step. */
  execute({ compactTo, snapshotsToSend, snapshotAcks, chunks, diskFull }: Effects): void {
    const { raft } = this.#host;
    this.#sender.retain(raft.role === 'leader' ? raft.term : undefined, raft.progress);
    this.#receiver.termIs(raft.term);
    this.reload.checkLeader();
    if (this.reload.index === 0 && !this.#isInconsistent) this.#receiver.abandonThrough(raft.commitIndex);
    for (const { from, outcome, streamId, index } of snapshotAcks)
      if (outcome === 'refused' && streamId === NO_STREAM) this.#wanted.set(from, index);
    if (this.#wanted.size > 0 && raft.role === 'leader') this.#forgetServed();
    for (const { peer, term } of snapshotsToSend) this.#sender.start(peer, term);
    for (const ack of snapshotAcks) this.#sender.handleResponse(ack);
    if (chunks.length > 0) this.#receiver.receive(chunks);
    if (diskFull !== undefined) this.#taker.diskFull(diskFull);
    if (compactTo !== undefined) this.#compact(compactTo);
  }

  applied(entries: readonly Entry[]): void {
    let bytes = 0;
    for (const { data, index, type } of entries) {
      bytes += data.length;
      if (type === EntryType.command || type === EntryType.sessionCommand) this.commandIndex = index;
    }
    this.#taker.applied(entries.length, bytes);
    this.#onApplied?.();
  }

  /** Bytes of a snapshot that the follower has acknowledged; undefined when none is being sent to it. */
  sentBytes(peer: NodeId): number | undefined {
    return this.#sender.sentBytes(peer);
  }

  /** Resolves once all storage operations have finished. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#onApplied?.();
    this.digests.interrupt();
    // Abandon a restore in progress only if the state machine is not persistent. The files of a persistent one may be
    // closed after the node stops, so its restore must finish first.
    if (this.#host.machine.appliedIndex === undefined) this.#stop();
    await Promise.all([this.#taker.stop(), this.#sender.stop(), this.#receiver.stop(), this.#founding]);
  }

  /** Ends a clean stop. Call it after {@link stop} has resolved and applying has stopped. */
  async takeFinal(): Promise<void> {
    const { applier, raft } = this.#host;
    const kind = this.#options.isTakenAtStop ? 'full' : 'early';
    const isDue = kind === 'full' || (this.#taker.isDueAtStop && !applier.isMidBatch && this.#canReplaceReplay());
    if (!isDue || this.commandIndex <= this.latestIndex) return;
    // In these cases, a snapshot from another node replaces the state.
    if (this.#isInstalling || this.#isInconsistent || raft.isSwitchingCluster) return;
    const meta = await storeFinalSnapshot(this.#host, kind === 'early', () => {
      if (applier.isMidBatch) throw new Error('the state machine was still applying commands');
      return this.#begin(kind);
    });
    this.#latest = meta ?? this.#latest;
  }

  // Taking snapshots

  request(options: CallOptions, caller: PendingCall<SnapshotInfo>, isForBackup: boolean = false): void {
    const call = this.#host.calls.add(caller, options, (why) =>
      why === 'abort'
        ? new AbortedError('the call was aborted; the snapshot may still be taken', { maybeDone: true })
        : new TimeoutError('the snapshot did not finish in time; it may still be taken', { maybeDone: true }),
    );
    call.markStarted();
    this.digests.abandonAutomatic();
    // On shutdown, leave it to `PendingCalls` to reject the call, because the snapshot may already be on disk.
    this.#taker.request({
      resolve: (info) => {
        // The caller may want to copy the data directory, or to roll back to a release without checkpoints.
        if (!isForBackup) this.#taker.keep();
        call.resolve(info);
      },
      reject: (error) => void (this.#isStopped || call.reject(error)),
    });
  }

  /** Opens the stored snapshot. If that is a checkpoint or the initial state, takes a current snapshot first. */
  open(): Promise<SnapshotReader | undefined> {
    return this.#open((error) => {
      throw error;
    });
  }

  /** Opens a snapshot for a follower. One that may be empty gets a current snapshot, so that it replays no command. */
  #openFor(peer: NodeId): Promise<SnapshotReader | undefined | 'unavailable'> {
    const { logger, raft } = this.#host;
    const { matchIndex, nextIndex = 0 } = raft.progress.get(peer) ?? {};
    const mayBeEmpty = this.#options.avoidsReplay && matchIndex === 0 && nextIndex <= raft.firstIndex;
    if (mayBeEmpty && !this.#wanted.has(peer)) this.#wanted.set(peer, Math.max(1, this.commandIndex));
    const isStale = (): boolean => this.latestIndex < (this.#wanted.get(peer) ?? 0);
    return this.#taker.withoutCheckpoints(async () => {
      try {
        // The first call may get a snapshot that was already in progress.
        for (let calls = 0; calls < 2 && isStale(); calls++) await this.take(false);
      } catch {
        // The taker has reported the error. A member that replays commands is better than one that cannot join.
        if (mayBeEmpty && !this.#isStopped)
          logger('warn', `node ${peer} has to replay old commands, because there is no current snapshot`, {
            event: 'snapshot_failed',
          });
        if (this.#latest === undefined) return 'unavailable';
      }
      return this.#open(() => 'unavailable' as const);
    });
  }

  #forgetServed(): void {
    for (const peer of this.#wanted.keys()) {
      const { state, isStreaming } = this.#host.raft.progress.get(peer) ?? {};
      if (state === undefined || (state === 'replicate' && !isStreaming)) this.#wanted.delete(peer);
    }
  }

  #open<T>(notTaken: (error: unknown) => T): Promise<SnapshotReader | undefined | T> {
    const open = (): Promise<SnapshotReader | undefined> => this.#host.storage.openSnapshot();
    // A node that is waiting for a snapshot may still store the checkpoint that it could not use.
    return this.#taker.withoutCheckpoints<SnapshotReader | undefined | T>(() =>
      this.#taker.hasCheckpoint || this.#isInconsistent || this.latestIndex === 1
        ? this.take(false).then(open, notTaken)
        : open(),
    );
  }

  #appliedMeta(): SnapshotMeta {
    const { raft, applier } = this.#host;
    const index = applier.appliedIndex;
    const term = raft.termAt(index);
    if (term === undefined) throw new Error(`applied entry ${index} is missing from the log`);
    const { configuration, index: configurationIndex } = raft.configurationAt(index);
    return { index, term, configuration, configurationIndex };
  }

  #canReplaceReplay(): boolean {
    return this.attachment?.covers(this.#host.raft.firstIndex) !== false;
  }

  #begin(kind: SnapshotKind): BegunSnapshot {
    const { clock, raft, machine, sessions } = this.#host;
    const meta = raft.initialSnapshot ?? this.#appliedMeta();
    if (kind !== 'checkpoint') {
      const from = kind === 'early' ? raft.firstIndex : undefined;
      const attachment = kind === 'early' || this.#options.avoidsReplay ? this.attachment?.save(from) : undefined;
      const startedAt = clock.now();
      const bytes = frameSnapshot(encodeSessions(sessions, attachment), machine.snapshot());
      return { meta, bytes, pauseMs: clock.now() - startedAt };
    }
    const checkpoint = { stateIndex: this.#host.machine.stateIndex, synced: Promise.resolve(machine.sync?.()) };
    return { meta, checkpoint, bytes: frameCheckpoint(encodeSessions(sessions), checkpoint.stateIndex) };
  }

  #taken(meta: SnapshotMeta, keepsLog: boolean): void {
    const { applier, raft, enqueue, emit } = this.#host;
    this.#latest = meta;
    if (raft.initialSnapshot !== undefined) {
      return enqueue((now) => {
        raft.initialStateStored(true, now);
        applier.resume(meta.index);
      });
    }
    if (this.#taker.hasCheckpoint) this.#sender.snapshotReplaced();
    enqueue((now) => raft.snapshotTaken(meta, now, keepsLog));
    emit('snapshot', { index: meta.index, term: meta.term, source: 'taken' });
  }

  /**
   * Staggers snapshots so that voters take them at evenly spaced indexes. Commit latency is unaffected as long as a
   * majority is not writing a snapshot. Learners are scheduled halfway between two voters.
   */
  #staggerFraction(from: 'common' | 'leader'): number {
    const { id, raft } = this.#host;
    const { voters } = raft.configuration;
    const position = voters.includes(id) ? voters.indexOf(id) : 0.5;
    const origin = from === 'leader' ? Math.max(0, voters.indexOf(raft.leaderId ?? id)) : 0;
    const count = Math.max(1, voters.length);
    return (count - ((position - origin + count) % count)) / count;
  }

  /** Unlike {@link request}, this has no timeout. `corrupt` says that the latest snapshot cannot be reused. */
  take(corrupt: boolean): Promise<unknown> {
    if (corrupt) this.#taker.markCorrupt();
    this.digests.abandonAutomatic();
    return new Promise((resolve, reject) => this.#taker.request({ resolve, reject }));
  }

  /** Compacts the log. A full disk is not fatal, because the next compaction covers the same entries. */
  #compact(through: LogIndex): void {
    const { storage, logger, failed } = this.#host;
    storage.compact(through).catch((error: unknown) => {
      const isFull = error instanceof StorageError && error.code === 'RAFT_STORAGE_FULL';
      if (isFull)
        logger('warn', `not enough disk space to compact the log: ${error.message}`, {
          event: 'compaction_failed',
          error,
        });
      else if (!this.#isStopped) failed('the storage failed', error);
    });
  }

  // Founding a cluster

  /**
   * Stores the state as a snapshot and installs it, so that the log starts at a high index, as it does after a recovery.
   * The state is the initial one, a backup, or the result of the whole log of the cluster that this node is leaving.
   * Resolves with false if the node has received the new cluster's data in the meantime, or has failed.
   *
   * A node that is switching may have the only copy of the data. If its state machine fails, the node keeps running and
   * this rejects. The caller must then retry with the same arguments, because the node cannot return to its old cluster.
   */
  found(meta: SnapshotMeta, context: RecoveryContext, backup?: FoundingState): Promise<boolean> {
    const founding = this.#found(meta, context, backup);
    this.#founding = founding.catch(() => 'the caller gets the error');
    return founding;
  }

  async #found(meta: SnapshotMeta, context: RecoveryContext, backup: FoundingState | undefined): Promise<boolean> {
    const { raft, failed } = this.#host;
    const release = await this.#reserve();
    try {
      if (raft.isSwitchingCluster) await this.#applyWholeLog();
      else if (this.#latest !== undefined || raft.lastIndex > 0) return false;
      if (this.#isStopped) return false;
      if (backup !== undefined) {
        this.#hideMachine();
        await backup.loadInto(this.#host.machine);
      }
      if (this.#founded.stored !== meta.index) await this.#storeFirst(meta, context);
      return await this.#install(meta, { rethrows: raft.isSwitchingCluster });
    } catch (error) {
      if (this.#isStopped) return false;
      if (raft.isSwitchingCluster && !(error instanceof StorageError)) throw error;
      failed(backup ? 'restoring the backup failed' : 'storing the first snapshot of the cluster failed', error);
      return false;
    } finally {
      release();
    }
  }

  async #storeFirst(meta: SnapshotMeta, context: RecoveryContext): Promise<void> {
    const { storage, machine, sessions } = this.#host;
    // `recovered` changes the state, which from here on belongs to the new cluster.
    this.#hideMachine();
    try {
      // A JavaScript state machine may return a promise.
      if (this.#founded.recovered !== meta.index) await Promise.resolve(machine.recovered?.(meta.index, context));
      this.#founded.recovered = meta.index;
      // Drop all sessions. Their clients may have seen results that were lost, so a retry is not a first attempt.
      await writeSnapshot(storage, meta, frameSnapshot(encodeSessions(sessions.emptied()), machine.snapshot()));
      this.#founded.stored = meta.index;
    } catch (error) {
      // Local reads are now the only way to save the data.
      this.#resumeQueries();
      throw error;
    }
  }

  /** Takes `Raft.initialSnapshot`, which holds the data that a founder's state machine starts with. */
  async takeInitial(): Promise<void> {
    const { enqueue, logger, raft } = this.#host;
    logger('info', 'taking a snapshot of the on-disk state before forming the cluster');
    try {
      await this.take(false);
    } catch {
      // The taker has reported the error. A cluster can run without snapshots, so it still forms.
      if (this.#isStopped) return;
      const risk = 'if this node loses data that its state machine started with, it will differ from the other members';
      logger('error', `forming the cluster without a snapshot: ${risk}; fix the cause, and call node.snapshot()`, {
        event: 'snapshot_failed',
      });
      enqueue((now) => raft.initialStateStored(false, now));
    }
  }

  /** Resolves early if the node stops. */
  #applyWholeLog(): Promise<void> {
    const { applier, enqueue, raft } = this.#host;
    return new Promise((resolve) => {
      this.#onApplied = () => {
        if (!this.#isStopped && applier.appliedIndex < raft.lastIndex) return;
        this.#onApplied = undefined;
        resolve();
      };
      if (this.#isStopped) return resolve();
      enqueue((now) => {
        raft.commitLog(now);
        this.#onApplied?.();
      });
    });
  }

  // Installing snapshots from the leader

  /** Takes the lock for a snapshot that replaces the state, which makes any work on the current state pointless. */
  #reserve(): Promise<() => void> {
    this.#taker.interrupt();
    this.digests.interrupt();
    return this.#writing.lock();
  }

  async #install(meta: SnapshotMeta, { rethrows } = { rethrows: false }): Promise<boolean> {
    const { applier, raft, enqueue, emit, failed, skippedTo, validateVersion } = this.#host;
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
        (applier.appliedIndex === meta.index && (this.reload.index > 0 || this.#isInconsistent));
      // Race against shutdown, so that a hung `restore` cannot prevent the node from stopping.
      const stored = isNewer ? await Promise.race([this.#restore(), this.#stopping]) : undefined;
      if (this.#isStopped) return false;
      this.#latest = meta;
      this.#taker.installed(meta, stored);
      enqueue((now) => {
        raft.snapshotInstalled(meta, now);
        this.#isInstalling = false;
        applier.resume(meta.index);
        this.reload.installed(isNewer);
        if (isNewer) {
          // Queries wait until here, so that none sees the new state with the old configuration and cluster UUID.
          this.#resumeQueries();
          skippedTo(meta.index);
        }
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
    this.#latest = meta;
    enqueue((now) => raft.snapshotDamaged(now));
  }

  async #restore(): Promise<StoredSnapshot> {
    this.#hideMachine();
    const stored = await restoreSnapshot(this.#host.storage, this.#host);
    this.#isInconsistent = false;
    return stored;
  }

  #resumeQueries(): void {
    this.#restoring = undefined;
    this.#endRestoring();
  }

  /** Blocks applies and queries until a snapshot is restored, because the state may be inconsistent until then. */
  #hideMachine(): void {
    void this.#host.applier.pause();
    this.#isInconsistent = true;
    this.#restoring ??= new Promise((resolve) => (this.#endRestoring = resolve));
  }
}
