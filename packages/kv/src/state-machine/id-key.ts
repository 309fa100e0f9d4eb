import type { LogIndex } from '@raft/core';

const float = new DataView(new ArrayBuffer(8));
const byte = (at: number): number => float.getUint8(at);

/** Returns a binary string of eight bytes that sorts like the id. A positive double sorts like its big-endian bytes. */
export function idKey(id: LogIndex): string {
  float.setFloat64(0, id);
  return String.fromCharCode(byte(0), byte(1), byte(2), byte(3), byte(4), byte(5), byte(6), byte(7));
}
