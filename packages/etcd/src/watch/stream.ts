import { RaftError } from '@raft/core';
import { type HistoryBounds, minUniqueId } from '@raft/kv/internal';
import type { EtcdContext } from '../context.js';
import type { EtcdStream, StreamHandler } from '../method.js';
import type { Id } from '../wire/message.js';
import type { WatchCreateRequest, WatchRequest, WatchResponse } from '../wire/schema.js';
import type { Watch, WatchHub } from './hub.js';
import { noWatchId, WatchSender } from './sender.js';
import { selectionOf } from './selection.js';

/** How long a request waits for the leader before it continues with this member's own state. */
const leaderWaitMs = 1000;

/** Frequent, because a client can resume on another member only from a revision that is still in the history. */
const progressIntervalMs = 5000;

/** Handles the requests of one Watch call, one at a time. */
export class WatchStream implements StreamHandler<WatchRequest> {
  readonly #context: EtcdContext;
  readonly #hub: WatchHub;
  readonly #stream: EtcdStream<WatchResponse>;
  readonly #watches = new Map<Id, Watch>();
  readonly #sender: WatchSender;
  #nextId = 0;
  #progressTimer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(context: EtcdContext, hub: WatchHub, stream: EtcdStream<WatchResponse>) {
    this.#context = context;
    this.#hub = hub;
    this.#stream = stream;
    this.#sender = new WatchSender(context, hub, stream, (watch) => this.#remove(watch));
  }

  async onRequest({ createRequest, cancelRequest, progressRequest }: WatchRequest): Promise<void> {
    if (createRequest !== undefined) await this.#create(createRequest);
    else if (cancelRequest !== undefined) await this.#cancel(cancelRequest.watchId);
    else if (progressRequest !== undefined) await this.#reportProgress();
  }

  onDrain(): void {
    this.#sender.flush();
  }

  onClose(): void {
    this.#isClosed = true;
    clearInterval(this.#progressTimer);
    for (const watch of this.#watches.values()) this.#remove(watch);
    this.#sender.close();
  }

  async #create(request: WatchCreateRequest): Promise<void> {
    const bounds = await this.#bounds();
    const { latest, oldest } = bounds;
    if (this.#isClosed) return;
    const header = this.#context.header(latest);
    const selection = selectionOf(request);
    const cancelReason = selection === undefined ? 'mvcc: watcher range is empty' : this.#whyRejected(request);
    if (selection === undefined || cancelReason !== undefined) {
      this.#stream.send({ header, watchId: noWatchId, created: true, canceled: true, cancelReason: cancelReason! });
      return;
    }
    const from = firstRevision(request.startRevision, bounds);
    const watch: Watch = {
      ...selection,
      id: request.watchId === 0 ? this.#unusedId() : request.watchId,
      owner: this.#sender,
      start: from,
      from,
      found: [],
      bytes: 0,
      withPrevious: request.prevKv,
      wantsProgress: request.progressNotify,
      isLive: false,
      isQuiet: true,
      queuedBytes: 0,
      compactRevision: from < oldest ? oldest : 0,
    };
    this.#watches.set(watch.id, watch);
    this.#hub.watches++;
    if (watch.wantsProgress) {
      this.#progressTimer ??= setInterval(() => this.#sender.notifyQuiet(this.#watches.values()), progressIntervalMs);
    }
    if (watch.compactRevision === 0) this.#hub.scans.add(watch);
    this.#stream.send({ header, watchId: watch.id, created: true });
    if (watch.compactRevision !== 0 && !this.#isClosed) this.#sender.ready(watch);
  }

  #whyRejected({ watchId, key, rangeEnd }: WatchCreateRequest): string | undefined {
    if (watchId !== 0 && this.#watches.has(watchId)) return 'mvcc: duplicate watch ID provided on the WatchStream';
    const { maxKeyBytes } = this.#context.limits;
    // Clients append a byte to a key to get the next one.
    if (Math.max(key.length, rangeEnd.length) > maxKeyBytes + 1) {
      return `the key is too large (the limit is ${maxKeyBytes} bytes)`;
    }
    const { watches, maxWatches } = this.#hub;
    return watches >= maxWatches ? `too many watches on this member (the limit is ${maxWatches})` : undefined;
  }

  #unusedId(): number {
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  /** As in etcd, an unknown id gets no response. */
  async #cancel(watchId: Id): Promise<void> {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return;
    this.#remove(watch);
    this.#stream.send({ header: await this.#context.localHeader(this.#stream), watchId, canceled: true });
  }

  async #reportProgress(): Promise<void> {
    const { latest } = await this.#bounds();
    if (this.#isClosed) return;
    // Clients resume all watches of the stream after the reported revision, so it must not precede the start of any.
    const next = this.#context.header(latest).revision + 1;
    for (const { start } of this.#watches.values()) if (start > next) return;
    await this.#sender.reportProgress(this.#watches, latest);
  }

  #remove(watch: Watch): void {
    this.#watches.delete(watch.id);
    this.#hub.watches--;
    this.#hub.scans.delete(watch);
    this.#sender.forget(watch);
  }

  /** Reads through the leader, so that a watch from "now" does not report a write that was already acknowledged. */
  async #bounds(): Promise<HistoryBounds> {
    const query = { type: 'historyBounds' } as const;
    const { timeoutMs } = this.#stream;
    try {
      this.#context.service.role.checkHasLeader('linearizable');
      const options = { timeoutMs: Math.min(timeoutMs, leaderWaitMs) };
      return (await this.#context.read(query, 'linearizable', options)) as HistoryBounds;
    } catch (error) {
      // Watches do not need a leader. If the member itself has failed, the second read throws too.
      if (!(error instanceof RaftError)) throw error;
      return (await this.#context.read(query, 'local', { timeoutMs })) as HistoryBounds;
    }
  }
}

/** Returns the first revision that a watch must report. One below `oldest` cancels the watch as compacted. */
function firstRevision(requested: number, { latest, base, isBaseEmpty }: HistoryBounds): number {
  if (requested === 0) return latest + 1;
  // Clients watch from the revision in a response header. The changes of `base` itself have no details, but every
  // state that an etcd client can have read includes them.
  if (requested === base) return base + 1;
  // In etcd, revision 1 is the empty store, so clients use it to ask for every change.
  if (requested === 1 && base >= minUniqueId && isBaseEmpty) return base + 1;
  // The revision is from an earlier history that started from the clock, and this log will never reach it.
  return latest < minUniqueId && requested >= minUniqueId && requested <= Number.MAX_SAFE_INTEGER ? 0 : requested;
}
