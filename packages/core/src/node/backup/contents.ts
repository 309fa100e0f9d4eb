import type { Clock } from '../../clock.js';
import type { SnapshotReader } from '../../storage.js';
import type { Attachment } from '../machine/attachment.js';
import { CHECKSUM_BYTES, frameSnapshot } from '../snapshots/format/framing.js';
import { TimeSlice } from '../snapshots/time-slice.js';
import { unframeSnapshot, verifiedChunks } from '../snapshots/format/unframing.js';

/** Bytes to read before yielding to the event loop. */
const SLICE_BYTES = 256 * 1024;
/** The version, and the empty block that ends the session table. */
const EMPTY_TABLE_BYTES = 12;

const framedBytes = (block: Uint8Array): number => Uint32Array.BYTES_PER_ELEMENT + block.length + CHECKSUM_BYTES;

/**
 * Returns a snapshot without the parts that a restore discards, because they may hold deleted values: the session
 * table with its cached results, and the watch history. A backup begins with its size, so this measures them first.
 * Each chunk is valid only until the next one is requested.
 */
export async function backupContents(
  reader: SnapshotReader,
  origin: Uint8Array,
  attachment: Attachment | undefined,
  clock: Clock,
): Promise<{ size: number; chunks(): AsyncIterable<Uint8Array> }> {
  let tableBytes = 0;
  let inlineBytes: number;
  const firstPass = sliced(reader.chunks(), clock);
  try {
    const state = await unframeSnapshot(firstPass, (block) => {
      tableBytes += framedBytes(block);
    });
    inlineBytes = (await attachment?.measureInline(state)) ?? 0;
  } finally {
    await firstPass.return();
  }
  return {
    size: reader.size - tableBytes - inlineBytes + framedBytes(origin),
    async *chunks() {
      // `stripInline` may hold on to chunks.
      const secondPass = sliced(verifiedChunks(reader, inlineBytes === 0), clock);
      try {
        const state = range(secondPass, EMPTY_TABLE_BYTES + tableBytes, reader.size - CHECKSUM_BYTES);
        yield* frameSnapshot([origin].values(), inlineBytes > 0 ? attachment!.stripInline(state) : state);
      } finally {
        await secondPass.return();
      }
    },
  };
}

/** Yields the bytes from `start` up to `end`, but reads the whole stream. */
async function* range(chunks: AsyncIterable<Uint8Array>, start: number, end: number): AsyncGenerator<Uint8Array> {
  let at = 0;
  for await (const chunk of chunks) {
    const part = chunk.subarray(Math.max(0, start - at), Math.max(0, end - at));
    at += chunk.length;
    if (part.length > 0) yield part;
  }
}

async function* sliced(chunks: AsyncIterable<Uint8Array>, clock: Clock): AsyncGenerator<Uint8Array, void> {
  const slice = new TimeSlice(clock, SLICE_BYTES);
  for await (const chunk of chunks) {
    yield chunk;
    await slice.worked(chunk.length);
  }
}
