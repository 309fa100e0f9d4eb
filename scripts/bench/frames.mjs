// The framing of both transports, for measurements whose clients must cost less than the real ones.
import { crc32 } from 'node:zlib';

const { encodeHello } = await import('../../proto/dist/index.js');

export const tcpKinds = { hello: 1, calls: 4, replies: 5 };
export const tcpHello = tcpFrame(
  tcpKinds.hello,
  encodeHello({ kind: 'client', clusterId: '', nodeId: '', targetId: '', address: '' }),
);
export const pipelineHeaders = {
  ':method': 'POST',
  ':path': '/kv.v1.KV/Pipeline',
  'content-type': 'application/grpc',
  te: 'trailers',
};

export function tcpFrame(kind, payload) {
  const header = Buffer.alloc(9);
  header.writeUInt32BE(payload.length, 0);
  header[4] = kind;
  header.writeUInt32BE(crc32(payload, kind), 5);
  return Buffer.concat([header, payload]);
}

export function grpcMessage(payload) {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(payload.length, 1);
  return Buffer.concat([prefix, payload]);
}
