import type { LogIndex } from '@raft/core';
import type { EtcdContext } from '../context.js';
import type { EtcdStream } from '../method.js';
import type { Encodable, Id } from '../wire/message.js';
import type { WatchResponse } from '../wire/schema.js';
import { encodeInSlices, eventsOf, eventsPerSlice } from './events.js';
import type { Watch, WatchHub, WatchOwner } from './hub.js';

/** The id in responses that are not about one watch. */
export const noWatchId = -1;

/** Limits on the changes that wait to be sent, for the member and for one stream. They are copies of the history. */
const maxQueuedBytes = 64 * 1024 * 1024;
const maxStreamBytes = 16 * 1024 * 1024;

/** What a response and each of its events count besides keys and values. */
const responseOverheadBytes = 1024;
const eventOverheadBytes = 256;

interface ProgressRequest {
  readonly revision: LogIndex;
  /** The watches that may still have unsent events up to `revision`. */
  readonly behind: Set<Watch>;
  readonly resolve: () => void;
}

/** Sends the events and progress reports of one stream, as fast as its client reads them and in bounded memory. */
export class WatchSender implements WatchOwner {
  readonly #context: EtcdContext;
  readonly #hub: WatchHub;
  readonly #stream: EtcdStream<WatchResponse>;
  readonly #remove: (watch: Watch) => void;
  /** Watches with something to send, in order. A watch that is still in the scans gets a progress notification. */
  readonly #queue = new Set<Watch>();
  /** Watches whose changes were dropped to save memory. They read them again when the queue is empty. */
  readonly #parked = new Set<Watch>();
  /** Watches whose next events must wait for the response to {@link #progress}. */
  readonly #held = new Set<Watch>();
  #progress: ProgressRequest | undefined;
  #queuedBytes = 0;
  /** The highest revision in the header of a response with events or a progress notification. */
  #reported: LogIndex = 0;
  #isFlushing = false;
  /** The connection has reserved space for a response that has not been sent. */
  #hasRoom = false;

  /** `remove` is called for a watch that ends because of compaction. */
  constructor(context: EtcdContext, hub: WatchHub, stream: EtcdStream<WatchResponse>, remove: (watch: Watch) => void) {
    this.#context = context;
    this.#hub = hub;
    this.#stream = stream;
    this.#remove = remove;
  }

  ready(watch: Watch): void {
    const bytes = watch.bytes + watch.found.length * eventOverheadBytes;
    // A stream that keeps up may always queue one response, so that slow clients cannot stall it.
    const fits =
      (this.#queuedBytes < maxStreamBytes && this.#hub.queuedBytes < maxQueuedBytes) ||
      (this.#queuedBytes === 0 && this.#stream.isWritable);
    if (fits || watch.compactRevision !== 0) {
      this.#charge(watch, bytes);
      this.#queue.add(watch);
    } else {
      watch.from = watch.found[0]!.revision;
      watch.bytes = watch.found.length = 0;
      this.#queue.delete(watch);
      this.#parked.add(watch);
    }
    this.flush();
  }

  fail(error: unknown): void {
    this.#stream.end(error);
  }

  forget(watch: Watch): void {
    for (const set of [this.#queue, this.#parked, this.#held, this.#progress?.behind]) set?.delete(watch);
    this.#charge(watch, 0);
  }

  close(): void {
    this.#endProgress();
  }

  /** Sends a progress notification for each watch that wants them and has had no events since the previous call. */
  notifyQuiet(watches: Iterable<Watch>): void {
    for (const watch of watches) {
      if (watch.wantsProgress && watch.isQuiet && watch.isLive) this.#queue.add(watch);
      watch.isQuiet = true;
    }
    this.flush();
  }

  /**
   * Reports a revision of at least `latest`, after all events up to it and before any later one. Clients resume from that
   * revision, so they would otherwise lose or repeat events. Resolves when the report is sent or the stream has closed.
   */
  reportProgress(watches: ReadonlyMap<Id, Watch>, latest: LogIndex): Promise<void> {
    return new Promise((resolve) => {
      this.#progress = { revision: Math.max(latest, this.#reported), behind: new Set(watches.values()), resolve };
      this.#hub.onAdvance.add(this.flush);
      this.flush();
    });
  }

  readonly flush = (): void => {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.#sendAll().catch((error: unknown) => this.fail(error));
  };

  async #sendAll(): Promise<void> {
    // The scan that called `ready` must not be changed while it runs.
    await Promise.resolve();
    while (this.#stream.isWritable) {
      this.#sendProgressIfDue();
      const [watch] = this.#queue;
      if (watch === undefined) {
        for (const parked of this.#parked) this.#hub.scans.add(parked);
        this.#parked.clear();
        break;
      }
      await this.#stream.whenRoom(responseOverheadBytes + watch.queuedBytes);
      this.#hasRoom = true;
      if (this.#queue.has(watch)) {
        if (watch.compactRevision !== 0) this.#sendCompacted(watch);
        else if (watch.queuedBytes === 0) this.#sendNotification(watch);
        else await this.#sendEvents(watch);
      }
      // Give unused space back, or it would block the connection's other calls while this stream is idle.
      if (this.#hasRoom) await this.#stream.whenRoom(0);
    }
    this.#isFlushing = false;
  }

  #send(response: Encodable<WatchResponse>): void {
    this.#hasRoom = false;
    this.#stream.send(response);
  }

  async #sendEvents(watch: Watch): Promise<void> {
    const { found, withPrevious } = watch;
    const through = Math.min(watch.from - 1, this.#progress?.revision ?? Infinity);
    const changes = found.filter(({ revision }) => revision <= through);
    if (changes.length === 0) {
      // Release the memory, or the watches that the report waits for might never get any.
      watch.from = found[0]!.revision;
      this.#held.add(watch);
    } else {
      // Some clients resume after the header's revision, so it must not be ahead of this watch.
      const head = { header: this.#context.header(through), watchId: watch.id };
      this.#reported = Math.max(this.#reported, through);
      const response =
        changes.length > eventsPerSlice
          ? await encodeInSlices(head, changes, withPrevious)
          : { ...head, events: eventsOf(changes, withPrevious) };
      if (this.#queue.has(watch)) this.#send(response);
      watch.from = through + 1;
      watch.isQuiet = false;
    }
    watch.bytes = found.length = 0;
    this.#charge(watch, 0);
    // The watch may have been canceled, or the stream closed, in the meantime.
    if (this.#queue.delete(watch) && !this.#held.has(watch)) this.#hub.scans.add(watch);
  }

  #sendCompacted(watch: Watch): void {
    const { id: watchId, compactRevision } = watch;
    this.#remove(watch);
    this.#send({ header: this.#context.header(compactRevision - 1), watchId, canceled: true, compactRevision });
  }

  #sendNotification(watch: Watch): void {
    this.#queue.delete(watch);
    const startsLater = watch.start > this.#context.header(this.#hub.scans.liveNext - 1).revision + 1;
    if (startsLater || this.#progress !== undefined) return;
    const revision = this.#hub.sentThrough(watch);
    this.#reported = Math.max(this.#reported, revision);
    this.#send({ header: this.#context.header(revision), watchId: watch.id });
  }

  #sendProgressIfDue(): void {
    if (this.#progress === undefined) return;
    const { revision, behind } = this.#progress;
    for (const watch of behind) {
      if (watch.compactRevision !== 0 || this.#hub.sentThrough(watch) < revision) return;
      behind.delete(watch);
    }
    this.#endProgress();
    this.#send({ header: this.#context.header(revision), watchId: noWatchId });
  }

  #endProgress(): void {
    this.#progress?.resolve();
    this.#progress = undefined;
    this.#hub.onAdvance.delete(this.flush);
    for (const watch of this.#held) this.#parked.add(watch);
    this.#held.clear();
  }

  #charge(watch: Watch, bytes: number): void {
    const added = bytes - watch.queuedBytes;
    watch.queuedBytes = bytes;
    this.#queuedBytes += added;
    this.#hub.queuedBytes += added;
  }
}
