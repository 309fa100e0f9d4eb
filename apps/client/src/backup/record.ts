import { asUtf8 } from '../encoding.js';
import type { Encoding } from '../encoding.js';

/** One line of an export: the state of a key at a revision. */
export interface Entry {
  readonly key: Uint8Array;
  /** Undefined for a key that was deleted. */
  readonly value: Uint8Array | undefined;
  /** The full TTL, which starts again at the import. Undefined for a permanent key. */
  readonly ttlMs?: number | undefined;
}

const oncePrefix = Buffer.from('__once/');

/** Whether `KvClient.once` records a run in this key. Without the record, a finished job would run again. */
export function isOnceRecord(key: Uint8Array): boolean {
  return oncePrefix.equals(key.subarray(0, oncePrefix.length));
}

/** The header of an export. The number is the format version. */
export const firstLine: string = '{"export":1}';

/**
 * The last line, without which an export is incomplete. `entries` counts the lines since the header, and `omitted` the
 * keys that were left out.
 */
export function lastLine(revision: number, entries: number, omitted: number): string {
  return JSON.stringify({ end: true, revision, entries, omitted: omitted > 0 ? omitted : undefined });
}

/** Formats an entry as a line. Data that is not UTF-8 is base64-encoded under a different field name. */
export function entryLine({ key, value, ttlMs }: Entry, revision: number, encoding: Encoding): string {
  return JSON.stringify({
    ...(value === undefined ? { type: 'delete' } : {}),
    ...field('key', key, encoding),
    ...(value === undefined ? {} : field('value', value, encoding)),
    ttlMs,
    revision,
  });
}

function field(name: 'key' | 'value', bytes: Uint8Array, encoding: Encoding): Readonly<Record<string, string>> {
  const text = encoding === 'utf8' ? asUtf8(bytes) : undefined;
  return text === undefined ? { [`${name}Base64`]: bytes.toBase64() } : { [name]: text };
}
