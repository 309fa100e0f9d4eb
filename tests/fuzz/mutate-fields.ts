import type { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { WireReader, WireType } from '../../proto/src/wire.js';
import { concatBytes, varint } from './bytes.js';

// Structure-aware mutations of protobuf messages. They keep length prefixes valid, so that field decoding is reached.

interface Field {
  /** The field number and wire type. */
  tag: number;
  /** The bytes after the tag, excluding the length prefix of a length-delimited field. */
  content: Uint8Array;
}

const boundaryNumbers = [0, 1, 2, 127, 128, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1, 2 ** 53, 2 ** 64 - 2 ** 12];

/** Mutates one field, possibly in a nested message. Returns undefined if the bytes are not a protobuf message. */
export function changeFields(bytes: Uint8Array, rng: Rng, other: Uint8Array): Uint8Array | undefined {
  const fields = fieldsOf(bytes);
  if (fields === undefined || fields.length === 0) return undefined;
  const at = rng.whole(0, fields.length - 1);
  const field = fields[at]!;
  const inner =
    field.tag % 8 === WireType.bytes && rng.chance(0.7) ? changeFields(field.content, rng, other) : undefined;
  if (inner !== undefined) field.content = inner;
  else changeList(fields, at, rng, other);
  return concatBytes(fields.flatMap(encoded));
}

function changeList(fields: Field[], at: number, rng: Rng, other: Uint8Array): void {
  const field = fields[at]!;
  switch (rng.whole(0, 7)) {
    case 0:
      fields.splice(at, 1);
      return;
    case 1:
      fields.splice(at, 0, ...Array.from({ length: rng.chance(0.05) ? 2000 : rng.whole(1, 5) }, () => field));
      return;
    case 2:
      field.tag = rng.whole(1, 20) * 8 + (field.tag % 8);
      return;
    case 3:
      // Change the wire type, possibly to one of the deprecated group types.
      field.tag = field.tag - (field.tag % 8) + rng.whole(0, 7);
      return;
    case 4:
      fields.push(...(fieldsOf(other) ?? []));
      return;
    case 5:
      // Nest the field inside itself, sometimes far deeper than in any real message.
      for (let depth = rng.chance(0.1) && field.content.length < 500 ? 500 : 1; depth > 0; depth--)
        field.content = concatBytes(encoded({ ...field }));
      return;
    default:
      if (field.tag % 8 === WireType.varint) field.content = varint(rng.pick(boundaryNumbers));
      else if (field.content.length > 0) field.content = field.content.subarray(rng.whole(0, field.content.length));
      else field.content = other;
  }
}

function encoded({ tag, content }: Field): Uint8Array[] {
  return tag % 8 === WireType.bytes ? [varint(tag), varint(content.length), content] : [varint(tag), content];
}

function fieldsOf(bytes: Uint8Array): Field[] | undefined {
  const fields: Field[] = [];
  try {
    for (const reader = new WireReader(bytes); !reader.done;) {
      const tag = reader.varint();
      if (tag < 8 || tag > 1000) return undefined;
      const from = reader.position;
      if (tag % 8 === WireType.bytes) {
        fields.push({ tag, content: reader.bytes() });
        continue;
      }
      reader.skip(tag % 8);
      fields.push({ tag, content: bytes.subarray(from, reader.position) });
    }
    return fields;
  } catch {
    return undefined;
  }
}
