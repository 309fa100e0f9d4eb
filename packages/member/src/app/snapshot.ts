import { createHash } from 'node:crypto';
import { StorageError } from '@raft/core';
import { type Attachment, checkedChunk } from '@raft/core/internal';
import { nextIteration } from '@raft/service/internal';
import { startsWith } from './formats.js';

// The snapshot of both state machines:
//
//   "raft.app" | uint8 format | the application's chunks, each: uint32 length | bytes | uint32 0 | the store's snapshot
//
// The node's framing adds the checksums.

type Chunks = AsyncIterable<Uint8Array>;
interface Source {
  snapshot(): Chunks;
}

const magic = Buffer.from('raft.app');
const format = 1;
const header = Buffer.concat([magic, Uint8Array.of(format)]);
/** Bytes to hash before yielding to the event loop. */
const sliceBytes = 256 * 1024;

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
  const bytes = Buffer.concat([before], before.length + 4);
  bytes.writeUInt32LE(length, before.length);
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
      buffered = buffered.length === 0 ? next.value : Buffer.concat([buffered, next.value]);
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
      const length = Buffer.from(await take(4, 4));
      if (keepsFraming) yield length;
      let left = length.readUInt32LE();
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
  if (!startsWith(buffered, magic)) return { app: undefined, store: readStore() };
  const found = (await take(header.length, header.length)).at(-1);
  if (found !== format) throw new StorageError('RAFT_STORAGE_CORRUPT', `the snapshot has unknown format ${found}`);
  const app = readApp();
  // Hide `return`, so that the position survives a `restore` that stops reading early.
  return { app: { [Symbol.asyncIterator]: () => ({ next: () => app.next() }) }, store: readStore(app) };
}

/** Adapts the store's attachment to snapshots of both state machines. */
export function composedAttachment(ofStore: Attachment): Attachment {
  return {
    ...ofStore,
    measureInline: async (chunks) => ofStore.measureInline((await splitSnapshot(chunks)).store),
    async *stripInline(chunks) {
      const { app, store } = await splitSnapshot(chunks, true);
      yield* app ?? [];
      yield* ofStore.stripInline(store);
    },
  };
}

/** Hashes each state separately, because the snapshot depends on the application's chunk boundaries. */
export async function digestOf(app: Source & { digest?(): unknown }, store: Source): Promise<string> {
  const hashes = [hashOf(ownDigest(store)), hashOf(ownDigest(app))];
  // Wait for both even if one fails, so that no stream stays open.
  await Promise.allSettled(hashes);
  return (await Promise.all(hashes)).join();
}

async function* ownDigest(machine: Source & { digest?(): unknown }): AsyncGenerator<Uint8Array> {
  if (machine.digest === undefined) return yield* machine.snapshot();
  const value = await machine.digest();
  if (typeof value === 'string') yield Buffer.from(value);
  else if (ArrayBuffer.isView(value)) yield value as Uint8Array;
  else throw new TypeError(`digest must return a string or a Uint8Array, not ${typeof value}`);
}

async function hashOf(chunks: Chunks): Promise<string> {
  const hash = createHash('sha256');
  let sinceYield = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < checkedChunk(chunk).length; at += sliceBytes) {
      const part = chunk.subarray(at, at + sliceBytes);
      hash.update(part);
      sinceYield += part.length;
      if (sinceYield < sliceBytes) continue;
      sinceYield = 0;
      await nextIteration();
    }
  }
  return hash.digest('hex');
}
