import { StorageError } from '@raft/core';
import { checkedChunk, joined } from '@raft/core/internal';

// The snapshot of an application's state machine and the key-value store, which members and archives both read and write:
//
//   "raft.app" | uint8 format | the application's chunks, each: uint32 length | bytes | uint32 0 | the store's snapshot
//
// The node's framing adds the checksums.

type Chunks = AsyncIterable<Uint8Array>;
interface Source {
  snapshot(): Chunks;
}

const magic = Uint8Array.from('raft.app', (letter) => letter.charCodeAt(0));
const format = 1;
const header = Uint8Array.of(...magic, format);

/** Yields nothing before it has requested the application's first chunk, so that both states are from the same index. */
export async function* writeSnapshot(app: Source, store: Source): AsyncGenerator<Uint8Array> {
  const storeChunks = store.snapshot();
  try {
    let before: Uint8Array = header;
    for await (const chunk of app.snapshot()) {
      if (checkedChunk(chunk).length === 0) continue;
      yield withLength(before, chunk.length);
      yield chunk;
      before = new Uint8Array(0);
    }
    yield withLength(before, 0);
    yield* storeChunks;
  } finally {
    await storeChunks[Symbol.asyncIterator]().return?.();
  }
}

function withLength(before: Uint8Array, length: number): Uint8Array {
  const bytes = new Uint8Array(before.length + 4);
  bytes.set(before);
  new DataView(bytes.buffer).setUint32(before.length, length, true);
  return bytes;
}

/**
 * Splits a snapshot. `app` is undefined if the snapshot predates the application's state machine. Read `app` first,
 * because reading `store` discards the rest of `app`. With `keepsFraming`, `app` includes the header and the lengths.
 */
export async function splitSnapshot(
  chunks: Chunks,
  keepsFraming: boolean = false,
): Promise<{ app: Chunks | undefined; store: Chunks }> {
  const source = chunks[Symbol.asyncIterator]();
  let buffered: Uint8Array = new Uint8Array(0);

  /** Returns false if the stream ends first. */
  async function fill(bytes: number): Promise<boolean> {
    while (buffered.length < bytes) {
      const next = await source.next();
      if (next.done === true) return false;
      buffered = buffered.length === 0 ? next.value : joined([buffered, next.value]);
    }
    return true;
  }

  async function take(min: number, max: number): Promise<Uint8Array> {
    if (!(await fill(min))) throw new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is truncated');
    const taken = buffered.subarray(0, max);
    buffered = buffered.subarray(taken.length);
    return taken;
  }

  async function* readApp(): AsyncGenerator<Uint8Array> {
    if (keepsFraming) yield header;
    for (;;) {
      const length = new Uint8Array(await take(4, 4));
      let left = new DataView(length.buffer).getUint32(0, true);
      if (keepsFraming) yield length;
      if (left === 0) return;
      while (left > 0) {
        const part = await take(1, left);
        left -= part.length;
        yield part;
      }
    }
  }

  async function* readStore(skipped?: Chunks): AsyncGenerator<Uint8Array> {
    for await (const chunk of skipped ?? []) void chunk;
    while (await fill(1)) yield await take(1, Infinity);
  }

  await fill(header.length);
  if (magic.some((byte, at) => byte !== buffered[at])) return { app: undefined, store: readStore() };
  const found = (await take(header.length, header.length)).at(-1);
  if (found !== format) throw new StorageError('RAFT_STORAGE_CORRUPT', `the snapshot has unknown format ${found}`);
  const app = readApp();
  // Hide `return`, so that the position survives a `restore` that stops reading early.
  return { app: { [Symbol.asyncIterator]: () => ({ next: () => app.next() }) }, store: readStore(app) };
}
