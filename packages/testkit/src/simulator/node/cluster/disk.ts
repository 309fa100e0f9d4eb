import type { EventQueue } from '../../shared/event-queue.js';
import { Content } from '../../shared/content.js';
import type { Corruption } from '../../shared/content.js';
import type { Rng, Range } from '../../shared/rng.js';
import type { Mirror } from './mirror.js';

export interface DiskProfile {
  /** Duration of an fsync in milliseconds. */
  readonly syncMs: Range;
  /** Duration of reading entries or a chunk of a snapshot, in milliseconds. */
  readonly readMs: Range;
}

/** The storage operations that can be made to fail. */
export const diskOperations = [
  'open',
  'append',
  'entries',
  'compact',
  'createSnapshot',
  'write',
  'commit',
  'openSnapshot',
  'read',
  'close',
] as const;

export type DiskOperation = (typeof diskOperations)[number];

export interface DiskWrite {
  /** Whether a crash can tear the write, which the next start must then repair. */
  readonly canTear: boolean;
  readonly apply: (content: Content) => void;
  readonly done: () => void;
  /** Replays the write on the mirror once it is durable. */
  readonly mirror?: (mirror: Mirror) => void;
}

export interface CrashReport {
  readonly lost: number;
  readonly survived: number;
  readonly torn: boolean;
}

/**
 * A simulated disk, which survives the processes that use it. A crash may lose writes that were not synced, the latest
 * first.
 */
export class NodeDisk {
  readonly profile: DiskProfile;
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  /** Identity of the storage on this disk. It changes when the disk is replaced. */
  storeId: string;
  /** The data that survives a crash. */
  durable: Content = new Content();
  /** The data with all writes so far, synced or not. */
  written: Content = new Content();
  /** The data on the disks that this one replaced, by store id. A leader may have counted it toward a commit. */
  readonly lost: Map<string, Content> = new Map();
  #unsynced: DiskWrite[] = [];
  #isSyncing = false;
  #stalls = 0;
  /** Number of crashes so far. A sync that began before a crash never completes. */
  #crashes = 0;
  /** Factor by which all operations are slower than in the profile. */
  slowness = 1;
  /** Replaces the profile's fsync latency. */
  fixedSyncMs: number | undefined;
  isFull = false;
  /** Whether a full disk still has reserved space for the hard state. */
  hasReserve = true;
  /** The kind of operation that will fail on its next call. */
  failing: DiskOperation | undefined;
  /** Corruption to inject into the next committed snapshot. */
  nextCorruption: Corruption | undefined;
  /** Repairs that the storage reports at its next start. */
  repairs: string[] = [];
  /** A storage under test, which must hold the same data. */
  mirror: Mirror | undefined;
  /** The storage that has locked the disk. */
  owner: object | undefined;

  constructor(profile: DiskProfile, agenda: EventQueue, rng: Rng) {
    this.profile = profile;
    this.#agenda = agenda;
    this.#rng = rng;
    this.storeId = `store-${rng.seed().toString(16)}`;
  }

  get unsynced(): number {
    return this.#unsynced.length;
  }

  get isStalled(): boolean {
    return this.#stalls > 0;
  }

  delay(range: Range): number {
    return this.#rng.within(range) * this.slowness;
  }

  /** Queues a write after the earlier ones. It calls `done` once the write is durable. */
  write(write: DiskWrite): void {
    write.apply(this.written);
    this.#unsynced.push(write);
    this.#sync();
  }

  stall(): void {
    this.#stalls++;
  }

  free(): void {
    this.#stalls = Math.max(0, this.#stalls - 1);
    this.#sync();
  }

  /** Simulates a power failure. A random prefix of the unsynced writes survives, and the write after it may be torn. */
  crash(): CrashReport {
    this.#crashes++;
    this.#isSyncing = false;
    const unsynced = this.#unsynced;
    const survived = this.#rng.whole(0, unsynced.length);
    for (const write of unsynced.slice(0, survived)) this.#settle(write);
    this.mirror?.crash();
    const torn = unsynced[survived]?.canTear === true && this.#rng.chance(0.7);
    if (torn) this.repairs.push('truncated a write that was torn by a crash');
    this.#unsynced = [];
    this.written = this.durable.copy();
    this.owner = undefined;
    return { lost: unsynced.length - survived, survived, torn };
  }

  /** Whether a snapshot on the disk is corrupt, or the next one will be. */
  get hasCorruptSnapshot(): boolean {
    return (
      [this.durable, this.written].some(({ snapshot }) => snapshot?.corruption !== undefined) ||
      this.nextCorruption !== undefined
    );
  }

  /** Replaces the disk by an empty one. Its storage gets a new identity, by which the cluster detects the loss. */
  wipe(): void {
    this.crash();
    this.failing = undefined;
    this.lost.set(this.storeId, this.durable);
    this.durable = new Content();
    this.written = new Content();
    this.repairs = [];
    this.nextCorruption = undefined;
    this.mirror?.wipe();
    this.storeId = `store-${this.#rng.seed().toString(16)}`;
  }

  /** Runs one sync at a time. Writes that arrive meanwhile share the next one (group commit). */
  #sync(): void {
    const count = this.#unsynced.length;
    if (this.#isSyncing || this.isStalled || count === 0) return;
    this.#isSyncing = true;
    const crashes = this.#crashes;
    this.#agenda.after(this.fixedSyncMs ?? this.delay(this.profile.syncMs), () => {
      if (crashes !== this.#crashes) return;
      this.#isSyncing = false;
      const synced = this.#unsynced.splice(0, count);
      for (const write of synced) this.#settle(write);
      const end = (): void => {
        for (const { done } of synced) done();
        this.#sync();
      };
      // The simulation waits for the mirror before it runs the next event.
      if (this.mirror === undefined) end();
      else this.#agenda.after(0, () => crashes === this.#crashes && end());
    });
  }

  #settle({ apply, mirror }: DiskWrite): void {
    apply(this.durable);
    if (this.mirror !== undefined) mirror?.(this.mirror);
  }
}

/** The name of the coverage counter for failures of this operation. */
export const errorsAt = (operation: DiskOperation): `errorsAt${Capitalize<DiskOperation>}` =>
  `errorsAt${operation[0]?.toUpperCase()}${operation.slice(1)}` as `errorsAt${Capitalize<DiskOperation>}`;
