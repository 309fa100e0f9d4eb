import type { Codec } from '@raft/core';
import { DecodeError, kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { encodeResponse } from '@raft/service/internal';
import { decodeResponse, detachedValue, encodeResult, encodeSetResult } from '../wire/response.js';
import type { StoreResult } from '../types.js';

/** No Response starts with this byte, because 0 is not a field number. */
const doneByte = 0;
const errorTag = 0x0a;
/** The session table copies each result, so a set does not need a new array. */
const setResults: Uint8Array[] = [];

/** Encodes results for the session table: the Response that the client gets, and no bytes for a malformed command. */
export const resultCodec: Codec<StoreResult> = { encode, decode };

function encode(result: StoreResult): Uint8Array {
  if (result.type === 'set') return encodeSetResult(result.revision, setResults);
  if (result.type === 'malformed') return new Uint8Array(0);
  // The etcd port has no sessions, so no client can ask for those results again.
  if (result.type === 'done' || result.type === 'etcd' || result.type === 'etcdFailure') return Uint8Array.of(doneByte);
  if (result.type === 'compareAndSet' && !result.swapped && result.current?.version === 1 && !result.current.lease) {
    // The session table is replicated state, so until the upgrade it must have the same bytes as on members that do not
    // know key metadata. Every key has version 1 until then, and the decoder restores the omitted defaults.
    const { value, revision } = result.current;
    return encodeResponse({ compareAndSet: { swapped: false, current: { found: true, value, revision } } });
  }
  return encodeResult(result);
}

function decode(bytes: Uint8Array): StoreResult {
  if (bytes.length === 0) return { type: 'malformed' };
  if (bytes.length === 1 && bytes[0] === doneByte) return { type: 'done' };
  if (bytes[0] === errorTag) return decodeRejection(bytes);
  const response = decodeResponse(bytes);
  switch (response.type) {
    case 'set':
    case 'delete':
    case 'setTtl':
    case 'grantLease':
    case 'renewLeases':
    case 'revokeLease':
      return response;
    case 'compareAndSet':
      return response.swapped ? response : { ...response, current: detachedValue(response.current) };
    case 'transaction': {
      const results = response.results.map((one) =>
        one.type === 'get' ? { ...one, found: detachedValue(one.found) } : one,
      );
      return { ...response, results };
    }
    default:
      throw new DecodeError(`malformed result: unexpected type ${response.type}`);
  }
}

function decodeRejection(bytes: Uint8Array): StoreResult {
  const { code, message } = decodeMessage(kvV1.Response, bytes, 'result').error ?? {};
  if (code !== 'RAFT_LEASE_NOT_FOUND' && code !== 'RAFT_INVALID_ARGUMENT') {
    throw new DecodeError('malformed result: unexpected type error');
  }
  return { type: 'rejected', code, message: message ?? '' };
}
