import type { Clock } from '../../clock.js';
import { InvalidArgumentError } from '../../errors.js';
import { VarintWriter } from '../../node/sessions/varints.js';
import { joined } from '../../node/snapshots/format/chunks.js';
import { pacer } from '../pacer.js';

// The format "defineObjects snapshot, format 1":
//
//   HEADER | for each object, in key order: `,[key,length,prefix?],\n` and `length` bytes | `]\n`
//
// A key is a JSON string, which preserves unpaired surrogates. If an object's first byte is 0 or 1 (see `MARKED` and
// `STRUCTURED`), it is stored as `prefix`. With the built-in codecs, the snapshot is therefore one JSON document that
// starts with an unknown mark, and a release without `defineObjects` rejects it with an error that quotes that mark.
//
// "defineTables snapshot, format 1" differs only in that name. Its keys are `table/key`.

export type KeyedApi = 'defineObjects' | 'defineTables';

const magicOf = (api: KeyedApi): string => `\0["\\u0000${api} snapshot, format `;
const headerOf = (api: KeyedApi): string => `${magicOf(api)}1"\n`;
const END = ']\n';
const NEWLINE = 0x0a;
const CHUNK_BYTES = 256 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const keyedApiOf = (snapshot: Uint8Array): KeyedApi | undefined =>
  (['defineObjects', 'defineTables'] as const).find(
    (api) => decoder.decode(snapshot.subarray(0, magicOf(api).length)) === magicOf(api),
  );

/** Starts iterating `objects` synchronously, when the first chunk is requested. Skips those without bytes. */
export async function* writeObjects(
  api: KeyedApi,
  objects: Iterable<[string, Uint8Array | undefined]>,
  clock: Clock | undefined,
): AsyncGenerator<Uint8Array> {
  const pace = pacer(clock);
  // Copy each object immediately. Thousands of small buffers that stay alive cause long garbage collection pauses.
  let chunk = new VarintWriter(0).bytes(encoder.encode(headerOf(api)));
  for (const [key, bytes] of objects) {
    if (bytes !== undefined) {
      const prefix = bytes[0] === 0 || bytes[0] === 1 ? [bytes[0]] : [];
      const line = encoder.encode(`,${JSON.stringify([key, bytes.length - prefix.length, ...prefix])},\n`);
      chunk.bytes(line).bytes(bytes.subarray(prefix.length));
    }
    if (chunk.length >= CHUNK_BYTES) {
      yield chunk.finish().slice();
      chunk = new VarintWriter(CHUNK_BYTES);
    }
    const pause = pace();
    if (pause !== undefined) await pause;
  }
  yield chunk.bytes(encoder.encode(END)).finish().slice();
}

type AddObject = (key: string, bytes: Uint8Array) => void;

export async function readObjects(
  api: KeyedApi,
  chunks: AsyncIterable<Uint8Array>,
  clock: Clock | undefined,
  add: AddObject,
): Promise<void> {
  const pace = pacer(clock);
  const parser = parse(api, add);
  let wanted = parser.next();
  const parts: Uint8Array[] = [];
  let size = 0;
  let failure: { readonly error: unknown } | undefined;
  for await (const chunk of chunks) {
    // Read up to the final checksum even after an error. If the cause is corruption, the stream then throws the error
    // that makes the node fetch another snapshot.
    if (failure !== undefined) continue;
    try {
      for (let at = 0; at < chunk.length;) {
        if (wanted.done === true) throw cannotRestore('it has data after the last object');
        const end = wanted.value === 'line' ? chunk.indexOf(NEWLINE, at) + 1 || Infinity : at + wanted.value - size;
        parts.push(chunk.subarray(at, end));
        if (end > chunk.length) {
          size += chunk.length - at;
          break;
        }
        wanted = parser.next(joined(parts.splice(0)));
        size = 0;
        at = end;
        const pause = pace();
        if (pause !== undefined) await pause;
      }
    } catch (error) {
      failure = { error };
    }
  }
  if (failure !== undefined) throw failure.error;
  if (wanted.done !== true) throw cannotRestore(`it is truncated, or was not written by ${api}`);
}

/** Yields what it needs next: a line, or a number of bytes. */
function* parse(api: KeyedApi, add: AddObject): Generator<number | 'line', void, Uint8Array> {
  // Compare byte by byte, because another state machine's snapshot may be shorter than the header.
  for (const [at, expected] of encoder.encode(headerOf(api)).entries()) {
    if ((yield 1)[0] === expected) continue;
    throw cannotRestore(
      at < magicOf(api).length
        ? `this node uses ${api}, but the snapshot was written by defineStateMachine, ${api === 'defineTables' ? 'defineObjects' : 'defineTables'} or another state machine`
        : `it has an unknown ${api} format; upgrade this node`,
    );
  }
  for (let line = decoder.decode(yield 'line'); line !== END; line = decoder.decode(yield 'line')) {
    const [key, length, prefix] = JSON.parse(line.slice(1, -2)) as [unknown, number, number?];
    if (typeof key !== 'string' || !Number.isSafeInteger(length) || length < 0)
      throw cannotRestore('an object has an invalid key or length');
    const bytes = yield length;
    add(key, prefix === undefined ? bytes : joined([Uint8Array.of(prefix), bytes]));
  }
}

function cannotRestore(reason: string): InvalidArgumentError {
  return new InvalidArgumentError(`cannot restore the snapshot: ${reason}`);
}
