import { type ReadLevel, type SessionPosition } from '@raft/core';
import { DecodeError, kvV1 } from '@raft/proto';
import {
  bytesFieldBytes,
  varintBytes,
  varintFieldBytes,
  WireReader,
  writeVarint,
  writeVarintField,
} from '@raft/proto/wire';
import { concat } from '../bytes.js';
import { BodyTag, encodeKeyValue } from './command.js';
import { parseReadLevel } from './read-level.js';

const timeoutTag = 0x08;
const sessionTag = 0x7a;
const forwardTag = 0x90;
const historyTag = 0xa0;
const maxTimeoutMs = 0xffff_ffff;

/** The fields of a request beside its body, which differ between attempts. */
export interface Envelope {
  /** Milliseconds that the client will wait for the answer. */
  readonly timeoutMs: number;
  /** Set for commands in a session. */
  readonly session?: SessionPosition | undefined;
  /** A server that does not lead forwards the request, instead of rejecting it. */
  readonly forward?: boolean | undefined;
  /** A server in another history rejects the request. 0 asks for the id. */
  readonly historyId?: number | undefined;
}

export type EncodeRequest = (envelope: Envelope) => Uint8Array;

/** Encodes a get, set or delete by hand, because they are on the hot path. */
export function keyValueRequest(tag: number, key: Uint8Array, value?: Uint8Array): EncodeRequest {
  return (envelope) => {
    const timeoutMs = wireTimeout(envelope.timeoutMs);
    const { session, forward, historyId } = envelope;
    const sessionBodyBytes = session === undefined ? 0 : measureSession(session);
    const sessionBytes = session === undefined ? 0 : bytesFieldBytes(sessionBodyBytes);
    const historyBytes = historyId === undefined ? 0 : 2 + varintBytes(historyId);
    const before = varintFieldBytes(timeoutMs) + sessionBytes + historyBytes + (forward === true ? 3 : 0);
    const out = encodeKeyValue(tag, key, value, before);
    let at = writeVarintField(out, 0, timeoutTag, timeoutMs);
    if (session !== undefined) at = writeSession(out, at, session, sessionBodyBytes);
    // The tags of `history_id` and `forward` have two bytes.
    if (historyId !== undefined) at = writeVarint(out, writeVarint(out, at, historyTag), historyId);
    if (forward === true) writeVarint(out, writeVarint(out, at, forwardTag), 1);
    return out;
  };
}

export function otherRequest(body: kvV1.Request.$Properties): EncodeRequest {
  return ({ timeoutMs, session, forward, historyId }) =>
    kvV1.Request.encode({
      timeoutMs: wireTimeout(timeoutMs),
      ...body,
      ...(session === undefined
        ? {}
        : { session: { ...session, firstUnacknowledged: session.firstUnacknowledged ?? 0 } }),
      ...(forward === true ? { forward } : {}),
      ...(historyId === undefined ? {} : { historyId }),
    }).finish();
}

export function serializedRequest(type: RequestType, body: Uint8Array, timeoutMs: number): Uint8Array {
  const head = new Uint8Array(24);
  let at = writeVarintField(head, 0, timeoutTag, wireTimeout(timeoutMs));
  at = writeVarint(head, writeVarint(head, at, BodyTag[type]), body.length);
  return concat([head.subarray(0, at), body]);
}

/** A timeout of 0 on the wire stands for the server's default. */
function wireTimeout(timeoutMs: number): number {
  return Math.min(Math.max(Math.ceil(timeoutMs), 1), maxTimeoutMs);
}

const SessionTag = { id: 0x08, sequence: 0x10, firstUnacknowledged: 0x18 } as const;

function measureSession({ id, sequence, firstUnacknowledged = 0 }: SessionPosition): number {
  return varintFieldBytes(id) + varintFieldBytes(sequence) + varintFieldBytes(firstUnacknowledged);
}

function writeSession(out: Uint8Array, start: number, session: SessionPosition, bodyBytes: number): number {
  out[start] = sessionTag;
  let at = writeVarint(out, start + 1, bodyBytes);
  at = writeVarintField(out, at, SessionTag.id, session.id);
  at = writeVarintField(out, at, SessionTag.sequence, session.sequence);
  return writeVarintField(out, at, SessionTag.firstUnacknowledged, session.firstUnacknowledged ?? 0);
}

/** Throws {@link DecodeError}. */
export function parseSession(reader: WireReader): SessionPosition {
  let id = 0;
  let sequence = 0;
  let firstUnacknowledged = 0;
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === SessionTag.id) id = reader.varint();
    else if (tag === SessionTag.sequence) sequence = reader.varint();
    else if (tag === SessionTag.firstUnacknowledged) firstUnacknowledged = reader.varint();
    else reader.skip(tag % 8);
  }
  if (id === 0 || sequence === 0) {
    throw new DecodeError('malformed session: it lacks its id or a sequence number, which starts from 1');
  }
  return firstUnacknowledged === 0 ? { id, sequence } : { id, sequence, firstUnacknowledged };
}

/**
 * Reads the session inside a serialized SetRequest, DeleteRequest or CompareAndSetRequest. Throws like {@link
 * parseSession}.
 */
export function sessionWithin(body: Uint8Array): SessionPosition | undefined {
  const reader = new WireReader(body);
  let session: SessionPosition | undefined;
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === sessionTag) session = parseSession(reader.message());
    else reader.skip(tag % 8);
  }
  return session;
}

export type RequestType = keyof typeof BodyTag;

/** A request whose body is still serialized. */
export interface ParsedRequest {
  /** Milliseconds; 0 stands for the server's default. */
  readonly timeoutMs: number;
  readonly type: RequestType;
  /** A set, delete or compare-and-set as a command: the body with its tag and length. For other types the body alone. */
  readonly body: Uint8Array;
  readonly session: SessionPosition | undefined;
  readonly forward: boolean;
  /** Undefined if the client does not track histories. */
  readonly historyId: number | undefined;
}

const isCommand = (type: RequestType): boolean => type === 'set' || type === 'delete' || type === 'compareAndSet';

const types = new Map(Object.entries(BodyTag).map(([type, tag]) => [tag as number, type as RequestType]));

/** Returns views on `bytes`. Throws {@link DecodeError}. */
export function parseRequest(bytes: Uint8Array): ParsedRequest {
  const reader = new WireReader(bytes);
  let timeoutMs = 0;
  let type: RequestType | undefined;
  let session: SessionPosition | undefined;
  let forward = false;
  let historyId: number | undefined;
  let tagStart = 0;
  let bodyStart = 0;
  let end = 0;
  while (!reader.done) {
    const start = reader.position;
    const tag = reader.varint();
    const known = types.get(tag);
    if (known !== undefined) {
      type = known;
      tagStart = start;
      bodyStart = reader.span();
      end = reader.position;
    } else if (tag === timeoutTag) {
      timeoutMs = reader.varint();
    } else if (tag === sessionTag) {
      session = parseSession(reader.message());
    } else if (tag === forwardTag) {
      forward = reader.varint() !== 0;
    } else if (tag === historyTag) {
      historyId = reader.varint();
    } else {
      reader.skip(tag % 8);
    }
  }
  if (type === undefined) throw new DecodeError('malformed request: it asks for nothing that is known here');
  const body = bytes.subarray(isCommand(type) ? tagStart : bodyStart, end);
  return { timeoutMs, type, body, session, forward, historyId };
}

const noKey = new Uint8Array(0);

/** Reads a serialized GetRequest. Throws {@link DecodeError}. */
export function parseGet(body: Uint8Array): { readonly key: Uint8Array; readonly level: ReadLevel } {
  const reader = new WireReader(body);
  let key: Uint8Array = noKey;
  let level: ReadLevel = 'linearizable';
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === 0x0a) key = reader.bytes();
    else if (tag === 0x12) level = parseReadLevel(reader.bytes());
    else reader.skip(tag % 8);
  }
  return { key, level };
}
