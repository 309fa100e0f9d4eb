import { InvalidArgumentError, type ReadLevel } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { decodeMessage, WireReader } from '@raft/proto/internal';
import { readLevelFrom } from '@raft/service/internal';

const noKey = new Uint8Array(0);

/** Reads a serialized GetRequest. Throws {@link DecodeError}. */
export function parseGet(body: Uint8Array): { readonly key: Uint8Array; readonly level: ReadLevel } {
  const reader = new WireReader(body);
  let key: Uint8Array = noKey;
  let level: ReadLevel = 'linearizable';
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === 0x0a) key = reader.bytes();
    else if (tag === 0x12) level = readLevelFrom(decodeMessage(kvV1.ReadLevel, reader.bytes(), 'read level'));
    else reader.skip(tag % 8);
  }
  return { key, level };
}

/**
 * Limits the repeated fields of a serialized message, where `names[0]` describes field 1, and so on. Call this before
 * decoding, which turns every two bytes of empty elements into an object. Throws {@link InvalidArgumentError} and
 * {@link DecodeError}.
 */
export function checkRepeated(body: Uint8Array, names: readonly string[], limit: number): void {
  const counts = names.map(() => 0);
  const reader = new WireReader(body);
  while (!reader.done) {
    const tag = reader.varint();
    const field = (tag >>> 3) - 1;
    reader.skip(tag % 8);
    if (field in counts && ++counts[field]! > limit) {
      throw new InvalidArgumentError(`too many ${names[field]} (the limit is ${limit})`);
    }
  }
}
