import type { Dice } from '../../packages/testkit/src/simulator/shared/dice.js';
import { WireReader, WireType } from '../../proto/src/wire.js';
import { joined, varint } from './bytes.js';

// Mutations of Protocol Buffers messages that keep all lengths right, so that they get to the fields.

interface Field {
  /** Number and wire type. */
  tag: number;
  /** The bytes after the tag; those of a text or message without their length. */
  content: Uint8Array;
}

const numbersOfNote = [0, 1, 2, 127, 128, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1, 2 ** 53, 2 ** 64 - 2 ** 12];

/** Undefined unless the bytes are a message. */
export function changeFields(bytes: Uint8Array, dice: Dice, other: Uint8Array): Uint8Array | undefined {
  const fields = fieldsOf(bytes);
  if (fields === undefined || fields.length === 0) return undefined;
  const at = dice.whole(0, fields.length - 1);
  const field = fields[at]!;
  const inner =
    field.tag % 8 === WireType.bytes && dice.chance(0.7) ? changeFields(field.content, dice, other) : undefined;
  if (inner !== undefined) field.content = inner;
  else changeList(fields, at, dice, other);
  return joined(fields.flatMap(encoded));
}

function changeList(fields: Field[], at: number, dice: Dice, other: Uint8Array): void {
  const field = fields[at]!;
  switch (dice.whole(0, 7)) {
    case 0:
      fields.splice(at, 1);
      return;
    case 1:
      fields.splice(at, 0, ...Array.from({ length: dice.chance(0.05) ? 2000 : dice.whole(1, 5) }, () => field));
      return;
    case 2:
      field.tag = dice.whole(1, 20) * 8 + (field.tag % 8);
      return;
    case 3:
      // Another wire type, also the groups that are out of use.
      field.tag = field.tag - (field.tag % 8) + dice.whole(0, 7);
      return;
    case 4:
      fields.push(...(fieldsOf(other) ?? []));
      return;
    case 5:
      // A message within itself, deeper than any real one.
      for (let depth = dice.chance(0.1) && field.content.length < 500 ? 500 : 1; depth > 0; depth--)
        field.content = joined(encoded({ ...field }));
      return;
    default:
      if (field.tag % 8 === WireType.varint) field.content = varint(dice.pick(numbersOfNote));
      else if (field.content.length > 0) field.content = field.content.subarray(dice.whole(0, field.content.length));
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
