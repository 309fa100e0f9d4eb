import type { Entry, InstallSnapshot, LogBatch, LogIndex, Message, NodeId, SnapshotMeta } from '@raft/core';
import { Raft } from '@raft/core/consensus';
import type { Effects, RaftOptions } from '@raft/core/consensus';
import { EntryType } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { Content } from '../simulator/shared/content.js';
import { concat } from '../values.js';

/** The names of messages in scripts. */
const kinds: Readonly<Record<Message['type'], string>> = {
  requestVote: 'vote',
  requestVoteResponse: 'voted',
  appendEntries: 'append',
  appendEntriesResponse: 'appended',
  installSnapshot: 'snapshot',
  installSnapshotResponse: 'installed',
  timeoutNow: 'timeoutNow',
  readIndex: 'readIndex',
  readIndexResponse: 'readAnswer',
  propose: 'forward',
  proposeResponse: 'forwarded',
};

/** All results of {@link kindOf}. */
export const messageKinds: readonly string[] = [...Object.values(kinds), 'preVote', 'preVoted'];

/** The name of a message in scripts, such as `append`. */
export function kindOf(message: Message): string {
  const kind = kinds[message.type];
  const isPreVote = (message.type === 'requestVote' || message.type === 'requestVoteResponse') && message.preVote;
  return isPreVote ? (kind === 'vote' ? 'preVote' : 'preVoted') : kind;
}

interface Write {
  readonly sequence: number;
  readonly batch: LogBatch;
}

/** The disk of a scripted node. The script decides when it completes a write. */
export class ScriptedDisk {
  storeId: string;
  durable: Content = new Content();
  unsynced: Write[] = [];
  isFrozen = false;
  isFull = false;

  constructor(storeId: string) {
    this.storeId = storeId;
  }

  /** The oldest `survivors` of the writes that were not durable survive. */
  crash(survivors: number): void {
    for (const { batch } of this.unsynced.slice(0, survivors)) this.durable.append(batch);
    this.unsynced = [];
  }
}

/** One process of a scripted node. It drives {@link Raft} as `RaftNode` does, one turn at a time. */
export class ScriptedNode {
  readonly id: NodeId;
  readonly disk: ScriptedDisk;
  readonly raft: Raft;
  /** The commands that the state machine has applied or restored from a snapshot. */
  applied: string[] = [];
  appliedIndex: LogIndex = 0;
  #stream: { readonly key: string; offset: number; readonly parts: Uint8Array[] } | undefined;

  constructor(options: RaftOptions, disk: ScriptedDisk, now: number) {
    this.id = options.id;
    this.disk = disk;
    const { hardState, base, lastIndex, entries, snapshot } = disk.durable;
    if (snapshot !== undefined) this.#restore(snapshot.meta.index, snapshot.chunks);
    const configurations = entries
      .filter((entry) => entry.type === EntryType.configuration && entry.index > this.appliedIndex)
      .map(({ index, data }) => ({ index, configuration: decodeConfiguration(data) }));
    const meta = snapshot?.meta;
    const first = meta === undefined ? [] : [{ index: meta.configurationIndex, configuration: meta.configuration }];
    this.raft = new Raft(
      options,
      {
        hardState: { ...hardState, commitIndex: Math.max(hardState.commitIndex, meta?.index ?? 0) },
        firstIndex: base.index + 1,
        lastIndex,
        terms: disk.durable.terms(),
        configurations: [...first, ...configurations],
        snapshot: meta,
      },
      now,
    );
  }

  /** Flushes once and carries out the effects on this node's disk and state machine. Returns all effects. */
  turn(now: number): Effects {
    const effects = this.raft.flush(now);
    if (effects.write !== undefined) this.disk.unsynced.push(effects.write);
    if (effects.compactTo !== undefined) this.disk.durable.compact(effects.compactTo);
    for (const request of effects.loads) {
      const entries: Entry[] = [];
      for (let index = request.from; index <= request.to; index++) {
        const entry = this.disk.durable.entry(index);
        if (entry !== undefined) entries.push(entry);
      }
      this.raft.entriesLoaded(request, entries, now);
    }
    for (const chunk of effects.chunks) this.#receive(chunk, now);
    this.#apply();
    return effects;
  }

  /** Completes the oldest write, or rejects it if the disk is full. Returns false if there is none. */
  sync(now: number): boolean {
    const write = this.disk.unsynced.shift();
    if (write === undefined) return false;
    const { entries, truncateFrom, resetTo } = write.batch;
    if (this.disk.isFull && (entries.length > 0 || truncateFrom !== undefined || resetTo !== undefined)) {
      // The writes after it would leave a gap in the log.
      this.disk.unsynced = [];
      this.raft.storageFull(write.sequence, now);
      return true;
    }
    this.disk.durable.append(write.batch);
    this.raft.persisted(write.sequence, now);
    return true;
  }

  /** Takes a snapshot of the applied state. Throws if nothing is applied. */
  snapshot(now: number): void {
    const index = this.appliedIndex;
    const term = this.raft.termAt(index);
    if (term === undefined || index === 0) throw new Error(`${this.id} has applied nothing that a snapshot could hold`);
    const { configuration, index: configurationIndex } = this.raft.configurationAt(index);
    const meta: SnapshotMeta = { index, term, configuration, configurationIndex };
    this.disk.durable.snapshot = { meta, chunks: [new TextEncoder().encode(JSON.stringify(this.applied))] };
    this.raft.snapshotTaken(meta, now);
  }

  /** The messages that carry the present snapshot to `peer`, in two chunks. */
  snapshotChunks(peer: NodeId, streamId: number): Message[] {
    const { snapshot } = this.disk.durable;
    const data = snapshot?.chunks[0];
    if (snapshot === undefined || data === undefined) return [];
    const middle = data.length >> 1;
    const parts = [
      { offset: 0, data: data.subarray(0, middle), done: false },
      { offset: middle, data: data.subarray(middle), done: true },
    ];
    return parts.flatMap(
      (part) =>
        this.raft.snapshotChunk(peer, this.raft.term, {
          ...part,
          snapshot: snapshot.meta,
          streamId,
          // No script damages data.
          checksum: 0,
        }) ?? [],
    );
  }

  #receive({ from, term, streamId, offset, data, done, snapshot: meta }: InstallSnapshot, now: number): void {
    const key = `${from}/${term}/${streamId}`;
    if (this.#stream?.key !== key) this.#stream = { key, offset: 0, parts: [] };
    const stream = this.#stream;
    if (offset === stream.offset) {
      stream.parts.push(data);
      stream.offset += data.length;
    }
    const answer = { to: from, term, streamId, index: meta.index, offset: stream.offset };
    if (!done || offset + data.length !== stream.offset)
      return this.raft.chunkReceived({ ...answer, outcome: 'continue' }, now);
    if (meta.index > (this.disk.durable.snapshot?.meta.index ?? 0)) {
      this.disk.durable.snapshot = { meta, chunks: [concat(stream.parts)] };
      if (meta.index > this.appliedIndex) this.#restore(meta.index, stream.parts);
    }
    this.raft.snapshotInstalled(meta, now);
    this.raft.chunkReceived({ ...answer, outcome: 'installed' }, now);
  }

  #restore(index: LogIndex, chunks: readonly Uint8Array[]): void {
    this.applied = JSON.parse(new TextDecoder().decode(concat(chunks))) as string[];
    this.appliedIndex = index;
  }

  #apply(): void {
    while (this.appliedIndex < this.raft.applicableIndex) {
      const index = this.appliedIndex + 1;
      const entry = this.disk.durable.entry(index);
      if (entry === undefined) throw new Error(`${this.id} cannot apply entry ${index}: it is not on the disk`);
      if (entry.type === EntryType.command) this.applied.push(new TextDecoder().decode(entry.data));
      this.appliedIndex = index;
    }
  }
}
