import { StorageError } from '@raft/core';
import type { SnapshotReader } from '@raft/core';
import type { Database } from '../database.js';
import { corrupt, withContext } from '../errors.js';
import { decodeChunk } from '../format/records.js';
import type { SnapshotRecord } from '../format/records.js';
import type { Group } from '../log/group.js';

/** `isClosed` returns whether the storage backend is closed. `closed` is called once, when the reader closes. */
export function snapshotReader(
  database: Database,
  group: Group,
  snapshot: SnapshotRecord,
  isClosed: () => boolean,
  closed: () => Promise<void>,
): SnapshotReader {
  const { id, meta, bytes, chunkBytes } = snapshot;
  let isOpen = true;
  const checkOpen = (): void => {
    if (isOpen && !isClosed()) return;
    throw new StorageError('RAFT_STORAGE_CLOSED', 'the snapshot was closed during a read');
  };
  const read = async (number: number): Promise<Uint8Array> => {
    checkOpen();
    const key = group.keys.chunk(id, number);
    const what = `chunk ${number} of snapshot ${meta.index} of group ${group.id}`;
    const value = await withContext(`read ${what} in ${database.path}`, async () => {
      try {
        return await database.level.get(key, { fillCache: false });
      } catch (error) {
        checkOpen();
        throw error;
      }
    });
    const data = value && decodeChunk(database.salt, key, value);
    if (data?.length !== Math.min(chunkBytes, bytes - number * chunkBytes)) {
      throw corrupt(`${database.path} is corrupt: ${what} ${value ? 'failed verification' : 'is missing'}`);
    }
    return data;
  };
  return {
    meta,
    size: bytes,
    async *chunks(offset = 0) {
      for (let at = offset - (offset % chunkBytes); at < bytes; at += chunkBytes) {
        const data = await read(at / chunkBytes);
        yield offset > at ? data.subarray(offset - at) : data;
      }
    },
    async close() {
      if (!isOpen) return;
      isOpen = false;
      await closed();
    },
  };
}
