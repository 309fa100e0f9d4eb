import type { InstallSnapshotResponse, Message, NodeId, SnapshotMeta, Term } from '@raft/core';
import type { Effects } from '@raft/core/consensus';
import { must } from '../shared/violation.js';
import type { Host } from './host.js';

const CHUNKS = 3;

interface Stream {
  readonly id: number;
  readonly term: Term;
  readonly meta: SnapshotMeta;
  offset: number;
  tries: number;
}

/** Sends snapshots the way a real node does, in three one-byte chunks. */
export class Streams {
  readonly #host: Host;
  readonly #send: (message: Message) => void;
  readonly #nextId: () => number;
  readonly #streams = new Map<NodeId, Stream>();

  /** `nextId` must not repeat a stream id after a restart. */
  constructor(host: Host, send: (message: Message) => void, nextId: () => number) {
    this.#nextId = nextId;
    this.#host = host;
    this.#send = send;
  }

  get peers(): NodeId[] {
    return [...this.#streams.keys()];
  }

  begin({ peer, term }: Effects['snapshotsToSend'][number]): void {
    const meta = this.#host.disk.snapshot?.meta;
    must(meta !== undefined, () => `${this.#host.id} cannot send a snapshot: it has none`);
    this.#streams.set(peer, { id: this.#nextId(), term, meta, offset: 0, tries: 0 });
    this.sendChunk(peer);
  }

  acknowledged({ from, streamId, offset, outcome }: InstallSnapshotResponse): void {
    const stream = this.#streams.get(from);
    if (stream?.id !== streamId) return;
    if (outcome === 'installed') this.#streams.delete(from);
    else if (outcome === 'refused') this.#fail(from);
    else if (offset > stream.offset) {
      stream.offset = offset;
      stream.tries = 0;
      this.sendChunk(from);
    }
  }

  /** Sends the first unacknowledged chunk. Also call it when a response is overdue. */
  sendChunk(peer: NodeId): void {
    const stream = this.#streams.get(peer);
    if (stream === undefined) return;
    if (stream.tries++ >= 5) return this.#fail(peer);
    const { id, term, meta, offset } = stream;
    const data = new Uint8Array(1);
    const piece = { snapshot: meta, streamId: id, offset, data, checksum: 0, done: offset + 1 >= CHUNKS };
    const message = this.#host.raft.snapshotChunk(peer, term, piece);
    if (message === undefined) this.#streams.delete(peer);
    else this.#send(message);
  }

  #fail(peer: NodeId): void {
    this.#streams.delete(peer);
    this.#host.calls.push((raft, now) => raft.snapshotFailed(peer, now));
  }
}
