// The protobuf JSON mapping as etcd's gateway uses it: 64-bit integers are strings, and bytes are base64.
import { DecodeError } from '@raft/proto';
import { type Field, type Fields, isOmitted, maxDepth, maxElements, type MessageType, toId } from './message.js';
import { decode } from './protobuf.js';

let elements = 0;

/** Ignores unknown fields. Throws {@link DecodeError}. */
export function parseJson<Message>(type: MessageType<Message>, bytes: Buffer): Message {
  let source: unknown;
  try {
    source = JSON.parse(bytes.toString());
  } catch (error) {
    throw new DecodeError('the request is not valid JSON', { cause: error });
  }
  elements = maxElements;
  return read(type, source as Fields, 0) as Message;
}

function read(type: MessageType<unknown>, source: Fields, depth: number): Fields {
  if (depth > maxDepth) throw new DecodeError('the request is nested too deeply');
  const result = type.create() as Fields;
  let oneof: Field | undefined;
  for (const field of type.fields) {
    const value = source[field.json] ?? source[field.name] ?? undefined;
    if (value === undefined) continue;
    if (field.oneof && oneof) throw new DecodeError(`cannot set both ${oneof.json} and ${field.json}`);
    if (field.oneof) oneof = field;
    if (!field.repeated) result[field.name] = readValue(field, value, depth);
    else if (!Array.isArray(value)) throw invalid(field, 'an array');
    else if ((elements -= value.length) < 0) throw new DecodeError('the request has too many elements');
    else result[field.name] = value.map((item) => readValue(field, item, depth));
  }
  return result;
}

function readValue(field: Field, value: unknown, depth: number): unknown {
  const { type } = field;
  if (typeof type === 'function') {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalid(field, 'an object');
    return read(type(), value as Fields, depth + 1);
  }
  if (typeof type === 'object') {
    if (Number.isInteger(value)) return value;
    if (!type.includes(value as string)) throw invalid(field, `one of ${type.join(', ')}`);
    return type.indexOf(value as string);
  }
  if (type === 'bytes') {
    // Buffer.from would silently skip invalid characters.
    const isBase64 = typeof value === 'string' && value.length % 4 !== 1 && /^[\w+/-]*={0,2}$/.test(value);
    if (!isBase64) throw invalid(field, 'base64');
    return Buffer.from(value, 'base64');
  }
  if (type === 'bool' || type === 'string') {
    if (typeof value !== (type === 'bool' ? 'boolean' : 'string')) throw invalid(field, `a ${type}`);
    return value;
  }
  const isInteger = typeof value === 'string' ? /^-?\d{1,19}$/.test(value) : Number.isInteger(value);
  if (!isInteger || Math.abs(Number(value)) > 2 ** 63) throw invalid(field, 'a 64-bit integer');
  return type === 'id' ? toId(BigInt(value as string | number)) : Number(value);
}

function invalid({ json }: Field, expected: string): DecodeError {
  return new DecodeError(`invalid ${json}: must be ${expected}`);
}

/** Returns a value for `JSON.stringify`. */
export function toJson(type: MessageType<unknown>, message: unknown): Fields {
  const source = (message instanceof Uint8Array ? decode(type, message, Infinity) : message) as Fields;
  const result: Fields = {};
  for (const field of type.fields) {
    const value = source[field.name];
    if (isOmitted(field, value)) continue;
    result[field.json] = field.repeated
      ? (value as unknown[]).map((item) => valueOf(field, item))
      : valueOf(field, value);
  }
  return result;
}

function valueOf({ type }: Field, value: unknown): unknown {
  if (typeof type === 'function') return toJson(type(), value);
  if (typeof type === 'object') return type[value as number];
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64');
  return type === 'bool' ? value : String(value);
}
