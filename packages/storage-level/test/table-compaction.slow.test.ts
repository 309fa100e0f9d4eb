import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspectLevelStorage, levelDatabase } from '@raft/storage-level';
import { beforeEach, describe, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { openDatabase } from '../src/start/open-database.js';
import { GroupStorage } from '../src/group-storage.js';
import { storeKey } from '../src/format/keys.js';
import { entries, entry, identity } from './support/model.js';

// After a failed table compaction, LevelDB rejects all writes from all groups.

let root: string;
let directory: string;
beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

const of = (groupId: string): typeof identity => ({ ...identity, groupId });
/** Entry data with a recognizable prefix, so that it can be found in a table file. */
const marked = Buffer.concat([Buffer.from('here it is'), Buffer.alloc(3000)]);

/** Writes groups a and b to tables, and compacts the log of group a through index `compacted`. */
async function written(compacted: number): Promise<void> {
  const database = levelDatabase({ directory });
  const [a, b] = [database.storage('a'), database.storage('b')];
  // Reopening makes LevelDB convert its WAL to tables.
  for (let life = 1; life <= 2; life++) {
    await a.open(of('a'));
    await b.open(of('b'));
    if (life === 1) {
      const before = entries(1, 750, 1, 100);
      await a.append({ entries: [...before, { ...entry(751, 1), data: marked }, ...entries(752, 1000, 1, 100)] });
      await b.append({ entries: entries(1, 100, 1) });
    }
    // The group is closed immediately, so at most 500 of the compacted entries get deleted.
    if (life === 2) await a.compact(compacted);
    await a.close();
    await b.close();
  }
}

/** Overwrites table bytes at `offset` relative to the marked entry's data. */
function damage(offset: number, bytes: Buffer): void {
  for (const name of readdirSync(join(directory, 'db')).filter((each) => each.endsWith('.ldb'))) {
    const path = join(directory, 'db', name);
    const table = readFileSync(path);
    const at = table.indexOf(marked.subarray(0, 10));
    if (at < 0) continue;
    bytes.copy(table, at + offset);
    writeFileSync(path, table);
    return;
  }
  assert.fail('no table has the entry');
}

/** Compacts all tables, then appends to group b. */
async function mergeAndAppend(index: number): Promise<void> {
  const database = await openDatabase({ directory, reserveBytes: 0, logger() {} }, of('b'));
  try {
    const { storage } = await GroupStorage.open(database, 'b', '');
    try {
      await database.level.compactRange(storeKey, Buffer.from([255]));
      await storage.append({ entries: [entry(index, 1)] });
    } finally {
      await storage.close();
    }
  } finally {
    await database.close();
  }
}

describe('storage-level: compaction of corrupt tables', () => {
  test.each([0, 900])('repairs an unreadable block with %i entries compacted', async (compacted) => {
    await written(compacted);
    damage(-60, Buffer.alloc(60, 255));
    await assert.rejects(mergeAndAppend(101), {
      code: 'RAFT_STORAGE_CORRUPT',
      message: /`raft-server storage repair`/,
    });
    const inspector = await inspectLevelStorage({ directory, groupId: 'b' });
    assert.match((await inspector.verify()).problems[0]!.message, /000005\.ldb is corrupt at offset/);
    assert.equal((await inspector.repair({ apply: true, copyTo: join(root, 'copy') })).applied, true);
    await inspector.close();
    await mergeAndAppend(101);
    await mergeAndAppend(102);
  });

  test('a corrupt entry in one group does not stop the other groups', async () => {
    await written(0);
    damage(10, Buffer.alloc(512, 255));
    await mergeAndAppend(101);
    await mergeAndAppend(102);
    const message = /entry 751 of group a failed verification/;
    await assert.rejects(levelDatabase({ directory }).storage('a').open(of('a')), { message });
  });
});
