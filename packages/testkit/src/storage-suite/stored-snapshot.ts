import assert from 'node:assert/strict';
import type { Storage } from '@raft/core';

export async function currentSnapshot(storage: Storage): Promise<Buffer | undefined> {
  const reader = await storage.openSnapshot();
  if (!reader) return undefined;
  const bytes = await readAll(reader.chunks());
  assert.equal(bytes.length, reader.size);
  await reader.close();
  return bytes;
}

export async function readAll(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(chunks));
}
