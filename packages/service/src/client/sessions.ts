import { type Clock, type LogIndex, RaftError, type SessionPosition } from '@raft/core';

export interface SessionsOptions {
  readonly clock: Clock;
  /** Milliseconds without a command after which `keep` is called. */
  readonly keepAliveMs: number;
  open(): Promise<LogIndex>;
  /** Keeps a session from expiring. */
  keep(id: LogIndex): Promise<unknown>;
}

/** The consecutive sequence numbers of a call's commands, held from its first attempt until it completes. */
export interface CommandSlot {
  /** Read this on every attempt, because the first unacknowledged sequence number advances as commands complete. */
  readonly position: SessionPosition;
  /** Hands a part of the range to another call, which then releases it. */
  slice(from: number, to: number): CommandSlot;
  /** Marks the session as expired, so that later commands open a new one. */
  expireSession(): void;
  /** Frees the slot. Call this when the command has completed, with any outcome, and will not be retried. */
  release(): void;
}

/** A command waiting for a slot. The granted slot is stored in `slot`. */
interface Waiter {
  /** The number of sequence numbers that it needs. */
  readonly size: number;
  slot: CommandSlot | undefined;
}

/**
 * The cluster keeps results for this many commands, counted from the oldest in flight. The client enforces the limit
 * because the cluster would reject excess commands only after replicating them.
 */
const maxSlots = 1024;

/** Manages one session at a time, opening it on the first command and again after it expires. */
export class Sessions {
  readonly #options: SessionsOptions;
  #current: ClientSession | undefined;
  #opening: Promise<void> | undefined;
  #isClosed = false;

  constructor(options: SessionsOptions) {
    this.#options = options;
  }

  /** Undefined while no session is open. */
  get id(): LogIndex | undefined {
    return this.#current?.id;
  }

  /** Returns undefined if no session is open or no slot is free. In that case, call {@link wait}. */
  takeSlot(size: number): CommandSlot | undefined {
    return this.#current?.takeSlot(size);
  }

  /**
   * Resolves when the waiter has a slot, or must retry because a session opened or ended. Rejects if opening a session
   * fails; all waiters share one attempt.
   */
  wait(waiter: Waiter): Promise<void> {
    if (this.#current !== undefined) return this.#current.wait(waiter);
    this.#opening ??= this.#open().finally(() => {
      this.#opening = undefined;
    });
    return this.#opening;
  }

  stopWaiting(waiter: Waiter): void {
    this.#current?.stopWaiting(waiter);
  }

  close(): void {
    this.#isClosed = true;
    this.drop();
  }

  /** Abandons the session. The next command opens a new one. */
  drop(): void {
    this.#current?.end();
    this.#current = undefined;
  }

  async #open(): Promise<void> {
    const id = await this.#options.open();
    if (this.#isClosed) return;
    const session: ClientSession = new ClientSession(id, this.#options, () => {
      session.end();
      if (this.#current === session) this.#current = undefined;
    });
    this.#current = session;
  }
}

class ClientSession {
  readonly id: LogIndex;
  readonly #options: SessionsOptions;
  readonly #expired: () => void;
  #lastSequence = 0;
  /** 1 for the commands in flight, at their sequence numbers modulo {@link maxSlots}. */
  readonly #inFlight = new Uint8Array(maxSlots);
  /** The lowest sequence number in flight, or the next one to assign if there are none. */
  firstInFlight = 1;
  /** Waiting commands and their wake-up functions, in FIFO order. New commands cannot skip the queue. */
  readonly #waiting = new Map<Waiter, () => void>();
  #usedAt: number;
  #timer: ReturnType<Clock['setTimer']>;

  /** `expired` runs when the cluster has dropped the session. */
  constructor(id: LogIndex, options: SessionsOptions, expired: () => void) {
    this.id = id;
    this.#options = options;
    this.#expired = expired;
    this.#usedAt = options.clock.now();
    this.#timer = this.#scheduleKeepAlive();
  }

  takeSlot(size: number): CommandSlot | undefined {
    return this.#waiting.size > 0 || this.#takenSlots + size > maxSlots ? undefined : this.#nextSlot(size);
  }

  #nextSlot(size: number): CommandSlot {
    const first = this.#lastSequence + 1;
    for (let taken = 0; taken < size; taken++) this.#inFlight[++this.#lastSequence % maxSlots] = 1;
    return new Slot(this, first, size);
  }

  /** Frees the slots of completed commands. */
  release(first: number, size: number): void {
    for (let sequence = first; sequence < first + size; sequence++) this.#inFlight[sequence % maxSlots] = 0;
    while (this.firstInFlight <= this.#lastSequence && this.#inFlight[this.firstInFlight % maxSlots] === 0)
      this.firstInFlight++;
    this.#usedAt = this.#options.clock.now();
    // Wait until half of the slots are free, so that waiting commands resume in large batches.
    if (this.#waiting.size > 0 && this.#takenSlots <= maxSlots / 2) this.#grantSlots();
  }

  expire(): void {
    this.#expired();
  }

  /** The size of the window that starts at the oldest in-flight command. Later slots stay taken until it completes. */
  get #takenSlots(): number {
    return this.#lastSequence - this.firstInFlight + 1;
  }

  wait(waiter: Waiter): Promise<void> {
    return new Promise((wake) => this.#waiting.set(waiter, wake));
  }

  stopWaiting(waiter: Waiter): void {
    this.#waiting.delete(waiter);
  }

  /**
   * Wakes only the commands that get a slot. Waking all of them would slow the client as the queue grows, and it would
   * never catch up.
   */
  #grantSlots(): void {
    for (const [waiter, wake] of this.#waiting) {
      if (this.#takenSlots + waiter.size > maxSlots) return;
      this.#waiting.delete(waiter);
      waiter.slot = this.#nextSlot(waiter.size);
      wake();
    }
  }

  end(): void {
    this.#timer.cancel();
    for (const wake of this.#waiting.values()) wake();
    this.#waiting.clear();
  }

  #scheduleKeepAlive(): ReturnType<Clock['setTimer']> {
    return this.#options.clock.setTimer(this.#usedAt + this.#options.keepAliveMs, () => {
      const { clock, keepAliveMs, keep } = this.#options;
      if (clock.now() - this.#usedAt >= keepAliveMs) {
        this.#usedAt = clock.now();
        keep(this.id).catch((error: unknown) => {
          // Ignore other errors. The next keep-alive retries, and a command will detect an expired session.
          if (error instanceof RaftError && error.code === 'RAFT_SESSION_EXPIRED') this.#expired();
        });
      }
      this.#timer = this.#scheduleKeepAlive();
    });
  }
}

class Slot implements CommandSlot {
  readonly #session: ClientSession;
  readonly #sequence: number;
  readonly #size: number;

  constructor(session: ClientSession, sequence: number, size: number) {
    this.#session = session;
    this.#sequence = sequence;
    this.#size = size;
  }

  get position(): SessionPosition {
    const { id, firstInFlight } = this.#session;
    return { id, sequence: this.#sequence, firstUnacknowledged: firstInFlight };
  }

  slice(from: number, to: number): CommandSlot {
    return new Slot(this.#session, this.#sequence + from, to - from);
  }

  expireSession(): void {
    this.#session.expire();
  }

  release(): void {
    this.#session.release(this.#sequence, this.#size);
  }
}
