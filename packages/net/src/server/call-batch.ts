import type { EncodedCall } from '@raft/proto/internal';
import { DecodeError } from '@raft/proto';
import { decodeCalls, WireReader } from '@raft/proto/internal';

/** The default number of in-flight requests on a channel, plus one cancellation for each. */
export const maxBatchCalls = 131_072;

/** An empty call is a tag and a length. */
const minCallBytes = 2;

/**
 * Decodes a client's CallBatch. The calls are counted first, because a decoded call takes about 100 times its minimum
 * encoded size, so one frame of empty calls could exhaust the heap. Throws {@link DecodeError}.
 */
export function decodeCallBatch(bytes: Uint8Array): EncodedCall[] {
  if (bytes.length > maxBatchCalls * minCallBytes) {
    const batch = new WireReader(bytes);
    for (let calls = 0; !batch.done; calls++) {
      if (calls === maxBatchCalls)
        throw new DecodeError(`a batch has more than ${maxBatchCalls} calls; split it into smaller batches`);
      batch.skip(batch.varint() % 8);
    }
  }
  return decodeCalls(bytes);
}
