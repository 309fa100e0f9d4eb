import type { OrderedPosition } from '@raft/core/internal';
import { DecodeError, kvV1 } from '@raft/proto';
import {
  bytesFieldBytes,
  varintBytes,
  varintFieldBytes,
  WireReader,
  writeVarint,
  writeVarintField,
} from '@raft/proto/internal';

const timeoutTag = 0x08;
const sessionTag = 0x7a;
const forwardTag = 0x90;
const historyTag = 0xa0;
const maxTimeoutMs = 0xffff_ffff;

/** The fields of a request other than its body. They differ between attempts. */
export interface RequestHeader {
  /** Milliseconds that the client will wait for the response. */
  readonly timeoutMs: number;
  /** Set for commands in a session. */
  readonly session?: OrderedPosition | undefined;
  /** A server that is not the leader forwards the request instead of rejecting it. */
  readonly forward?: boolean | undefined;
  /** A server in another history rejects the request. 0 asks for the id. */
  readonly historyId?: number | undefined;
}

export type EncodeRequest = (header: RequestHeader) => Uint8Array;

/** The encoded size of a header, for requests that are encoded by hand. */
export function headerBytes({ timeoutMs, session, forward, historyId }: RequestHeader): number {
  const sessionBytes = session === undefined ? 0 : bytesFieldBytes(measureSession(session));
  // The tags of `history_id` and `forward` take two bytes each.
  const historyBytes = historyId === undefined ? 0 : 2 + varintBytes(historyId);
  return varintFieldBytes(wireTimeout(timeoutMs)) + sessionBytes + historyBytes + (forward === true ? 3 : 0);
}

/** Fills the first {@link headerBytes} of `out`. */
export function writeHeader(out: Uint8Array, { timeoutMs, session, forward, historyId }: RequestHeader): void {
  let at = writeVarintField(out, 0, timeoutTag, wireTimeout(timeoutMs));
  if (session !== undefined) at = writeSession(out, at, session);
  if (historyId !== undefined) at = writeVarint(out, writeVarint(out, at, historyTag), historyId);
  if (forward === true) writeVarint(out, writeVarint(out, at, forwardTag), 1);
}

/** Encodes a request with the generated code. */
export function protoRequest(body: kvV1.Request.$Properties): EncodeRequest {
  return ({ timeoutMs, session, forward, historyId }) =>
    kvV1.Request.encode({
      timeoutMs: wireTimeout(timeoutMs),
      ...body,
      ...(session === undefined
        ? {}
        : {
            session: {
              ...session,
              firstUnacknowledged: session.firstUnacknowledged ?? 0,
              ordered: session.ordered ?? null,
            },
          }),
      ...(forward === true ? { forward } : {}),
      ...(historyId === undefined ? {} : { historyId }),
    }).finish();
}

/** Encodes a request whose body is already serialized. */
export function serializedRequest(tag: number, body: Uint8Array, timeoutMs: number): Uint8Array {
  const header = { timeoutMs };
  const start = headerBytes(header);
  const out = new Uint8Array(start + varintBytes(tag) + varintBytes(body.length) + body.length);
  writeHeader(out, header);
  out.set(body, writeVarint(out, writeVarint(out, start, tag), body.length));
  return out;
}

/** A timeout of 0 on the wire stands for the server's default. */
function wireTimeout(timeoutMs: number): number {
  return Math.min(Math.max(Math.ceil(timeoutMs), 1), maxTimeoutMs);
}

const SessionTag = { id: 0x08, sequence: 0x10, firstUnacknowledged: 0x18, ordered: 0x20 } as const;

function measureSession({ id, sequence, firstUnacknowledged = 0, ordered }: OrderedPosition): number {
  return (
    varintFieldBytes(id) +
    varintFieldBytes(sequence) +
    varintFieldBytes(firstUnacknowledged) +
    (ordered === true ? 2 : 0)
  );
}

function writeSession(out: Uint8Array, start: number, session: OrderedPosition): number {
  out[start] = sessionTag;
  let at = writeVarint(out, start + 1, measureSession(session));
  at = writeVarintField(out, at, SessionTag.id, session.id);
  at = writeVarintField(out, at, SessionTag.sequence, session.sequence);
  if (session.ordered === true) at = writeVarintField(out, at, SessionTag.ordered, 1);
  return writeVarintField(out, at, SessionTag.firstUnacknowledged, session.firstUnacknowledged ?? 0);
}

/** Throws {@link DecodeError}. */
function parseSession(reader: WireReader): OrderedPosition {
  let id = 0;
  let sequence = 0;
  let firstUnacknowledged = 0;
  let ordered = false;
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === SessionTag.id) id = reader.varint();
    else if (tag === SessionTag.sequence) sequence = reader.varint();
    else if (tag === SessionTag.firstUnacknowledged) firstUnacknowledged = reader.varint();
    else if (tag === SessionTag.ordered) ordered = reader.varint() !== 0;
    else reader.skip(tag % 8);
  }
  if (id === 0 || sequence === 0) {
    throw new DecodeError('malformed session: the id and the sequence number must both be at least 1');
  }
  if (ordered) return { id, sequence, firstUnacknowledged: Math.max(1, firstUnacknowledged), ordered };
  return firstUnacknowledged === 0 ? { id, sequence } : { id, sequence, firstUnacknowledged };
}

/** Reads the session field of a request body, where unary gRPC calls carry it. Throws {@link DecodeError}. */
export function sessionWithin(body: Uint8Array): OrderedPosition | undefined {
  const reader = new WireReader(body);
  let session: OrderedPosition | undefined;
  while (!reader.done) {
    const tag = reader.varint();
    if (tag === sessionTag) session = parseSession(reader.message());
    else reader.skip(tag % 8);
  }
  return session;
}

/** A request whose body is still serialized. */
export interface ParsedRequest<Type> {
  /** Milliseconds; 0 stands for the server's default. */
  readonly timeoutMs: number;
  readonly type: Type;
  readonly body: Uint8Array;
  readonly session: OrderedPosition | undefined;
  readonly forward: boolean;
  /** Undefined if the client does not track histories. */
  readonly historyId: number | undefined;
}

/**
 * Parses a request whose body has one of the tags in `types`, or returns undefined for any other tag. The body is a
 * view of `bytes`. Throws {@link DecodeError}.
 */
export function parseRequest<Type extends { readonly includesTag?: boolean }>(
  bytes: Uint8Array,
  types: ReadonlyMap<number, Type>,
): ParsedRequest<Type> | undefined {
  const reader = new WireReader(bytes);
  let timeoutMs = 0;
  let type: Type | undefined;
  let session: OrderedPosition | undefined;
  let forward = false;
  let historyId: number | undefined;
  let start = 0;
  let end = 0;
  while (!reader.done) {
    const tagStart = reader.position;
    const tag = reader.varint();
    const known = types.get(tag);
    if (known !== undefined) {
      type = known;
      const bodyStart = reader.span();
      start = known.includesTag === true ? tagStart : bodyStart;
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
  return type && { timeoutMs, type, body: bytes.subarray(start, end), session, forward, historyId };
}
