import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import type { Output } from './log.js';

/** Delay before retrying a write when the reader's buffer is full. */
const retryMs = 20;

/**
 * Opens stderr so that a slow reader cannot block the process. Node.js writes to a terminal synchronously, so Ctrl-S
 * would stall the server. Pipe writes also block once another process that shares the pipe sets it to blocking mode, as
 * Node.js does on exit. The mode belongs to the open file description, so terminals and pipes are reopened.
 */
export function openStderr(): Output {
  // Node.js writes its own warnings here. Without an error listener, a closed pipe would crash the process.
  process.stderr.on('error', () => {});
  const isPipe = fstatSync(2).isFIFO();
  if (!isPipe && !process.stderr.isTTY) return process.stderr;
  try {
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    return new NonBlockingOutput(openSync('/proc/self/fd/2', O_WRONLY | O_NONBLOCK | O_NOCTTY));
  } catch {
    // The file exists only on Linux, and the pipe may belong to another user.
    return process.stderr;
  }
}

export class NonBlockingOutput implements Output {
  readonly #fd: number;
  /** Output that has not been written yet. */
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

  /**
   * Defined here to avoid a memory leak. A closure created inside `catch` would retain the error, whose stack retains
   * the previous timer, and therefore every earlier attempt.
   */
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
