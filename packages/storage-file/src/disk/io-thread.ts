import { Worker } from 'node:worker_threads';
import { realTime } from '@raft/core/internal';
import { ioProgram, Operation, SLOT_FIELDS, SLOTS } from './io-program.js';
import type { Failure, SharedMemory } from './io-program.js';
import type { Calls, SystemCalls } from './system-calls.js';
import { threadPool } from './thread-pool.js';

/** Fits the largest group commit. Pages that are never used take no memory. */
const dataBytes = 4 * 1024 * 1024;
/**
 * Node.js delivers up to 1000 messages without returning to the event loop if they keep arriving, as they can when each
 * response triggers the next request. Deferring one response in this many lets timers and sockets run.
 */
const yieldEvery = 16;

interface Request {
  readonly operation: number;
  readonly fd: number;
  readonly position: number;
  /** The target of a read, or the bytes to send. */
  readonly bytes: Uint8Array;
  /** The location of the bytes in shared memory, once the request is submitted. */
  offset: number;
  readonly resolve: (result: never) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Runs system calls in order on a dedicated worker thread, so that they do not queue behind the application's work in
 * libuv's thread pool. The thread keeps the process alive only while calls are pending.
 */
export class IoThread implements SystemCalls {
  /** In Deno, each thread has its own table of descriptors. */
  readonly sharesDescriptors: boolean = !('Deno' in globalThis);
  readonly #worker: Worker;
  readonly #submitted: Int32Array;
  readonly #slots: Float64Array;
  readonly #data: Uint8Array;
  /** Submitted requests, oldest first. */
  readonly #running: Request[] = [];
  /** Requests that are waiting for a slot or for space in `#data`. */
  readonly #waiting: Request[] = [];
  /** Space in `#data` is allocated sequentially, and freed when no request is running. */
  #usedBytes = 0;
  #responses = 0;
  #stopped: Error | undefined;

  /** Resolves when the thread is ready, and rejects if it cannot start. Tests pass a `program` that injects faults. */
  static start(program: string = ioProgram): Promise<IoThread> {
    return new Promise((resolve, reject) => {
      const thread: IoThread = new IoThread(program, () => resolve(thread), reject);
    });
  }

  private constructor(program: string, onReady: () => void, onStopped: (error: Error) => void) {
    const memory: SharedMemory = {
      submitted: new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT),
      slots: new SharedArrayBuffer(SLOTS * SLOT_FIELDS * Float64Array.BYTES_PER_ELEMENT),
      data: new SharedArrayBuffer(dataBytes),
    };
    this.#submitted = new Int32Array(memory.submitted);
    this.#slots = new Float64Array(memory.slots);
    this.#data = new Uint8Array(memory.data);
    const worker = new Worker(program, {
      eval: true,
      workerData: memory,
      // Do not run the application's loaders and preloaded modules, whether from its flags or from NODE_OPTIONS.
      execArgv: [],
      env: {},
      // By default, an exiting worker closes its descriptors, whose numbers could be reused while we still write to them.
      trackUnmanagedFds: false,
    });
    this.#worker = worker;
    let isReady = false;
    let cause: Error | undefined;
    worker.on('message', (response: unknown) => {
      if (isReady) return this.#onResponse(response);
      isReady = true;
      worker.unref();
      onReady();
    });
    worker.on('error', (error: Error) => (cause = error));
    // Fail requests only after the thread has exited, so that no write can happen after its rejection.
    worker.on('exit', (code) => {
      const error = new Error(`the I/O thread stopped: ${cause?.message ?? `exit code ${code}`}`, { cause });
      this.#stopped = error;
      for (const request of [...this.#running.splice(0), ...this.#waiting.splice(0)]) request.reject(error);
      onStopped(error);
    });
  }

  /** Whether the thread has exited. All later calls fail, except that descriptors can still be closed. */
  get isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<ReturnType<Calls[Name]>> {
    if (name === 'close' && this.isStopped && this.sharesDescriptors) return threadPool.call(name, ...args);
    return this.#request(Operation.call, 0, Buffer.from(JSON.stringify([name, ...args])), 0);
  }

  read(fd: number, target: Uint8Array, position: number): Promise<number> {
    return this.#request(Operation.read, fd, target.subarray(0, dataBytes), position);
  }

  write(fd: number, source: Uint8Array, position: number, sync: boolean): Promise<number> {
    if (source.length > dataBytes) return this.#writeInParts(fd, source, position, sync);
    return this.#request(sync ? Operation.writeAndSync : Operation.write, fd, source, position);
  }

  async #writeInParts(fd: number, source: Uint8Array, position: number, sync: boolean): Promise<number> {
    for (let at = 0; at < source.length; at += dataBytes) {
      const part = source.subarray(at, at + dataBytes);
      const written = await this.write(fd, part, position + at, sync);
      if (written < part.length) return at + written;
    }
    return source.length;
  }

  #request<T>(operation: number, fd: number, bytes: Uint8Array, position: number): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#stopped !== undefined) throw this.#stopped;
      if (bytes.length > dataBytes) throw new Error(`the path is too long (${bytes.length} bytes)`);
      if (this.#running.length === 0) this.#worker.ref();
      const request = { operation, fd, position, bytes, offset: 0, resolve, reject };
      if (this.#waiting.length === 0 && this.#fits(request)) this.#submit(request);
      else this.#waiting.push(request);
    });
  }

  #fits({ bytes }: Request): boolean {
    return this.#running.length < SLOTS && this.#usedBytes + bytes.length <= dataBytes;
  }

  #submit(request: Request): void {
    const { operation, bytes } = request;
    request.offset = this.#usedBytes;
    // Copies to and from shared memory are several times faster when they are aligned.
    this.#usedBytes += Math.ceil(bytes.length / 8) * 8;
    if (operation !== Operation.read) Buffer.prototype.copy.call(bytes, this.#data, request.offset);
    const slots = this.#slots;
    const at = (Atomics.load(this.#submitted, 0) & (SLOTS - 1)) * SLOT_FIELDS;
    slots[at] = operation;
    slots[at + 1] = request.fd;
    slots[at + 2] = request.position;
    slots[at + 3] = request.offset;
    slots[at + 4] = bytes.length;
    this.#running.push(request);
    Atomics.add(this.#submitted, 0, 1);
    Atomics.notify(this.#submitted, 0);
  }

  #onResponse(response: unknown): void {
    const request = this.#running.shift();
    // The request was already rejected if the thread's exit was reported first.
    if (request === undefined) return;
    const { operation, bytes, offset, resolve, reject } = request;
    if (isFailure(response)) {
      reject(Object.assign(new Error(response.message), response.fields));
    } else {
      if (operation === Operation.read) bytes.set(this.#data.subarray(offset, offset + (response as number)));
      if (++this.#responses % yieldEvery === 0) realTime.setImmediate(() => resolve(response as never));
      else resolve(response as never);
    }
    if (this.#running.length === 0) this.#usedBytes = 0;
    while (this.#waiting.length > 0 && this.#fits(this.#waiting[0]!)) this.#submit(this.#waiting.shift()!);
    if (this.#running.length === 0) this.#worker.unref();
  }
}

function isFailure(response: unknown): response is Failure {
  return typeof response === 'object' && response !== null && 'fields' in response;
}
