import type { Clock, Timer } from '@raft/core';

/** More than the system accepts for a client that reads nothing: one that has taken so many bytes does read. */
export const provenReadBytes: number = 8 * 1024 * 1024;

/** All silent clients together get so many bytes of answers in a second, and half of that at once. */
const bytesPerSecond = 16 * 1024 * 1024;
const burstBytes = bytesPerSecond / 2;

export interface SilentClient {
  /** Lets further answers be made. Returns the bytes that were sent since the last call, or since the client spoke. */
  release(): number;
}

/**
 * Paces long answers to clients that may not be reading. The system accepts megabytes for each, so a server would make
 * gigabytes of answers for a crowd of them, while other clients wait.
 */
export class SilentClients {
  readonly #clock: Clock;
  readonly #waiting = new Set<SilentClient>();
  #creditBytes = burstBytes;
  #creditAt: number;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#creditAt = clock.now();
  }

  /** Releases the client when its turn has come; perhaps at once. */
  add(client: SilentClient): void {
    this.#waiting.add(client);
    if (this.#timer === undefined) this.#release();
  }

  delete(client: SilentClient): void {
    if (!this.#waiting.delete(client) || this.#waiting.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #release(): void {
    const now = this.#clock.now();
    this.#creditBytes = Math.min(burstBytes, this.#creditBytes + ((now - this.#creditAt) * bytesPerSecond) / 1000);
    this.#creditAt = now;
    for (const client of this.#waiting) {
      if (this.#creditBytes <= 0) break;
      this.#waiting.delete(client);
      const bytes = client.release();
      this.#creditBytes -= bytes;
    }
    if (this.#waiting.size === 0) return;
    this.#timer ??= this.#clock.setTimer(now + 1 - (1000 * this.#creditBytes) / bytesPerSecond, () => {
      this.#timer = undefined;
      this.#release();
    });
  }
}
