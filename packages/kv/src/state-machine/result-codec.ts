import type { Codec } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { detached } from '@raft/service/internal';
import { decodeResponse, encodeResult } from '../wire/response.js';
import type { KvResult } from '../types.js';

/** Encodes results for the session table: the Response that the client gets, and no bytes for a malformed command. */
export const resultCodec: Codec<KvResult> = {
  encode: (result) => (result.type === 'malformed' ? new Uint8Array(0) : encodeResult(result)),
  decode(bytes) {
    if (bytes.length === 0) return { type: 'malformed' };
    const response = decodeResponse(bytes);
    switch (response.type) {
      case 'set':
      case 'delete':
        return response;
      case 'compareAndSet':
        // Copy the value. It is a view of the session table and would otherwise keep the whole table in memory.
        if (response.swapped || response.current === undefined) return response;
        return { ...response, current: { ...response.current, value: detached(response.current.value) } };
      default:
        throw new DecodeError(`malformed result: unexpected type ${response.type}`);
    }
  },
};
