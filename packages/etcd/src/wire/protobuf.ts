import { DecodeError } from '@raft/proto';
import { stringBytes, varintBytes, WireReader, WireType, writeString, writeVarint } from '@raft/proto/internal';
import {
  type Encodable,
  type Field,
  type Fields,
  type Id,
  isOmitted,
  maxDepth,
  maxElements,
  type MessageType,
  toId,
} from './message.js';

let elements = 0;

/** Fields of type `bytes` are views of the input. Throws {@link DecodeError}. */
export function decode<Message>(
  type: MessageType<Message>,
  bytes: Uint8Array,
  maxItems: number = maxElements,
): Message {
  elements = maxItems;
  return read(type, new WireReader(bytes), bytes, 0) as Message;
}

function read(type: MessageType<unknown>, reader: WireReader, bytes: Uint8Array, depth: number): Fields {
  if (depth > maxDepth) throw new DecodeError('the request is nested too deeply');
  const result = type.create() as Fields;
  while (!reader.done) {
    const tag = reader.varint();
    const field = type.byNumber[Math.floor(tag / 8)];
    if (field === undefined) {
      reader.skip(tag % 8);
    } else if (tag % 8 === wireTypeOf(field)) {
      // The last member of a oneof wins.
      if (field.oneof) for (const other of type.fields) if (other.oneof) result[other.name] = undefined;
      store(result, field, readValue(field, reader, bytes, depth));
    } else if (field.repeated && tag % 8 === WireType.bytes) {
      for (const packed = reader.message(); !packed.done;) store(result, field, readValue(field, packed, bytes, depth));
    } else {
      throw new DecodeError(`wrong wire type ${tag % 8} for field ${field.json}`);
    }
  }
  return result;
}

function store(result: Fields, { name, repeated }: Field, value: unknown): void {
  if (!repeated) result[name] = value;
  else if (--elements < 0) throw new DecodeError('the request has too many elements');
  else (result[name] as unknown[]).push(value);
}

function readValue({ type }: Field, reader: WireReader, bytes: Uint8Array, depth: number): unknown {
  if (type === 'bytes') return reader.bytes();
  if (type === 'string') return reader.string();
  if (typeof type === 'function') return read(type(), reader.message(), bytes, depth + 1);
  const value = readInt64(reader, bytes);
  return type === 'id' ? value : type === 'bool' ? value !== 0 : Number(value);
}

function readInt64(reader: WireReader, bytes: Uint8Array): Id {
  const start = reader.position;
  reader.skip(WireType.varint);
  let at = reader.position;
  if (at - start <= 7) {
    let value = 0;
    while (at > start) value = value * 0x80 + (bytes[--at]! & 0x7f);
    return value;
  }
  let value = 0n;
  while (at > start) value = (value << 7n) | BigInt(bytes[--at]! & 0x7f);
  return toId(BigInt.asIntN(64, value));
}

function wireTypeOf({ type }: Field): number {
  return type === 'bytes' || type === 'string' || typeof type === 'function' ? WireType.bytes : WireType.varint;
}

/** The sizes of nested messages and strings, in the order in which `measure` and `write` visit them. */
let sizes: number[] = [];
let nextSize = 0;

/** The result begins with `headroom` uninitialized bytes, for a frame header. */
export function encode<Message>(type: MessageType<Message>, value: Encodable<Message>, headroom = 0): Buffer {
  sizes = [];
  nextSize = 0;
  const out = Buffer.allocUnsafe(headroom + measure(type, value));
  write(type, value, out, headroom);
  return out;
}

function measure(type: MessageType<unknown>, source: unknown): number {
  if (source instanceof Uint8Array) return source.length;
  let total = 0;
  for (const field of type.fields) {
    const value = (source as Fields)[field.name];
    if (isOmitted(field, value)) continue;
    const tagBytes = field.number < 16 ? 1 : 2;
    if (!field.repeated) total += tagBytes + measureValue(field, value);
    else for (const item of value as unknown[]) total += tagBytes + measureValue(field, item);
  }
  return total;
}

function measureValue(field: Field, value: unknown): number {
  if (wireTypeOf(field) === WireType.varint) {
    return isUnsigned(value) ? varintBytes(Number(value)) : longVarint(value as Id).length;
  }
  const { type } = field;
  const slot = sizes.push(0) - 1;
  const size =
    typeof type === 'function'
      ? measure(type(), value)
      : type === 'string'
        ? stringBytes(value as string)
        : (value as Uint8Array).length;
  sizes[slot] = size;
  return varintBytes(size) + size;
}

function write(type: MessageType<unknown>, source: unknown, out: Uint8Array, start: number): number {
  if (source instanceof Uint8Array) return copy(source, out, start);
  let at = start;
  for (const field of type.fields) {
    const value = (source as Fields)[field.name];
    if (isOmitted(field, value)) continue;
    if (!field.repeated) at = writeField(field, value, out, at);
    else for (const item of value as unknown[]) at = writeField(field, item, out, at);
  }
  return at;
}

function writeField(field: Field, value: unknown, out: Uint8Array, start: number): number {
  const wireType = wireTypeOf(field);
  const afterTag = writeVarint(out, start, field.number * 8 + wireType);
  if (wireType === WireType.varint) {
    return isUnsigned(value) ? writeVarint(out, afterTag, Number(value)) : copy(longVarint(value as Id), out, afterTag);
  }
  const size = sizes[nextSize++]!;
  const at = writeVarint(out, afterTag, size);
  if (typeof field.type === 'function') return write(field.type(), value, out, at);
  return field.type === 'string' ? writeString(out, at, value as string, size) : copy(value as Uint8Array, out, at);
}

function isUnsigned(value: unknown): boolean {
  return typeof value === 'boolean' || (Number.isSafeInteger(value) && (value as number) >= 0);
}

/** Encodes a negative or very large integer. */
function longVarint(value: Id): number[] {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}

function copy(bytes: ArrayLike<number>, out: Uint8Array, at: number): number {
  out.set(bytes, at);
  return at + bytes.length;
}
