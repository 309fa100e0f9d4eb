import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import type { Output } from './log.js';

/** Milliseconds until a reader that had no room is tried again. */
const retryMs = 20;

/**
 * Opens stderr for a log whose reader must not hold up the process. Node.js waits for a terminal, which stands still
 * after Ctrl-S. It waits for a pipe too, once another program that shares the pipe has made it blocking, as Node.js
 * itself does when it ends. Therefore both are opened anew, because that mode belongs to each opening.
 */
export function openStderr(): Output {
  // Node.js writes its own warnings here. Without a listener, a reader that has ended would end the process.
  process.stderr.on('error', () => {});
  // Without `bigint`, Node.js 20 no longer resolves links when it imports a module.
  const isPipe = fstatSync(2, { bigint: true }).isFIFO();
  if (!isPipe && !process.stderr.isTTY) return process.stderr;
  try {
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    return new NonBlockingOutput(openSync('/proc/self/fd/2', O_WRONLY | O_NONBLOCK | O_NOCTTY));
  } catch {
    // Other systems than Linux have no such file, and a pipe may belong to another user.
    return process.stderr;
  }
}

export class NonBlockingOutput implements Output {
  readonly #fd: number;
  /** What the reader has not taken yet. */
  #waiting: Uint8Array[] = [];
  #written: (() => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  #onError = (): void => {};
  writableLength = 0;

  constructor(fd: number) {
    this.#fd = fd;
  }

  on(_event: 'error', listener: () => void): void {
    this.#onError = listener;
  }

  write(text: string, done?: () => void): boolean {
    const bytes = Buffer.from(text);
    this.#waiting.push(bytes);
    this.writableLength += bytes.length;
    if (done !== undefined) this.#written.push(done);
    if (this.#timer === undefined) this.#flush();
    return this.writableLength === 0;
  }

  /** A function that is made within `catch` would keep the error, its stack the timer before, and so every attempt. */
  readonly #retry = (): void => this.#flush();

  #flush(): void {
    this.#timer = undefined;
    try {
      for (let [bytes] = this.#waiting; bytes !== undefined; [bytes] = this.#waiting) {
        const count = bytes.length === 0 ? 0 : writeSync(this.#fd, bytes);
        this.writableLength -= count;
        if (count === bytes.length) this.#waiting.shift();
        else this.#waiting[0] = bytes.subarray(count);
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') {
        this.#timer = setTimeout(this.#retry, retryMs).unref();
        return;
      }
      this.#waiting = [];
      this.writableLength = 0;
      this.#onError();
    }
    const written = this.#written;
    this.#written = [];
    for (const done of written) done();
  }
}
