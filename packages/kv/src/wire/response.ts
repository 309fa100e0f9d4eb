import { InvalidArgumentError, type LogIndex, type RaftError } from '@raft/core';
import { decodeMessage, kvV1 } from '@raft/proto';
import {
  allocatePooled,
  bytesFieldBytes,
  varintFieldBytes,
  WireReader,
  writeVarint,
  writeVarintField,
} from '@raft/proto/wire';
import {
  type ClusterResponse,
  clusterResponseFrom,
  encodeError as encodeClusterError,
  encodeResponse,
  type ErrorResponse,
  withMessage,
  type ResponseBody,
} from '@raft/service/internal';
import { writeBinary } from '../bytes.js';
import { HistoryGoneError } from '../errors.js';
import { BodyTag } from './command.js';
import type {
  CompareAndSetResult,
  KvAnswer,
  KvChange,
  KvChanges,
  KvItem,
  KvPage,
  KvResult,
  KvValue,
} from '../types.js';

/** A Response before it is encoded. */
export type Body = ResponseBody & {
  /** The Response, if it is encoded already. */
  readonly encoded?: Uint8Array;
};

/** The result of a valid command. */
export type AppliedResult = Exclude<KvResult, { type: 'malformed' }>;

/** A decoded response to a key-value request. */
export type KeyValueResponse =
  | AppliedResult
  | Extract<KvAnswer, { type: 'get' | 'list' }>
  | ({ readonly type: 'watch' } & KvChanges);

export type KvResponse = KeyValueResponse | ClusterResponse | ErrorResponse;

/** Approximate overhead in bytes of a response or item, excluding keys and values. */
const smallBytes = 16;

export function resultBody(result: AppliedResult): Body {
  switch (result.type) {
    case 'set':
      return { set: { revision: result.revision } };
    case 'delete':
      return { delete: { existed: result.existed, revision: result.revision } };
    case 'compareAndSet':
      return { compareAndSet: { swapped: result.swapped, current: currentBody(result) } };
    default:
      throw new Error(`unsupported result ${result.type}`);
  }
}

function currentBody(result: CompareAndSetResult): kvV1.GetResponse.$Properties {
  return result.swapped ? { found: true, revision: result.revision } : foundBody(result.current);
}

function foundBody(found: KvValue | undefined): kvV1.GetResponse.$Properties {
  return found === undefined ? {} : { found: true, value: found.value, revision: found.revision };
}

/** Converts the result of a get or list query. */
export function answerBody(answer: KvAnswer): Body {
  if (answer.type === 'get') return { get: foundBody(answer.found) };
  if (answer.type === 'list') return { list: { items: [...answer.items], more: answer.more } };
  throw new Error(`cannot encode a ${answer.type} result as a get or list response`);
}

/** Builds a get response from a stored binary string, copying the value only once. */
export function encodedValueBody(binary: string, revision: LogIndex): Body {
  const encoded = encodeFound(true, binary, revision);
  const end = encoded.length - varintFieldBytes(revision);
  return { get: { found: true, value: encoded.subarray(end - binary.length, end), revision }, encoded };
}

export function changesBody({ changes, next }: KvChanges): Body {
  return { watch: { changes: changes.map(changeBody), nextRevision: next } };
}

function changeBody(change: KvChange): kvV1.Change.$Properties {
  const { key, revision } = change;
  return change.type === 'delete' ? { key, revision, deleted: true } : { key, revision, value: change.value };
}

/** Throws {@link InvalidArgumentError} for a malformed command, which another server version may have accepted. */
export function encodeResult(result: KvResult): Uint8Array {
  if (result.type === 'set') return encodeSetResult(result.revision);
  if (result.type === 'malformed') throw new InvalidArgumentError('malformed command; nothing was changed');
  return encodeResponse(resultBody(result));
}

export function encodeBody(body: Body): Uint8Array {
  const { get, encoded } = body;
  if (get) return encoded ?? encodeFound(get.found === true, get.value ?? nothing, get.revision ?? 0);
  return encodeResponse(body);
}

/** Returns the approximate size of a response in bytes. */
export function bodyBytes({ get, list, watch, compareAndSet }: Body): number {
  if (get) return smallBytes + (get.value?.length ?? 0);
  let bytes = smallBytes + (compareAndSet?.current?.value?.length ?? 0);
  for (const { key, value } of list?.items ?? watch?.changes ?? []) {
    bytes += smallBytes + (key?.length ?? 0) + (value?.length ?? 0);
  }
  return bytes;
}

export function encodeError(error: RaftError): Uint8Array {
  if (!(error instanceof HistoryGoneError)) return encodeClusterError(error);
  return encodeResponse({ error: { code: error.code, message: error.message, oldestRevision: error.oldest } });
}

const revisionTag = 0x08;
const GetTag = { found: 0x08, value: 0x12, revision: 0x18 } as const;
const nothing = new Uint8Array(0);

/** Encodes a get response without the generated encoder, because it is on the hot path. */
function encodeFound(found: boolean, value: Uint8Array | string, revision: LogIndex): Uint8Array {
  const bodyBytes =
    (found ? 2 : 0) + (value.length === 0 ? 0 : bytesFieldBytes(value.length)) + varintFieldBytes(revision);
  const out = allocatePooled(bytesFieldBytes(bodyBytes));
  out[0] = BodyTag.get;
  let at = writeVarintField(out, writeVarint(out, 1, bodyBytes), GetTag.found, found ? 1 : 0);
  if (value.length > 0) {
    out[at] = GetTag.value;
    at = writeVarint(out, at + 1, value.length);
    if (typeof value === 'string') writeBinary(out, value, at);
    else out.set(value, at);
  }
  writeVarintField(out, at + value.length, GetTag.revision, revision);
  return out;
}

function decodeFound(bytes: Uint8Array): KvResponse {
  const response = new WireReader(bytes);
  response.varint();
  const body = response.message();
  let found = false;
  let value: Uint8Array = nothing;
  let revision = 0;
  while (!body.done) {
    const tag = body.varint();
    if (tag === GetTag.found) found = body.varint() !== 0;
    else if (tag === GetTag.value) value = body.bytes();
    else if (tag === GetTag.revision) revision = body.varint();
    else body.skip(tag % 8);
  }
  return { type: 'get', found: found ? { value, revision } : undefined };
}

/** Encodes a set response without the generated encoder, because it is on the hot path. */
function encodeSetResult(revision: number): Uint8Array {
  const bodyBytes = varintFieldBytes(revision);
  const out = new Uint8Array(bytesFieldBytes(bodyBytes));
  out[0] = BodyTag.set;
  writeVarintField(out, writeVarint(out, 1, bodyBytes), revisionTag, revision);
  return out;
}

/** Decodes a response. Its byte fields are views of `bytes`. Throws {@link DecodeError}. */
export function decodeResponse(bytes: Uint8Array): KvResponse {
  if (bytes[0] === BodyTag.set) return decodeSetResult(bytes);
  if (bytes[0] === BodyTag.get) return decodeFound(bytes);
  const response = decodeMessage(kvV1.Response, bytes, 'response');
  if (response.error?.code === 'RAFT_HISTORY_GONE') {
    const { message, oldestRevision } = response.error;
    return {
      type: 'error',
      error: withMessage(new HistoryGoneError(0, oldestRevision ?? 0), message ?? ''),
      maybeDone: false,
    };
  }
  if (response.set) return { type: 'set', revision: response.set.revision ?? 0 };
  if (response.delete) {
    return { type: 'delete', existed: response.delete.existed ?? false, revision: response.delete.revision ?? 0 };
  }
  if (response.compareAndSet) return { type: 'compareAndSet', ...compareAndSetFrom(response.compareAndSet) };
  if (response.list) return { type: 'list', ...pageFrom(response.list) };
  if (response.watch) return { type: 'watch', ...changesFrom(response.watch) };
  return clusterResponseFrom(response);
}

function decodeSetResult(bytes: Uint8Array): KvResponse {
  const response = new WireReader(bytes);
  response.varint();
  const body = response.message();
  let revision = 0;
  while (!body.done) {
    const tag = body.varint();
    if (tag === revisionTag) revision = body.varint();
    else body.skip(tag % 8);
  }
  return { type: 'set', revision };
}

function foundFrom(get: kvV1.GetResponse.$Properties): KvValue | undefined {
  return get.found === true ? { value: get.value ?? new Uint8Array(0), revision: get.revision ?? 0 } : undefined;
}

function compareAndSetFrom({ swapped, current }: kvV1.CompareAndSetResponse.$Properties): CompareAndSetResult {
  if (swapped === true) return { swapped, revision: current?.revision ?? 0 };
  return { swapped: false, current: foundFrom(current ?? {}) };
}

function pageFrom({ items, more }: kvV1.ListResponse.$Properties): KvPage {
  return { items: (items ?? []).map(itemFrom), more: more ?? false };
}

function changesFrom({ changes, nextRevision }: kvV1.WatchResponse.$Properties): KvChanges {
  return { changes: (changes ?? []).map(changeFrom), next: nextRevision ?? 0 };
}

function changeFrom(properties: kvV1.Change.$Properties): KvChange {
  const { key, value, revision, deleted } = new kvV1.Change(properties);
  return deleted ? { type: 'delete', key, revision } : { type: 'put', key, value, revision };
}

function itemFrom({ key, value, revision }: kvV1.KeyValue.$Properties): KvItem {
  return { key: key ?? new Uint8Array(0), value: value ?? new Uint8Array(0), revision: revision ?? 0 };
}
