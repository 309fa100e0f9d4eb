import { writeVarint } from '@raft/proto/internal';
import { batchTag, encodeBatchResponse } from '../../src/wire/batch.js';
import { headerBytes, type RequestHeader, writeHeader } from '../../src/wire/request.js';

/** Encodes a batch of commands that are already serialized. */
export function encodeBatch(header: RequestHeader, commands: readonly Uint8Array[], tag = batchTag): Uint8Array {
  // A request lists its commands as a response lists its outcomes, and both batch tags take two bytes.
  const field = encodeBatchResponse(commands);
  const start = headerBytes(header);
  const out = new Uint8Array(start + field.length);
  writeHeader(out, header);
  out.set(field, start);
  writeVarint(out, start, tag);
  return out;
}
