import { structuredCodec } from '@raft/core';
import type { Codec, StateMachineCodecs } from '@raft/core';
import { isBytes } from '@raft/core/internal';

const structuredMark = Buffer.from('\0raft.value\0');

/**
 * A state machine that was written for `node.propose` and `node.read` needs no codec for results, queries and answers,
 * but `cluster.app` always sends bytes. Bytes and undefined travel as they do without a codec, so that `connect()`
 * understands them. Other values are marked and encoded with `structuredCodec()`.
 */
const fallback: Codec<unknown> & { readonly omitsUndefined: true } = {
  omitsUndefined: true,
  encode(value) {
    if (isBytes(value) && !startsWith(value, structuredMark)) return value;
    const plain = isBytes(value) ? new Uint8Array(value) : value;
    return Buffer.concat([structuredMark, structuredCodec().encode(plain)]);
  },
  decode: (bytes) =>
    startsWith(bytes, structuredMark) ? structuredCodec().decode(bytes.subarray(structuredMark.length)) : bytes,
};

/** The codecs between `cluster.app` and the node. */
export function codecsOf(machine: StateMachineCodecs): StateMachineCodecs {
  const { codec, resultCodec = fallback, queryCodec = fallback, answerCodec = fallback } = machine;
  return { codec, resultCodec, queryCodec, answerCodec };
}

export function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  return bytes.length >= prefix.length && prefix.every((byte, at) => byte === bytes[at]);
}
