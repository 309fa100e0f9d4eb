import { EntryType } from '@raft/core';
import type { Message, NodeId } from '@raft/core';
import { joined } from '@raft/core/internal';
import type { Effects, RaftOptions } from '@raft/core/consensus';
import type { Disk } from '../simulator/core/disk.js';
import { Host } from '../simulator/core/host.js';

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

/** One process of a scripted node. Its state machine is the list of the commands that it has applied. */
export class ScriptedNode extends Host {
  applied: string[] = [];

  constructor(options: RaftOptions, disk: Disk, now: number) {
    super(options, disk, now);
    this.#restore();
  }

  /** Runs one step without handling deadlines, and returns its effects. Disk reads complete by the next step. */
  step(now: number): Effects {
    const { effects, installed, applied } = this.turn(now, { ignoreTime: true });
    for (const request of effects.loads)
      this.loaded.push({ request, entries: this.disk.read(request.from, request.to, Number.POSITIVE_INFINITY) });
    if (installed !== undefined) this.#restore();
    for (const { type, data } of applied)
      if (type === EntryType.command) this.applied.push(new TextDecoder().decode(data));
    return effects;
  }

  /** Completes the oldest write, or rejects it if the disk is full. Returns false if there is none. */
  sync(): boolean {
    const write = this.disk.unsynced[0];
    if (write === undefined) return false;
    const { entries, truncateFrom, resetTo } = write.batch;
    if (this.disk.isFull && (entries.length > 0 || truncateFrom !== undefined || resetTo !== undefined)) {
      // Discard the later writes, which would leave a gap in the log.
      this.disk.unsynced.length = 0;
      this.refused = write.sequence;
    } else this.persisted = this.disk.sync();
    return true;
  }

  /** Takes a snapshot of the applied state. Throws if nothing is applied. */
  snapshot(): void {
    if (this.appliedIndex === 0)
      throw new Error(`node ${this.id} cannot take a snapshot: no entries have been applied`);
    this.takeSnapshot([new TextEncoder().encode(JSON.stringify(this.applied))]);
  }

  /** Returns the messages that send the current snapshot to `peer` in two chunks. */
  snapshotChunks(peer: NodeId, streamId: number): Message[] {
    const { snapshot } = this.disk;
    if (snapshot === undefined) return [];
    const data = joined(snapshot.chunks);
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
          // Scripts never corrupt data, so no real checksum is needed.
          checksum: 0,
        }) ?? [],
    );
  }

  #restore(): void {
    const chunks = this.disk.snapshot?.chunks;
    if (chunks !== undefined) this.applied = JSON.parse(new TextDecoder().decode(joined(chunks))) as string[];
  }
}
