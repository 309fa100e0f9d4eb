import { asUtf8, toBase64 } from '../encoding.js';
import type { Encoding } from '../encoding.js';
import { LineError } from './lines.js';

/** One line of an export: the state of a key at a revision. */
export interface Entry {
  readonly key: Uint8Array;
  /** Undefined for a key that was deleted. */
  readonly value: Uint8Array | undefined;
}

/** The header of an export. The number is the format version. */
export const firstLine: string = '{"export":1}';

/** The last line, without which an export is incomplete. `omitted` counts the keys with a TTL or a lease. */
export function lastLine(revision: number, omitted: number): string {
  return JSON.stringify({ end: true, revision, omitted: omitted > 0 ? omitted : undefined });
}

/** Formats an entry as a line. Data that is not UTF-8 is base64-encoded under a different field name. */
export function entryLine({ key, value }: Entry, revision: number, encoding: Encoding): string {
  return JSON.stringify({
    ...(value === undefined ? { type: 'delete' } : {}),
    ...field('key', key, encoding),
    ...(value === undefined ? {} : field('value', value, encoding)),
    revision,
  });
}

function field(name: 'key' | 'value', bytes: Uint8Array, encoding: Encoding): Readonly<Record<string, string>> {
  const text = encoding === 'utf8' ? asUtf8(bytes) : undefined;
  return text === undefined ? { [`${name}Base64`]: toBase64(bytes) } : { [name]: text };
}

/**
 * Reads a line of an export, or one that `list` or `watch` has printed as JSON. Throws {@link LineError}.
 */
export function readLine(line: string): Entry | 'begin' | 'end' {
  const fields = parse(line);
  if (fields['export'] === 1) return 'begin';
  if (fields['export'] !== undefined)
    throw new LineError('specifies an export format that this version does not support: upgrade raft-client');
  if (fields['end'] === true) return 'end';
  const key = bytesOf('key', fields);
  if (key === undefined) throw new LineError('has no "key" or "keyBase64" field');
  if (key.length === 0) throw new LineError('has an empty key');
  // A key with a TTL or a lease must not become permanent, nor may the value that it replaced remain.
  if (fields['type'] === 'delete' || fields['ephemeral'] === true || fields['lease'] !== undefined)
    return { key, value: undefined };
  const value = bytesOf('value', fields);
  if (value === undefined) throw new LineError('has no "value" or "valueBase64" field');
  return { key, value };
}

function parse(line: string): Readonly<Record<string, unknown>> {
  let fields: unknown;
  try {
    fields = JSON.parse(line);
  } catch {
    // Reported below, together with JSON that is not an object.
  }
  if (typeof fields === 'object' && fields !== null && !Array.isArray(fields)) return { ...fields };
  const begin = line.length > 40 ? `${line.slice(0, 40)}…` : line;
  throw new LineError(`is not a complete JSON object: ${JSON.stringify(begin)}`);
}

function bytesOf(name: 'key' | 'value', fields: Readonly<Record<string, unknown>>): Uint8Array | undefined {
  const given = fields[name];
  const encoded = fields[`${name}Base64`];
  if (given === undefined && encoded === undefined) return undefined;
  if (given !== undefined && encoded !== undefined) {
    throw new LineError(`has both "${name}" and "${name}Base64", but only one is allowed`);
  }
  const isText = encoded === undefined && fields['encoding'] !== 'base64';
  const text = encoded ?? given;
  if (typeof text !== 'string') throw new LineError(`has a ${name} that is not a string`);
  const bytes = Buffer.from(text, isText ? 'utf8' : 'base64');
  // Validate with a round trip, because Node.js silently replaces lone surrogates and skips invalid base64.
  const back = isText ? bytes.toString('utf8') : bytes.toString('base64').replace(/=+$/, '');
  if (back === (isText ? text : text.replace(/=+$/, ''))) return bytes;
  throw new LineError(
    `has a ${name} that is ${isText ? 'not valid Unicode: encode it as base64' : 'not valid base64'}`,
  );
}
