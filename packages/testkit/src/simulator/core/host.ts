import type { Entry, InstallSnapshot, LogIndex, Message, NodeId, Term } from '@raft/core';
import { Raft } from '@raft/core/consensus';
import type { Effects, LoadRequest, RaftOptions, ReadLevel } from '@raft/core/consensus';
import type { Rng } from '../shared/rng.js';
import { must } from '../shared/violation.js';
import type { Disk } from './disk.js';

export interface Proposed {
  readonly id: number;
  readonly index: LogIndex;
  readonly term: Term;
}

/** The results of one step. */
export interface Turn {
  /** Messages that were handled. */
  readonly received: readonly Message[];
  readonly effects: Effects;
  /** Commands that entered the log. */
  readonly proposed: readonly Proposed[];
  /** Commands that were refused. */
  readonly refused: readonly { readonly id: number; readonly why: string }[];
  readonly applied: readonly Entry[];
  /** Reads that started in this step. */
  readonly reads: ReadonlySet<number>;
  /** Last index of the snapshot installed in this step, if any. */
  readonly installed: LogIndex | undefined;
}

export interface TurnOptions {
  readonly rng?: Rng | undefined;
  readonly ignoreTime?: boolean;
  readonly onTime?: boolean;
}

/**
 * Drives a {@link Raft} the way `RaftNode` does. It queues events, and each step passes them to the core, flushes once
 * and applies committed entries. The owner (the simulator, a scenario or a unit test) decides when a step runs and how
 * its effects are handled.
 */
export class Host {
  readonly id: NodeId;
  readonly disk: Disk;
  readonly raft: Raft;
  appliedIndex: LogIndex;

  readonly inbox: Message[] = [];
  readonly loaded: { readonly request: LoadRequest; readonly entries: readonly Entry[] }[] = [];
  readonly proposals: { readonly id: number; readonly data: Uint8Array }[] = [];
  readonly reads: { readonly id: number; readonly level: ReadLevel }[] = [];
  /** Additional calls to make in the next step. */
  readonly calls: ((raft: Raft, now: number) => void)[] = [];
  /** The last write that the disk has reported as durable. */
  persisted = 0;
  #persistedSeen = 0;
  /** The first write that the disk has rejected since the last step. */
  refused: number | undefined;
  /** The snapshot that is being received, with the offset of the next byte. */
  #stream: { readonly key: string; readonly chunks: Uint8Array[]; offset: number } | undefined;
  #installed: LogIndex | undefined;

  constructor(options: RaftOptions, disk: Disk, now: number) {
    this.id = options.id;
    this.disk = disk;
    const initial = disk.restore();
    this.appliedIndex = disk.snapshot?.meta.index ?? 0;
    this.raft = new Raft({ ...options, storeId: disk.storeId }, initial, now);
  }

  /**
   * With `rng`, the kinds of events are handled in random order, which the core must tolerate. With `ignoreTime`,
   * deadlines are not handled. With `onTime`, the core does not treat the elapsed time as a pause of the process.
   */
  turn(now: number, { rng, ignoreTime = false, onTime = ignoreTime }: TurnOptions = {}): Turn {
    const proposed: Proposed[] = [];
    const refused: { id: number; why: string }[] = [];
    const reads = new Set(this.reads.map(({ id }) => id));
    const received = [...this.inbox];
    const steps = [
      () => this.#handMessages(now),
      () => (this.#handPersisted(now), this.#handRefused(now)),
      () => this.#handLoaded(now),
      () => ignoreTime || this.#tick(now),
      () => this.#handProposals(now, proposed, refused),
      () => this.#handReads(now),
      () => this.#handCalls(now),
    ];
    if (!onTime) this.raft.wake(now);
    for (const step of rng?.shuffled(steps) ?? steps) step();
    const effects = this.raft.flush(now);
    if (effects.write !== undefined) this.disk.write(effects.write);
    if (effects.compactTo !== undefined) this.disk.compact(effects.compactTo);
    const installed = this.#installed;
    this.#installed = undefined;
    const applied = this.#apply();
    for (const piece of effects.chunks) this.#take(piece);
    return { received, effects, proposed, refused, applied, reads, installed };
  }

  #handMessages(now: number): void {
    for (const message of this.inbox.splice(0)) this.raft.receive(message, now);
  }

  #handPersisted(now: number): void {
    if (this.persisted <= this.#persistedSeen) return;
    this.#persistedSeen = this.persisted;
    this.raft.persisted(this.persisted, now);
  }

  #handRefused(now: number): void {
    if (this.refused !== undefined) this.raft.storageFull(this.refused, now);
    this.refused = undefined;
  }

  #handCalls(now: number): void {
    for (const call of this.calls.splice(0)) call(this.raft, now);
  }

  /** Takes a snapshot of the applied state. It is durable immediately and is reported in the next step. */
  takeSnapshot(chunks: readonly Uint8Array[] = [], keepsLog: boolean = false): void {
    const index = this.appliedIndex;
    const term = this.raft.termAt(index);
    if (term === undefined || index <= (this.disk.snapshot?.meta.index ?? 0)) return;
    const { configuration, index: configurationIndex } = this.raft.configurationAt(index);
    const meta = { index, term, configuration, configurationIndex };
    this.disk.snapshot = { meta, chunks };
    this.calls.push((raft, now) => raft.snapshotTaken(meta, now, keepsLog));
  }

  /**
   * Writes a chunk of the leader's snapshot. The last chunk makes the snapshot visible and restores the state machine.
   */
  #take({ from, term, streamId, offset, data, done, snapshot }: InstallSnapshot): void {
    const key = `${from}/${term}/${streamId}`;
    if (this.#stream?.key !== key) this.#stream = { key, chunks: [], offset: 0 };
    const current = this.#stream;
    const answer = { to: from, term, streamId, index: snapshot.index };
    if (offset === current.offset) {
      current.chunks.push(data);
      current.offset += data.length;
    }
    if (!done || offset + data.length !== current.offset) {
      this.calls.push((raft, now) =>
        raft.chunkReceived({ ...answer, offset: current.offset, outcome: 'continue' }, now),
      );
      return;
    }
    if (snapshot.index > (this.disk.snapshot?.meta.index ?? 0))
      this.disk.snapshot = { meta: snapshot, chunks: current.chunks };
    this.calls.push((raft, now) => {
      // The state machine may have applied later entries meanwhile.
      if (snapshot.index > this.appliedIndex) this.#installed = this.appliedIndex = snapshot.index;
      raft.snapshotInstalled(snapshot, now);
      raft.chunkReceived({ ...answer, offset: current.offset, outcome: 'installed' }, now);
    });
  }

  #handLoaded(now: number): void {
    for (const { request, entries } of this.loaded.splice(0)) this.raft.entriesLoaded(request, entries, now);
  }

  #tick(now: number): void {
    if (now >= this.raft.deadline) this.raft.tick(now);
  }

  #handProposals(now: number, proposed: Proposed[], refused: { id: number; why: string }[]): void {
    for (const { id, data } of this.proposals.splice(0)) {
      const why = this.raft.validateProposal(data.length);
      if (why === undefined) proposed.push({ id, index: this.raft.propose(data, now), term: this.raft.term });
      else refused.push({ id, why });
    }
  }

  #handReads(now: number): void {
    for (const { id, level } of this.reads.splice(0)) this.raft.read(id, level, now);
  }

  #apply(): Entry[] {
    const applied: Entry[] = [];
    const to = this.raft.applicableIndex;
    while (this.appliedIndex < to) {
      const from = this.appliedIndex + 1;
      const cached = this.raft.cachedEntries(from, to, Number.POSITIVE_INFINITY);
      const entries = cached ?? this.disk.read(from, to, Number.POSITIVE_INFINITY);
      must(
        entries.length > 0,
        () => `${this.id} cannot apply entry ${from}: it is neither in memory nor on its disk`,
        'durability',
      );
      applied.push(...entries);
      this.appliedIndex += entries.length;
    }
    return applied;
  }
}
