// The program that the I/O thread runs, and the memory that it shares with its parent.
//
// The parent describes a request in the next slot of a ring, puts its bytes in `data`, increments `submitted` and wakes
// the thread. The thread runs the requests in order and posts one message for each. Compared with messages in both
// directions, this takes about a quarter less CPU time, because the thread sleeps on a futex instead of an event loop.

/** A power of two, so that the ring stays aligned with `submitted` when that counter overflows. */
export const SLOTS = 64;
/** A slot holds the operation, descriptor, file position, and the offset and length of the bytes in `data`. */
export const SLOT_FIELDS = 5;

/** The bytes of a `call` are a JSON array with the name of an `fs` function and its arguments. */
export const Operation = { call: 0, read: 1, write: 2, writeAndSync: 3 } as const;

export interface SharedMemory {
  /** One 32-bit counter. */
  readonly submitted: SharedArrayBuffer;
  /** 64-bit floats, which can hold any file position. */
  readonly slots: SharedArrayBuffer;
  readonly data: SharedArrayBuffer;
}

/** The response to a failed request. Structured cloning would drop the `code` of an `Error`. */
export interface Failure {
  readonly message: string;
  readonly fields: object;
}

/**
 * A string, because bundlers do not follow references to worker files, and because minifiers and coverage tools rewrite
 * the source of a function. It is valid both as CommonJS and as an ES module. Its first message means that it is ready.
 */
export const ioProgram: string = `
const fs = process.getBuiltinModule('node:fs');
const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads');
const submitted = new Int32Array(workerData.submitted);
const slots = new Float64Array(workerData.slots);
const data = Buffer.from(workerData.data);

function run(at) {
  const operation = slots[at], fd = slots[at + 1], position = slots[at + 2];
  const offset = slots[at + 3], length = slots[at + 4];
  if (operation === ${Operation.read}) return fs.readSync(fd, data, offset, length, position);
  if (operation === ${Operation.call}) {
    const [name, ...args] = JSON.parse(data.toString('utf8', offset, offset + length));
    const result = fs[name + 'Sync'](...args);
    if (name === 'statfs') return { bavail: result.bavail, blocks: result.blocks, bsize: result.bsize, frsize: result.frsize };
    if (!name.endsWith('stat')) return result ?? 0;
    return { dev: result.dev, ino: result.ino, nlink: result.nlink, size: result.size };
  }
  const written = fs.writeSync(fd, data, offset, length, position);
  if (operation === ${Operation.writeAndSync} && written === length) fs.fdatasyncSync(fd);
  return written;
}

parentPort.postMessage(0);
for (let done = 0; ; done = (done + 1) | 0) {
  while (Atomics.load(submitted, 0) === done) Atomics.wait(submitted, 0, done);
  let response;
  try {
    response = run((done & ${SLOTS - 1}) * ${SLOT_FIELDS});
  } catch (error) {
    response = { message: error.message, fields: { ...error, code: error.code } };
  }
  parentPort.postMessage(response);
}`;
