import type { Entry, InstallSnapshot, LogIndex, Message, NodeId, Term } from '@raft/core';
import type { Effects, InitialState, Raft, RaftOptions } from '@raft/core/consensus';
import { emptyConfiguration } from '../../packages/core/src/consensus/configuration.js';
import { NO_STREAM } from '../../packages/core/src/consensus/snapshot.js';
import type { RaftState } from '../../packages/core/src/consensus/state.js';
import { EntryType } from '../../packages/core/src/types.js';
import { Disk } from '../../packages/testkit/src/simulator/core/disk.js';
import type { Scenario } from './scenarios.js';
import { copy } from './values.js';

/** A node's default timing and features. The size limits are never reached, and snapshots retain no entries. */
export const defaults: Omit<RaftOptions, 'id' | 'storeId' | 'random'> = {
  heartbeatIntervalMs: 100,
  electionTimeoutMs: { min: 500, max: 1000 },
  preVote: true,
  checkQuorum: true,
  commitNoticeDelayMs: 5,
  maxMessageBytes: 1e6,
  maxInflightMessages: 256,
  maxInflightBytes: 1e6,
  maxUncommittedBytes: 1e6,
  cacheBytes: 1e6,
  retainedEntries: 0,
  retainedBytes: Infinity,
  maxClockDrift: 0.1,
  priority: 1,
  quiesce: false,
  diskRetryMs: 500,
};

export interface Setup {
  readonly Core: typeof Raft;
  readonly scenario: Scenario;
}

/** Work that a server has started and that completes later. */
export type Operation = Message | 'write' | 'install';

export interface Output {
  readonly started: Operation[];
  readonly reads: Effects['reads'][number][];
}

/** One Raft core and its disk. It carries out effects as `RaftNode` does, but holds only data that can be copied. */
export class Server {
  readonly id: NodeId;
  readonly setup: Setup;
  raft!: Raft;
  disk: Disk;
  /** Snapshots that are not stored yet. A founder writes the first one itself. */
  installs: (InstallSnapshot | 'first')[] = [];
  /** Set while a sole founder that has lost its disk has received nothing, and so cannot know that it had a cluster. */
  isUnaware = false;
  isSnapshotCorrupt = false;
  /** The disk that a revert restores. */
  diskCopy: Disk | undefined;
  /** With reverts, a snapshot's data is the term of each entry, so that the properties can see what it replaces. */
  snapshotTerms: Term[] = [];
  readmits: boolean;
  now = 0;
  lostDisks = 0;
  restarts = 0;

  constructor(id: NodeId, setup: Setup) {
    this.id = id;
    this.setup = Object.freeze(setup);
    this.disk = new Disk(id);
    if (setup.scenario.founding === 'recovered' && id === '1') {
      const configuration = { ...emptyConfiguration, voters: setup.scenario.voters, clusterUuid: 'recovered' };
      this.disk.append({ hardState: { term: 2, votedFor: undefined, commitIndex: 0 }, entries: [] });
      this.disk.snapshot = { meta: { index: 2, term: 2, configuration, configurationIndex: 2 }, chunks: [] };
    }
    this.readmits = setup.scenario.readmitWiped ?? true;
    this.restart();
  }

  get state(): RaftState {
    return this.raft['state'];
  }

  /** Whether timers follow the clock. Otherwise the clock is stopped, and any timer may fire at any time. */
  get isTimed(): boolean {
    return this.setup.scenario.bounds.clockSteps !== undefined;
  }

  restart(): void {
    const { Core, scenario } = this.setup;
    const { disk, id } = this;
    disk.crash(0);
    this.installs = [];
    // Request IDs must differ between a node's processes. Without reads, counting restarts would only multiply states.
    if (scenario.bounds.reads !== undefined) this.restarts++;
    const seed = (100 * this.restarts + 10 * this.lostDisks + Number(id)) / 1e6;
    const options = { ...defaults, ...scenario.options, id, storeId: disk.storeId, random: () => seed };
    const stored = { ...disk.restore(), needsSnapshot: this.isSnapshotCorrupt };
    this.raft = new Core(options, { ...stored, ...this.foundingOptions(stored) }, this.now);
    this.isUnaware = this.lostDisks > 0 && this.state.founding?.configuration.voters.length === 1;
    this.raft.allowContinuingAlone(scenario.continuesAlone === true);
    Object.freeze(this.state.options);
  }

  /** Decides as `RaftNode` does whether to found a cluster. */
  foundingOptions({ hardState, lastIndex }: InitialState): Partial<InitialState> {
    const { founding = {}, learners = [], rejoins, voters } = this.setup.scenario;
    if (founding === 'recovered' || !voters.includes(this.id) || (rejoins === true && this.lostDisks > 0)) return {};
    const options = founding === 'written' ? {} : founding;
    const mayHaveTerm = options.foundsFromClock || options.backupId || hardState.votedFor === this.id;
    if (lastIndex > 0 || hardState.term > (mayHaveTerm ? 1 : 0)) return {};
    return { ...options, founding: { ...emptyConfiguration, voters, learners } };
  }

  loseDisk(): void {
    this.disk = new Disk(this.id + "'".repeat(++this.lostDisks));
    this.restart();
  }

  revert(): void {
    this.disk = copy(this.diskCopy!);
    this.snapshotTerms = [];
    this.restart();
  }

  get canTakeSnapshot(): boolean {
    return !this.isSnapshotCorrupt && this.raft.applicableIndex > (this.disk.snapshot?.meta.index ?? 0);
  }

  takeSnapshot(): void {
    const { disk, now, raft } = this;
    const index = raft.applicableIndex;
    const { configuration, index: configurationIndex } = raft.configurationAt(index);
    disk.snapshot = { meta: { index, term: raft.termAt(index)!, configuration, configurationIndex }, chunks: [] };
    if (this.diskCopy !== undefined)
      this.snapshotTerms = Array.from({ length: index }, (_, position) => this.termAt(position + 1)!);
    raft.snapshotTaken(disk.snapshot.meta, now);
  }

  termAt(index: LogIndex): Term | undefined {
    return this.raft.termAt(index) ?? this.snapshotTerms[index - 1];
  }

  complete(operation: Operation): void {
    const { disk, now, raft } = this;
    if (operation === 'write') return raft.persisted(disk.sync(), now);
    this.isUnaware = false;
    if (operation !== 'install') return raft.receive(operation, now);
    const install = this.installs.shift()!;
    if (install === 'first') return this.storeFirstSnapshot();
    const { data, from: to, snapshot: meta, streamId, term } = install;
    const storedIndex = disk.snapshot?.meta.index ?? 0;
    const response = { to, term, streamId, index: meta.index, offset: 0 };
    // An older snapshot cannot replace a corrupt one, because the entries in between may be compacted.
    if (this.isSnapshotCorrupt && meta.index < storedIndex)
      return raft.chunkReceived({ ...response, index: storedIndex, outcome: 'refused' }, now);
    this.isSnapshotCorrupt = false;
    if (meta.index > storedIndex) {
      disk.snapshot = { meta, chunks: [] };
      this.snapshotTerms = [...data];
    }
    raft.snapshotInstalled(meta, now);
    raft.chunkReceived({ ...response, outcome: 'installed' }, now);
  }

  storeFirstSnapshot(): void {
    const { disk, now, raft } = this;
    if (raft.lastIndex > 0) return;
    const meta = raft.initialSnapshot ?? {
      index: 2,
      term: 1,
      configuration: raft.firstSnapshot!,
      configurationIndex: 2,
    };
    disk.snapshot = { meta, chunks: [] };
    if (meta.index === 1) raft.initialStateStored(true, now);
    else raft.snapshotInstalled(meta, now);
  }

  /** Ends a step. Disk reads complete immediately, and a snapshot is a single chunk. */
  flush(output: Output = { started: [], reads: [] }): Output {
    const { disk, now, raft, readmits } = this;
    const { readmission } = raft;
    if (readmission !== undefined && readmits) raft.changeMembership(readmission, now);
    const effects = raft.flush(now);
    if (effects.write !== undefined) {
      disk.write(effects.write);
      output.started.push('write');
    }
    if (effects.compactTo !== undefined) disk.compact(effects.compactTo);
    output.started.push(...effects.messages, ...effects.chunks.map(() => 'install' as const));
    output.reads.push(...effects.reads);
    this.installs.push(...effects.chunks);
    if ((raft.firstSnapshot ?? raft.initialSnapshot) && raft.hasDurableTerm && !this.installs.includes('first')) {
      this.installs.push('first');
      output.started.push('install');
    }
    for (const { from, outcome, streamId } of effects.snapshotAcks)
      if (outcome === 'refused' && streamId !== NO_STREAM) raft.snapshotFailed(from, now);
    for (const { peer, term } of effects.snapshotsToSend) {
      // As with a definition, the follower gets a current snapshot.
      if (this.state.options.avoidsReplay === true && this.canTakeSnapshot) this.takeSnapshot();
      const snapshot = disk.snapshot!.meta;
      const data = Uint8Array.from(this.snapshotTerms);
      const chunk = { snapshot, streamId: snapshot.index, offset: 0, data, checksum: 0, done: true };
      const message = raft.snapshotChunk(peer, term, chunk);
      if (message !== undefined) output.started.push(message);
    }
    for (const load of effects.loads) raft.entriesLoaded(load, disk.read(load.from, load.to, load.maxBytes), now);
    return effects.loads.length > 0 ? this.flush(output) : output;
  }

  entryAt(index: LogIndex): Entry | undefined {
    if (index < this.raft.firstIndex) return undefined;
    return this.raft.cachedEntries(index, index, 0)?.[0] ?? this.disk.entry(index);
  }

  /** The latest configuration in the log must be in effect, also after a truncation or a snapshot (section 6). */
  checkConfiguration(): void {
    const { configurationIndex, firstIndex, lastIndex } = this.raft;
    let index = lastIndex;
    while (index >= firstIndex && this.entryAt(index)?.type !== EntryType.configuration) index--;
    if (index < firstIndex) index = this.state.snapshot?.configurationIndex ?? 0;
    if (index !== configurationIndex)
      throw new Error(`the configuration is from entry ${configurationIndex}, not ${index}`);
  }

  /**
   * Resets values that only affect backoff, diagnostics or numbering, so that more states are equal. They are reset
   * instead of ignored, so that equal states also have equal futures, and a run can be replayed.
   */
  normalize(): void {
    const { state } = this;
    Object.assign(state.attempts, { candidacies: 0, campaigns: 0, leaderQueries: 0 });
    Object.assign(state.disk.writeTimes, { _sequence: undefined, _startedAt: 0, _latest: [], averageMs: 0 });
    Object.assign(state.disk.lag, { _write: undefined, _measuredAt: 0, _lagMs: 0, latest: undefined });
    Object.assign(state, { startTerm: 0 });
    if (state.leader !== undefined) state.leader.uncommittedSince = 0;
    for (const progress of state.leader?.progress.values() ?? []) {
      Object.assign(progress, { losesEntries: false, _probedBytes: 0 });
      if (progress.keepsAfter === undefined) progress.advancedAt = 0;
    }
    state.voteResponses.clear();
    if (state.founding !== undefined) Object.assign(state.founding, { rounds: 0, notice: undefined });
    const { stores } = state.configurations.at(state.log.commitIndex).configuration;
    for (const [id, progress] of state.leader?.progress ?? []) if (stores[id]) progress.storeSeenAt = 0;
    for (const id of Object.keys(stores)) state.verifiedStores.delete(id);
    if (state.leaderCommit <= state.log.commitIndex) state.leaderCommit = 0;
    // No run is idle for long enough to write the commit index alone. The simulator covers that write.
    state.wroteAt = Infinity;
    if (this.disk.unsynced.length === 0) {
      state.writeSequence = state.persistedSequence = state.hardStateSequence = 0;
      state.disk.awaitedSequence = state.disk.rejectedSequence = 0;
    }
    if (this.isTimed) return;
    // Safety must not depend on clocks, so every promise to a leader has already expired.
    Object.assign(state, { leaderContactAt: -Infinity, promisedAt: -Infinity, earlierPromiseEndsAt: -Infinity });
    state.drawElectionTimeout();
  }
}
