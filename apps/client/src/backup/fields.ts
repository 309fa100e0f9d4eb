// The meaning of the fields of an imported object. Every field is either understood or rejected, because an ignored
// field such as "ttl" or "flags" would store something other than what the file says.
import { decode, excerpt } from '../encoding.js';
import type { Encoding } from '../encoding.js';
import type { JsonObject } from '../input/json.js';
import { InputError } from '../input/text.js';
import { isOnceRecord } from './record.js';
import type { Entry } from './record.js';

interface FieldType {
  readonly expected: string;
  accepts(value: unknown): boolean;
}

type Kind = 'header' | 'end' | 'page' | 'entry';
type Schema = Readonly<Record<string, FieldType>>;

const oneOf = (...values: readonly unknown[]): FieldType => ({
  expected: values.map((value) => JSON.stringify(value)).join(' or '),
  accepts: (value) => values.includes(value),
});
const string: FieldType = { expected: 'a string', accepts: (value) => typeof value === 'string' };
const boolean = oneOf(true, false);
const array: FieldType = { expected: 'an array', accepts: Array.isArray };
const object: FieldType = { expected: 'an object', accepts: (value) => typeof value === 'object' };
/** The HTTP API of etcd writes 64-bit integers as strings. */
const integer: FieldType = {
  expected: 'an integer',
  accepts: (value) => Number.isInteger(value) || (typeof value === 'string' && /^-?\d{1,20}$/.test(value)),
};
const atLeast = (min: number): FieldType => ({
  expected: `an integer of at least ${min}`,
  accepts: (value) => Number.isSafeInteger(value) && (value as number) >= min,
});

/** The fields of each kind of object. Revisions and versions are accepted but not restored: the cluster assigns them. */
const schemas: Readonly<Record<Kind, Schema>> = {
  header: { export: oneOf(1) },
  end: { end: oneOf(true), revision: integer, entries: atLeast(0), omitted: integer },
  /** The output of `list`, or of `etcdctl get`. */
  page: { items: array, more: boolean, header: object, kvs: array, count: integer },
  entry: {
    key: string,
    keyBase64: string,
    value: string,
    valueBase64: string,
    encoding: oneOf('utf8', 'base64'),
    type: oneOf('put', 'delete'),
    found: boolean,
    ephemeral: boolean,
    ttlMs: atLeast(1),
    lease: integer,
    revision: integer,
    createRevision: integer,
    version: integer,
    create_revision: integer,
    mod_revision: integer,
  },
};

export function isPageField(name: string): boolean {
  return Object.hasOwn(schemas.page, name);
}

/** Returns what an object is. Validates all kinds but entries, which {@link entryOf} validates. */
export function kindOf(fields: JsonObject): Kind {
  if ('key' in fields || 'keyBase64' in fields) return 'entry';
  const isPage = 'items' in fields || 'kvs' in fields || 'header' in fields;
  const kind = 'export' in fields ? 'header' : 'end' in fields ? 'end' : isPage ? 'page' : 'entry';
  if (kind !== 'entry') validate(fields, schemas[kind]);
  if (kind === 'page' && !Array.isArray(fields['items'] ?? fields['kvs'])) {
    throw new InputError('has no "items" or "kvs" array');
  }
  return kind;
}

/**
 * Reads an entry, or returns undefined for a listed key with a TTL or a lease, which must not become permanent.
 * `fallback` applies if the entry does not state its own encoding. Throws {@link InputError}.
 */
export function entryOf(fields: JsonObject, fallback: Encoding): Entry | undefined {
  if ('error' in fields) throw new InputError('is an error message: the command that wrote the input failed');
  if ('flags' in fields) {
    throw new InputError(
      'looks like a Consul export, which has base64 values: rename "value" to "valueBase64" and remove "flags"',
    );
  }
  validate(fields, schemas.entry);
  if (fields['found'] === false) throw new InputError('is the result of a get that did not find the key');
  const encoding = (fields['encoding'] ?? fallback) as Encoding;
  const isEtcd = 'create_revision' in fields || 'mod_revision' in fields;
  // Do not guess: the fields may have been decoded already, and many words are valid base64.
  if (isEtcd && encoding === 'utf8' && typeof (fields['encoding'] ?? fields['keyBase64']) !== 'string') {
    throw new InputError('comes from etcd, which writes keys and values in base64: add --encoding base64');
  }
  const key = bytesOf('key', fields, encoding);
  if (key === undefined) throw new InputError('has no "key" or "keyBase64" field');
  if (key.length === 0) throw new InputError('has an empty key');
  const value = bytesOf('value', fields, encoding);
  if (fields['type'] === 'delete') {
    if (value !== undefined && value.length > 0) throw new InputError('is a deletion, but has a value');
    return { key, value: undefined };
  }
  const ttlMs = (fields['ttlMs'] ?? undefined) as number | undefined;
  // A list is imported like an export. The output of `get` is a key that the user asked for by name.
  const keepsTtl = ttlMs !== undefined && (fields['found'] === true || isOnceRecord(key));
  if ((fields['ephemeral'] === true && !keepsTtl) || Number(fields['lease'] ?? 0) !== 0) {
    // In the output of `watch`, the change replaced an earlier value, which must not remain.
    return fields['type'] === 'put' ? { key, value: undefined } : undefined;
  }
  if (value !== undefined) return ttlMs === undefined ? { key, value } : { key, value, ttlMs };
  if (fields['value'] === null) throw new InputError('has a null value: use "" for an empty value, or "type":"delete"');
  const hint = isEtcd ? ': etcd omits it with --keys-only, and for an empty value, which needs "value":""' : '';
  throw new InputError(`has no "value" or "valueBase64" field${hint}`);
}

/** A null field counts as absent, because jq and database exports write null for what is missing. */
function validate(fields: JsonObject, schema: Schema): void {
  for (const [name, value] of Object.entries(fields)) {
    if (!Object.hasOwn(schema, name)) {
      const hint = schema === schemas.entry ? ': an entry looks like {"key":"a","value":"1"}' : '';
      throw new InputError(`has the unknown field ${excerpt(name)}${hint}`);
    }
    const type = schema[name]!;
    const isAbsent = value === null && name !== 'export' && name !== 'end';
    if (!isAbsent && !type.accepts(value)) throw new InputError(`has a field "${name}" that is not ${type.expected}`);
  }
}

function bytesOf(name: 'key' | 'value', fields: JsonObject, encoding: Encoding): Uint8Array | undefined {
  const [plain, base64] = [fields[name], fields[`${name}Base64`]];
  const isBase64 = typeof base64 === 'string';
  if (isBase64 && typeof plain === 'string') {
    throw new InputError(`has both "${name}" and "${name}Base64", but only one is allowed`);
  }
  const text = base64 ?? plain;
  if (typeof text !== 'string') return undefined;
  const actual = isBase64 ? 'base64' : encoding;
  const bytes = decode(text, actual);
  if (bytes !== undefined) return bytes;
  throw new InputError(
    `has a ${name} that is not valid ${actual === 'utf8' ? 'Unicode: encode it as base64' : actual}`,
  );
}
