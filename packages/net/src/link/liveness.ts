import type { Clock, Timer } from '@raft/core';

/** A connection is checked, and pinged if necessary, this many times per timeout. */
export const checksPerTimeout = 4;

export interface MonitoredLink {
  readonly receivedBytes: number;
  /** Undefined unless a write is waiting for the operating system. Changes when it accepts more bytes. */
  readonly blockedAt: number | undefined;
  ping(): void;
  destroy(reason: string): void;
}

/**
 * Closes a connection within `timeoutMs` after the other side stops responding. Every received byte counts as a
 * response, because on a slow link the pong may be queued behind megabytes. Sent bytes count only while the send buffer
 * is full: until then the operating system accepts them whether or not anyone is listening.
 */
export class Liveness {
  readonly #link: MonitoredLink;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #pingsWhenIdle: boolean;
  #timer: Timer | undefined;
  #wrote = false;
  /** When the pending ping was sent or last moved forward in the queue; undefined if none is pending. */
  #silentSince: number | undefined;
  #receivedBytes = 0;
  #blockedAt: number | undefined;

  /** Without `pingsWhenIdle`, only a write is followed by a ping, so that an idle connection costs nothing. */
  constructor(link: MonitoredLink, clock: Clock, timeoutMs: number, pingsWhenIdle: boolean) {
    this.#link = link;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#pingsWhenIdle = pingsWhenIdle;
    if (pingsWhenIdle) this.#schedule();
  }

  /** Call after each write. */
  wrote(): void {
    this.#wrote = true;
    if (this.#timer === undefined) this.#schedule();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #schedule(): void {
    const at = this.#clock.now() + this.#timeoutMs / checksPerTimeout;
    this.#timer = this.#clock.setTimer(at, () => this.#check(at));
  }

  #check(dueAt: number): void {
    this.#timer = undefined;
    const stepMs = this.#timeoutMs / checksPerTimeout;
    const now = this.#clock.now();
    // This process was blocked, so the pong may have arrived without being read.
    if (now - dueAt > stepMs) return this.#ping();
    if (this.#link.receivedBytes !== this.#receivedBytes) this.#silentSince = undefined;
    if (this.#silentSince !== undefined) {
      // The other side may still be reading a long queue ahead of the ping.
      const { blockedAt } = this.#link;
      if (blockedAt !== undefined && blockedAt !== this.#blockedAt) this.#silentSince = now;
      this.#blockedAt = blockedAt;
      // The silence began up to one step before the ping.
      if (now - this.#silentSince < this.#timeoutMs - stepMs) return this.#schedule();
      return this.#link.destroy(`no response for ${this.#timeoutMs} ms`);
    }
    if (this.#wrote || this.#pingsWhenIdle) this.#ping();
  }

  #ping(): void {
    this.#wrote = false;
    this.#silentSince = this.#clock.now();
    this.#receivedBytes = this.#link.receivedBytes;
    this.#schedule();
    this.#link.ping();
    this.#blockedAt = this.#link.blockedAt;
  }
}
