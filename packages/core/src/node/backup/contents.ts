import type { Clock } from '../../clock.js';
import type { SnapshotReader } from '../../storage.js';
import type { Attachment } from '../snapshots/attachment.js';
import { CHECKSUM_BYTES, frameSnapshot } from '../snapshots/framing.js';
import { TimeSlice } from '../snapshots/time-slice.js';
import { unframeSnapshot } from '../snapshots/unframing.js';

/** Bytes to read before yielding to the event loop. */
const SLICE_BYTES = 256 * 1024;

const framedBytes = (block: Uint8Array): number => Uint32Array.BYTES_PER_ELEMENT + block.length + CHECKSUM_BYTES;

/**
 * Returns a snapshot without the parts that a restore discards, because they may hold deleted values: the session
 * table with its cached results, and the watch history. A backup begins with its size, so this measures them first.
 */
export async function backupContents(
  reader: SnapshotReader,
  origin: Uint8Array,
  attachment: Attachment | undefined,
  clock: Clock,
): Promise<{ size: number; chunks(): AsyncIterable<Uint8Array> }> {
  let tableBytes = 0;
  let inlineBytes: number;
  const firstPass = sliced(reader, clock);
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
      const secondPass = sliced(reader, clock);
      try {
        const state = await unframeSnapshot(secondPass, () => {});
        yield* frameSnapshot([origin].values(), inlineBytes > 0 ? attachment!.stripInline(state) : state);
      } finally {
        await secondPass.return();
      }
    },
  };
}

async function* sliced(reader: SnapshotReader, clock: Clock): AsyncGenerator<Uint8Array, void> {
  const slice = new TimeSlice(clock, SLICE_BYTES);
  for await (const chunk of reader.chunks()) {
    yield chunk;
    await slice.worked(chunk.length);
  }
}
