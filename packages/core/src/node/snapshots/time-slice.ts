import type { Clock } from '../../clock.js';

/** Yields to the event loop periodically while a large amount of data is processed. */
export class TimeSlice {
  readonly #clock: Clock;
  readonly #maxBytes: number;
  #bytes = 0;

  /** `maxBytes` is the number of bytes to process between yields. */
  constructor(clock: Clock, maxBytes: number) {
    this.#clock = clock;
    this.#maxBytes = maxBytes;
  }

  /** Records processed bytes, and yields once `maxBytes` is reached. */
  async worked(bytes: number): Promise<void> {
    this.#bytes += bytes;
    if (this.#bytes < this.#maxBytes) return;
    this.#bytes = 0;
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
  }
}
