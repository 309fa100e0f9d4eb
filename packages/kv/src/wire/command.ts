import { InvalidArgumentError } from '@raft/core';
import { checkFlag, checkObject, wrongNumber } from '@raft/core/internal';
import { DecodeError, kvV1 } from '@raft/proto';
import { allocatePooled, bytesFieldBytes, varintBytes, WireReader, writeVarint } from '@raft/proto/internal';
import { type Bytes, checkBytes, toBytes } from '../bytes.js';
import { changesSet } from '../unsafe-options.js';

/** The condition of a compare-and-set. A string is taken as UTF-8. */
export type Expected =
  | { readonly absent: true }
  | { readonly value: Bytes }
  /** Log index of the key's last write. */
  | { readonly revision: number };

/** The tag (field number and wire type) of each key-value request in kv.proto; Command and Request have the same. */
export const BodyTag = {
  get: 0x12,
  set: 0x1a,
  delete: 0x22,
  compareAndSet: 0x2a,
  list: 0x32,
  watch: 0x42,
  getMany: 0xc2,
  transaction: 0xca,
  grantLease: 0xd2,
  renewLeases: 0xda,
  revokeLease: 0xe2,
  listLeases: 0xea,
  waitForLock: 0xf2,
  grantPermit: 0x112,
  listLocks: 0x11a,
  setTtl: 0x132,
} as const;

const Tag = {
  key: 0x0a,
  value: 0x12,
  absent: 0x10,
  expectedValue: 0x1a,
  expectedRevision: 0x20,
  compareAndSetValue: 0x2a,
} as const;

export function encodeSet(key: Bytes, value: Bytes): Uint8Array {
  return encodeKeyValue(BodyTag.set, bytesOf('key', key), bytesOf('value', value));
}

/** Like {@link encodeSet}, but returns a view of a shared buffer, which is much cheaper to allocate. */
export function encodePooledSet(key: Uint8Array, value: Uint8Array): Uint8Array {
  return encodeKeyValue(BodyTag.set, key, value, true);
}

export function encodeDelete(key: Bytes): Uint8Array {
  return encodeKeyValue(BodyTag.delete, bytesOf('key', key), undefined);
}

export function encodeCompareAndSet(key: Bytes, expected: Expected, value: Bytes): Uint8Array {
  return kvV1.Command.encode({ compareAndSet: compareAndSetRequest(key, expected, value) }).finish();
}

/** Throws {@link InvalidArgumentError}. */
export function compareAndSetRequest(
  key: Bytes,
  expected: Expected,
  value: Bytes,
): kvV1.CompareAndSetRequest.$Properties {
  const fields = { key: bytesOf('key', key), value: bytesOf('value', value) };
  const condition = conditionOf(expected);
  const { [condition]: given } = expected as Record<string, unknown>;
  if (condition === 'value') return { ...fields, expectedValue: bytesOf('expected value', given) };
  if (condition === 'absent') {
    if (checkFlag('expected absent', given, false)) return { ...fields, absent: true };
    throw new InvalidArgumentError('invalid expected absent: must be true; compare the value or the revision instead');
  }
  if (Number.isSafeInteger(given) && (given as number) >= 0) return { ...fields, expectedRevision: given as number };
  throw wrongNumber('expected revision', 'the log index of a write', given);
}

const conditions = ['absent', 'value', 'revision'] as const;

function conditionOf(expected: object): (typeof conditions)[number] {
  checkObject('expected', expected);
  const fields = expected as Record<string, unknown>;
  const [condition, other] = conditions.filter((name) => fields[name] !== undefined);
  // An entry that was read has both a value and a revision, and is compared by its value.
  if (condition === 'value' && other === 'revision' && ('createRevision' in fields || 'key' in fields))
    return condition;
  // Revision 0 also means that the key is absent, so the two conditions agree.
  if (condition === 'absent' && other === 'revision' && fields['revision'] === 0) return condition;
  if (condition === undefined || other !== undefined) {
    throw new InvalidArgumentError(`invalid expected: must have exactly one of ${conditions.join(', ')}`);
  }
  // The metadata of an entry that was read may accompany its revision.
  if (condition === 'revision' && 'createRevision' in fields) return condition;
  for (const name in fields) {
    if (name !== condition && fields[name] !== undefined && changesSet(name, fields[name], fields)) {
      throw new InvalidArgumentError(`invalid expected: unknown field "${name}"`);
    }
  }
  return condition;
}

function bytesOf(name: string, value: unknown): Uint8Array {
  return toBytes(checkBytes(name, value));
}

/** Encodes the body of a set or delete as the field `tag`. */
function encodeKeyValue(tag: number, key: Uint8Array, value: Uint8Array | undefined, isPooled = false): Uint8Array {
  const keyBytes = key.length === 0 ? 0 : bytesFieldBytes(key.length);
  const valueBytes = value === undefined || value.length === 0 ? 0 : bytesFieldBytes(value.length);
  const bodyBytes = keyBytes + valueBytes;
  const length = bytesFieldBytes(bodyBytes);
  const out = isPooled ? allocatePooled(length) : new Uint8Array(length);
  out[0] = tag;
  let at = writeVarint(out, 1, bodyBytes);
  if (keyBytes > 0) at = writeBytesField(out, at, Tag.key, key);
  if (valueBytes > 0) writeBytesField(out, at, Tag.value, value!);
  return out;
}

function writeBytesField(out: Uint8Array, at: number, tag: number, bytes: Uint8Array): number {
  out[at] = tag;
  const start = writeVarint(out, at + 1, bytes.length);
  out.set(bytes, start);
  return start + bytes.length;
}

/** Wraps the serialized body of a request, such as a SetRequest, in a Command. */
export function wrapCommand(tag: number, body: Uint8Array): Uint8Array {
  const out = new Uint8Array(varintBytes(tag) + varintBytes(body.length) + body.length);
  out.set(body, writeVarint(out, writeVarint(out, 0, tag), body.length));
  return out;
}

/** Positions of a command's fields in its bytes. */
export interface CommandSpans {
  readonly type: 'set' | 'delete' | 'compareAndSet';
  readonly keyStart: number;
  readonly keyEnd: number;
  /** Equal to `valueEnd` in a delete. */
  readonly valueStart: number;
  readonly valueEnd: number;
  /** Undefined unless the command is a compare-and-set. */
  readonly expected: ExpectedSpans | undefined;
}

export type ExpectedSpans =
  | { readonly type: 'absent' }
  | { readonly type: 'value'; readonly start: number; readonly end: number }
  | { readonly type: 'revision'; readonly revision: number };

/**
 * Throws {@link DecodeError} if the bytes are not a command, the key is empty, or a compare-and-set has no condition.
 */
export function parseCommand(bytes: Uint8Array): CommandSpans {
  const reader = new WireReader(bytes);
  let command: CommandSpans | undefined;
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === BodyTag.set) command = parseFields('set', reader.message());
    else if (tag === BodyTag.delete) command = parseFields('delete', reader.message());
    else if (tag === BodyTag.compareAndSet) command = parseFields('compareAndSet', reader.message());
    else reader.skip(tag % 8);
  }
  if (command === undefined) throw new DecodeError('malformed command: missing operation');
  return command;
}

function parseFields(type: CommandSpans['type'], reader: WireReader): CommandSpans {
  const valueTag = type === 'set' ? Tag.value : type === 'compareAndSet' ? Tag.compareAndSetValue : undefined;
  let keyStart = 0;
  let keyEnd = 0;
  let valueStart = 0;
  let valueEnd = 0;
  let expected: ExpectedSpans | undefined;
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === Tag.key) {
      keyStart = reader.span();
      keyEnd = reader.position;
    } else if (tag === valueTag) {
      valueStart = reader.span();
      valueEnd = reader.position;
    } else if (type === 'compareAndSet') {
      expected = parseExpected(tag, reader) ?? expected;
    } else {
      reader.skip(tag % 8);
    }
  }
  if (keyStart === keyEnd) throw new DecodeError('malformed command: the key is empty');
  if (type === 'compareAndSet' && expected === undefined) {
    throw new DecodeError('malformed command: compare-and-set requires a condition');
  }
  return { type, keyStart, keyEnd, valueStart, valueEnd, expected };
}

function parseExpected(tag: number, reader: WireReader): ExpectedSpans | undefined {
  if (tag === Tag.expectedValue) return { type: 'value', start: reader.span(), end: reader.position };
  if (tag === Tag.expectedRevision) return { type: 'revision', revision: reader.varint() };
  if (tag === Tag.absent) {
    if (reader.varint() !== 0) return { type: 'absent' };
    throw new DecodeError('malformed command: the "absent" field must be true if it is set');
  }
  reader.skip(tag % 8);
  return undefined;
}
