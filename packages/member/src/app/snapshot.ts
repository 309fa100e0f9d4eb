import { createHash } from 'node:crypto';
import { type Attachment, checkedChunk } from '@raft/core/internal';
import { nextIteration, splitSnapshot } from '@raft/service/internal';

type Chunks = AsyncIterable<Uint8Array>;
interface Source {
  snapshot(): Chunks;
}

/** Bytes to hash before yielding to the event loop. */
const sliceBytes = 256 * 1024;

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
