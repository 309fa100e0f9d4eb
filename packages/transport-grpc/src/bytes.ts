/** Returns a Buffer that shares memory with `bytes`, because grpc-js requires Buffers. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
