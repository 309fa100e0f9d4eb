import type { GroupId } from '@raft/core';
import type { Database } from '../database.js';
import { withContext } from '../errors.js';
import { GroupKeys } from '../format/keys.js';
import { deletionBytes } from './space-reclaimer.js';

/**
 * Deletes a group that is not open. All of its keys go in one atomic write, because a record without its entries, or
 * entries without their record, would look like corruption after a crash.
 */
export async function deleteGroup(database: Database, groupId: GroupId): Promise<boolean> {
  const { level, path, reclaimer, records, writer } = database;
  const record = records.get(groupId);
  if (record === undefined) return false;
  const keys = new GroupKeys(groupId);
  const batch = level.batch();
  try {
    await withContext(`read ${path}`, async () => {
      for (const range of keys.all) for await (const key of level.keys(range)) batch.del(key);
    });
    await writer.deleteGroup(groupId, batch, batch.length * (deletionBytes + keys.record.length));
  } finally {
    await batch.close();
  }
  records.delete(groupId);

  const { base, last, snapshot } = record;
  const entries = { key: (index: number) => keys.entry(index), from: 0, to: last.index };
  await reclaimer.reclaim(entries, last.index - base.index, () => false);
  if (snapshot !== undefined) {
    const to = Math.ceil(snapshot.bytes / snapshot.chunkBytes);
    await reclaimer.reclaim({ key: (number) => keys.chunk(snapshot.id, number), from: 0, to }, 0, () => false);
  }
  return true;
}
