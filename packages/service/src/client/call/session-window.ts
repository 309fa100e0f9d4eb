import type { LogIndex } from '@raft/core';
import type { OrderedPosition } from '@raft/core/internal';
import { assert } from './assert.js';

/**
 * The cluster keeps results for this many commands, counted from the oldest in flight. The client enforces the limit
 * because the cluster would reject excess commands only after replicating them.
 */
export const maxSlots = 1024;

/** The states of a sequence number in the window. */
const completed = 0;
const inFlight = 1;
const failed = 2;

/** Assigns the sequence numbers of one session, and tracks which of them are in flight. */
export class SessionWindow {
  readonly id: LogIndex;
  /** The lowest sequence number in flight, or the next one to assign if there are none. */
  firstInFlight = 1;
  #lastSequence = 0;
  /** The state of each sequence number from `firstInFlight` on, modulo {@link maxSlots}. */
  readonly #states = new Uint8Array(maxSlots);
  readonly #fillsGaps: boolean;

  /** `fillsGaps` says whether the service has a command without effect (see `Protocol.filler`). */
  constructor(id: LogIndex, fillsGaps: boolean) {
    this.id = id;
    this.#fillsGaps = fillsGaps;
  }

  /** The window starts at the oldest command in flight, so later slots stay taken until that one completes. */
  get freeSlots(): number {
    return maxSlots - (this.#lastSequence - this.firstInFlight + 1);
  }

  take(size: number): SessionSlot {
    assert(size <= this.freeSlots, 'a session stays within its window');
    const first = this.#lastSequence + 1;
    for (let taken = 0; taken < size; taken++) this.#states[++this.#lastSequence % maxSlots] = inFlight;
    return new SessionSlot(this, first, size);
  }

  /** Call this when the slot's commands have completed, with any outcome, and will not be retried. */
  release({ sequence: first, size }: SessionSlot, hasFailed: boolean): void {
    assert(first >= this.firstInFlight && this.#states[first % maxSlots] === inFlight, 'a slot is released once');
    const state = hasFailed && this.#fillsGaps ? failed : completed;
    for (let sequence = first; sequence < first + size; sequence++) this.#states[sequence % maxSlots] = state;
    while (this.firstInFlight <= this.#lastSequence && this.#states[this.firstInFlight % maxSlots] !== inFlight)
      this.firstInFlight++;
  }

  /** Returns the start of the run of failed commands that ends just before `sequence`, or `sequence` if there is none. */
  gapStart(sequence: number): number {
    let start = sequence;
    while (start > this.firstInFlight && this.#states[(start - 1) % maxSlots] === failed) start--;
    return start;
  }
}

/** The consecutive sequence numbers of a call's commands, held from its first attempt until it completes. */
export class SessionSlot {
  readonly session: SessionWindow;
  readonly sequence: number;
  readonly size: number;

  constructor(session: SessionWindow, sequence: number, size: number) {
    this.session = session;
    this.sequence = sequence;
    this.size = size;
  }

  /** Whether all earlier commands of the session have completed. */
  get isOldest(): boolean {
    return this.sequence === this.session.firstInFlight;
  }

  /** Read this on every attempt, because the first unacknowledged sequence number advances as commands complete. */
  get position(): OrderedPosition {
    const { id, firstInFlight } = this.session;
    return { id, sequence: this.sequence, firstUnacknowledged: firstInFlight, ordered: true };
  }

  /** The first of the sequence numbers that need a filler before this slot is sent; `sequence` if none does. */
  get gapStart(): number {
    return this.session.gapStart(this.sequence);
  }

  follows(other: SessionSlot | undefined): boolean {
    return other?.session === this.session && other.sequence + other.size === this.gapStart;
  }

  /** Hands a part of the range to another call, which then releases it. */
  slice(from: number, to: number): SessionSlot {
    return new SessionSlot(this.session, this.sequence + from, to - from);
  }
}
