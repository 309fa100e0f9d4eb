// Encodes a large message in steps, between which the event loop can run. The output matches the one-step encoders.
import { varintBytes, WireType, writeVarint } from '@raft/proto/internal';
import { toJson } from './json.js';
import { type Field, type Fields, isOmitted, type MessageType } from './message.js';
import { encode } from './protobuf.js';

/** Yields at the end of each step, and returns the output. */
export type Encoding = Generator<void, Uint8Array[], void>;

/** The cost of a value is its bytes plus this overhead. */
const valueCost = 32;
/** A few milliseconds. It is a multiple of 3, so that the base64 of this many bytes has no padding. */
const stepCost = 768 * 1024;

export function isLarge(type: MessageType<unknown>, message: unknown): boolean {
  return costOf(type, message) > stepCost;
}

/** Stops counting above `stepCost`. */
function costOf(type: MessageType<unknown>, message: unknown): number {
  if (message instanceof Uint8Array) return 0;
  let cost = 0;
  for (const field of type.fields) {
    const value = (message as Fields)[field.name];
    if (value === undefined) continue;
    if (!field.repeated) cost += costOfValue(field, value);
    else for (const item of value as unknown[]) if ((cost += costOfValue(field, item)) > stepCost) return cost;
  }
  return cost;
}

function costOfValue({ type }: Field, value: unknown): number {
  return (
    valueCost + (typeof type === 'function' ? costOf(type(), value) : type === 'bytes' ? bytesOf(value).length : 0)
  );
}

/** Either values that can be encoded in one step, or a single one that cannot. */
type Part = { readonly batch: unknown[] } | { readonly large: unknown };

function* partsOf(field: Field, value: unknown): Generator<Part, void, void> {
  let batch: unknown[] = [];
  let batchCost = 0;
  for (const item of field.repeated ? (value as unknown[]) : [value]) {
    const cost = costOfValue(field, item);
    if (batch.length > 0 && batchCost + cost > stepCost) {
      yield { batch };
      [batch, batchCost] = [[], 0];
    }
    if (cost > stepCost) {
      yield { large: item };
    } else {
      batch.push(item);
      batchCost += cost;
    }
  }
  if (batch.length > 0) yield { batch };
}

/** A message that has only these values of one field. */
function messageOf(field: Field, batch: unknown[]): Fields {
  return { [field.name]: field.repeated ? batch : batch[0] };
}

export function* encodeInSteps(type: MessageType<unknown>, message: unknown): Encoding {
  const chunks: Uint8Array[] = [];
  for (const field of type.fields) {
    const value = (message as Fields)[field.name];
    if (isOmitted(field, value)) continue;
    for (const part of partsOf(field, value)) {
      yield;
      if ('batch' in part) {
        chunks.push(encode(type, messageOf(field, part.batch)));
        continue;
      }
      const inner =
        typeof field.type === 'function' ? yield* encodeInSteps(field.type(), part.large) : slicesOf(part.large);
      const [tag, length] = [field.number * 8 + WireType.bytes, lengthOf(inner)];
      const prefix = Buffer.allocUnsafe(varintBytes(tag) + varintBytes(length));
      writeVarint(prefix, writeVarint(prefix, 0, tag), length);
      chunks.push(prefix, ...inner);
    }
  }
  return chunks;
}

export function* encodeJsonInSteps(type: MessageType<unknown>, message: unknown): Encoding {
  const chunks: Uint8Array[] = [];
  const add = (text: string): void => void chunks.push(Buffer.from(text));
  for (const field of type.fields) {
    const value = (message as Fields)[field.name];
    if (isOmitted(field, value)) continue;
    let separator = `${chunks.length === 0 ? '{' : ','}"${field.json}":${field.repeated ? '[' : ''}`;
    for (const part of partsOf(field, value)) {
      yield;
      if ('batch' in part) {
        const json = JSON.stringify(toJson(type, messageOf(field, part.batch))[field.json]);
        add(separator + (field.repeated ? json.slice(1, -1) : json));
      } else if (typeof field.type === 'function') {
        add(separator);
        chunks.push(...(yield* encodeJsonInSteps(field.type(), part.large)));
      } else {
        add(`${separator}"`);
        for (const slice of slicesOf(part.large)) {
          add(Buffer.from(slice.buffer, slice.byteOffset, slice.length).toString('base64'));
          yield;
        }
        add('"');
      }
      separator = ',';
    }
    if (field.repeated) add(']');
  }
  add(chunks.length === 0 ? '{}' : '}');
  return chunks;
}

export function lengthOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}

const bytesOf = (value: unknown): Uint8Array => value as Uint8Array;

function slicesOf(value: unknown): Uint8Array[] {
  const bytes = bytesOf(value);
  const length = Math.ceil(bytes.length / stepCost);
  return Array.from({ length }, (_, nth) => bytes.subarray(nth * stepCost, (nth + 1) * stepCost));
}
