import type { AppendEntriesResponse, GroupId, Message } from '@raft/core';
import {
  appendBytes,
  appendResponseBytes,
  readAppend,
  readAppendResponse,
  writeAppend,
  writeAppendResponse,
} from './appends.js';
import { bulkOf } from './bulk.js';
import type { Bulk } from './bulk.js';
import { DecodeError } from './decode-error.js';
import { decodeMessage } from './decode-message.js';
import { raftV1 } from './generated/protos.js';
import { fromProto, toProto } from './messages.js';
import {
  allocate,
  bytesFieldBytes,
  optionalStringBytes,
  stringFieldBytes,
  varintFieldBytes,
  WireReader,
  writeOptionalString,
  writeStringField,
  writeVarint,
  writeVarintField,
} from './wire.js';

/** The version of the protocol between peers and with clients. */
export const PROTOCOL_VERSION = 1;

/** The tag (field number and wire type) of each field in raft.proto. */
const Tag = {
  version: 0x08,
  groupId: 0x12,
  messages: 0x1a,
  from: 0x0a,
  to: 0x12,
  term: 0x18,
  appendEntries: 0x32,
  appendEntriesResponse: 0x3a,
  clusterUuid: 0x7a,
} as const;

/** The sizes of a message's parts, measured first so that the envelope is allocated once. */
interface Plan {
  readonly message: Message;
  /** Bytes of the message without its tag and length. */
  readonly bytes: number;
  readonly bodyBytes: number;
  /** The body of a message that may be large, other than AppendEntries. */
  readonly bulk: Bulk | undefined;
  /** The fully encoded message, for small and infrequent messages, which use the generated encoder. */
  readonly encoded: Uint8Array | undefined;
}

/** Encodes messages of one group. Throws RangeError for numbers that are not integers from 0 to 2^53 - 1. */
export function encodeEnvelope(groupId: GroupId, messages: readonly Message[]): Uint8Array {
  return encodeEnvelopeWith(allocate, groupId, messages);
}

/** Like {@link encodeEnvelope}, but writes into a buffer from `allocator`. */
export function encodeEnvelopeWith(
  allocator: (bytes: number) => Uint8Array,
  groupId: GroupId,
  messages: readonly Message[],
): Uint8Array {
  const plans = messages.map(plan);
  let bytes = varintFieldBytes(PROTOCOL_VERSION) + stringFieldBytes(groupId);
  for (const each of plans) bytes += bytesFieldBytes(each.bytes);

  const out = allocator(bytes);
  let at = writeVarintField(out, 0, Tag.version, PROTOCOL_VERSION);
  at = writeStringField(out, at, Tag.groupId, groupId);
  for (const each of plans) {
    out[at] = Tag.messages;
    at = writeVarint(out, at + 1, each.bytes);
    at = writeMessage(out, at, each);
  }
  return out;
}

function plan(message: Message): Plan {
  if (message.type === 'appendEntries') return planBody(message, appendBytes(message), undefined);
  if (message.type === 'appendEntriesResponse') return planBody(message, appendResponseBytes(message), undefined);
  if (message.type === 'installSnapshot' || message.type === 'propose') {
    const bulk = bulkOf(message);
    return planBody(message, bulk.bytes, bulk);
  }
  const encoded = raftV1.Message.encode(toProto(message)).finish();
  return { message, bytes: encoded.length, bodyBytes: 0, bulk: undefined, encoded };
}

function planBody(message: Message, bodyBytes: number, bulk: Bulk | undefined): Plan {
  const bytes =
    stringFieldBytes(message.from) +
    stringFieldBytes(message.to) +
    varintFieldBytes(message.term) +
    bytesFieldBytes(bodyBytes) +
    optionalStringBytes(uuidOf(message));
  return { message, bytes, bodyBytes, bulk, encoded: undefined };
}

function writeMessage(out: Uint8Array, start: number, plan: Plan): number {
  if (plan.encoded !== undefined) {
    out.set(plan.encoded, start);
    return start + plan.bytes;
  }
  const { from, to, term } = plan.message;
  let at = writeStringField(out, start, Tag.from, from);
  at = writeStringField(out, at, Tag.to, to);
  at = writeVarintField(out, at, Tag.term, term);
  at = writeBody(out, at, plan);
  return writeOptionalString(out, at, Tag.clusterUuid, uuidOf(plan.message));
}

/**
 * Returns the UUID to send. An empty UUID in a response tells the leader that this follower supports cluster UUIDs,
 * which the first release does not.
 */
function uuidOf({ type, clusterUuid }: Message): string | undefined {
  return clusterUuid === '' && type !== 'appendEntriesResponse' ? undefined : clusterUuid;
}

function writeBody(out: Uint8Array, start: number, { message, bodyBytes, bulk }: Plan): number {
  const at = writeVarint(out, start + 1, bodyBytes);
  if (bulk !== undefined) {
    out[start] = bulk.tag;
    return bulk.write(out, at);
  }
  if (message.type === 'appendEntries') {
    out[start] = Tag.appendEntries;
    return writeAppend(out, at, message);
  }
  out[start] = Tag.appendEntriesResponse;
  return writeAppendResponse(out, at, message as AppendEntriesResponse);
}

/**
 * Decodes an envelope. Entry data is returned as views of `bytes`, which must not be modified while they are in use.
 * Throws {@link DecodeError} for a malformed envelope, a different protocol version, a message without a body, an
 * integer above 2^53 - 1, or a truncated or unknown entry.
 */
export function decodeEnvelope(bytes: Uint8Array): { groupId: GroupId; messages: Message[] } {
  try {
    const usual = decodeAppends(bytes);
    if (usual !== undefined) return usual;
  } catch (error) {
    // Fall back to the generated decoder, which decides whether the input is malformed.
    if (!(error instanceof DecodeError)) throw error;
  }
  return decodeAny(bytes);
}

/**
 * Fast path for the common envelope: only AppendEntries and their acknowledgments, with fields in field-number order.
 * Returns undefined for any other envelope.
 */
function decodeAppends(bytes: Uint8Array): ReturnType<typeof decodeEnvelope> | undefined {
  const envelope = new WireReader(bytes);
  if (envelope.varintField(Tag.version) !== PROTOCOL_VERSION) return undefined;
  const groupId = envelope.idField(Tag.groupId);
  const messages: Message[] = [];
  while (envelope.take(Tag.messages)) {
    const fields = envelope.message();
    const from = fields.idField(Tag.from);
    const to = fields.idField(Tag.to);
    const term = fields.varintField(Tag.term);
    const isAppend = fields.take(Tag.appendEntries);
    if (!isAppend && !fields.take(Tag.appendEntriesResponse)) return undefined;
    const body = fields.message();
    const message = isAppend ? readAppend(body, from, to, term) : readAppendResponse(body, from, to, term);
    if (fields.take(Tag.clusterUuid)) message.clusterUuid = fields.id();
    if (!body.done || !fields.done) return undefined;
    messages.push(message);
  }
  return envelope.done ? { groupId, messages } : undefined;
}

function decodeAny(bytes: Uint8Array): ReturnType<typeof decodeEnvelope> {
  const envelope = decodeMessage(raftV1.Envelope, bytes, 'envelope');
  if (envelope.version !== PROTOCOL_VERSION) {
    throw new DecodeError(`unsupported protocol version ${envelope.version} (expected ${PROTOCOL_VERSION})`);
  }
  return { groupId: envelope.groupId, messages: envelope.messages.map((each) => fromProto(each as raftV1.Message)) };
}
