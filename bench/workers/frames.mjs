// gRPC framing, for load generators that must use less CPU time than a real client.

/** @param {string} path */
export const grpcHeaders = (path) => ({
  ':method': 'POST',
  ':path': path,
  'content-type': 'application/grpc',
  te: 'trailers',
  'user-agent': 'bench',
});

/** @param {Uint8Array} payload */
export function grpcMessage(payload) {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(payload.length, 1);
  return Buffer.concat([prefix, payload]);
}
