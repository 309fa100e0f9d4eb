// The framing of both transports, for load generators that must use less CPU time than the real client.
import { crc32 } from 'node:zlib';
import { encodeHello } from '@raft/proto';

export const tcpKinds = { hello: 1, calls: 4, replies: 5 };
export const tcpHello = tcpFrame(
  tcpKinds.hello,
  encodeHello({ kind: 'client', clusterId: '', nodeId: '', targetId: '', address: '' }),
);

/** @param {string} path */
export const grpcHeaders = (path) => ({
  ':method': 'POST',
  ':path': path,
  'content-type': 'application/grpc',
  te: 'trailers',
  'user-agent': 'bench',
});
export const pipelineHeaders = grpcHeaders('/kv.v1.KV/Pipeline');

/**
 * @param {number} kind
 * @param {Uint8Array} payload
 */
export function tcpFrame(kind, payload) {
  const header = Buffer.alloc(9);
  header.writeUInt32BE(payload.length, 0);
  header[4] = kind;
  header.writeUInt32BE(crc32(payload, kind), 5);
  return Buffer.concat([header, payload]);
}

/** @param {Uint8Array} payload */
export function grpcMessage(payload) {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(payload.length, 1);
  return Buffer.concat([prefix, payload]);
}
