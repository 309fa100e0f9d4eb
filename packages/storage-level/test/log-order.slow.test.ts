import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { isLog, logName } from '../src/leveldb/file-names.js';
import { encodeLog, recordsOf } from '../src/leveldb/log-file.js';
import { openContent } from './support/corruption.js';
import { entry, identity } from './support/model.js';

/**
 * Writes entries 1 to 4 and rearranges their WAL records. `layout` lists the entries of each WAL. Record 0 stands for
 * the writes that created the database, and record 5 has the start of record 2 and the end of record 3.
 */
async function arranged(layout: readonly string[], { obsolete = '' } = {}): Promise<string> {
  const directory = join(temporaryDirectory(), 'data');
  const storage = levelStorage({ directory });
  await storage.open(identity);
  const hardState = { term: 1, votedFor: undefined, commitIndex: 0 };
  for (const index of [1, 2, 3, 4]) await storage.append({ hardState, entries: [entry(index, 1, index * 20_000)] });
  await storage.close();
  const database = join(directory, 'db');
  const name = readdirSync(database).find(isLog)!;
  const log = readFileSync(join(database, name));
  const all = [...recordsOf(log)];
  assert.ok(encodeLog(all).equals(log));
  const spliced = Buffer.concat([all.at(-3)!.subarray(0, 100), all.at(-2)!.subarray(100)]);
  const records = [all.slice(0, -4), ...all.slice(-4).map((record) => [record]), [spliced]];
  for (const [i, digits] of [obsolete, ...layout].entries()) {
    const chosen = digits.split('').flatMap((digit) => records[Number(digit)]!);
    writeFileSync(join(database, logName(Number.parseInt(name) + i - 1)), encodeLog(chosen));
  }
  return directory;
}

describe('storage-level: WAL records with valid checksums', () => {
  test.for([
    { what: 'a duplicate record', layout: ['012234'], left: 4 },
    { what: 'reordered records', layout: ['01324'], left: 4 },
    { what: 'a missing record', layout: ['0124'], left: 2 },
    { what: 'missing first records', layout: ['234'], left: 0 },
    { what: 'a record with fragments of two writes', layout: ['01534'], left: 1 },
    { what: 'a record that is in two WALs', layout: ['012', '234'], left: 4 },
    { what: 'swapped WALs', layout: ['34', '012'], left: 4 },
    { what: 'a gap between WALs', layout: ['012', '', '4'], left: 2 },
  ])('startup rejects $what, and a repair keeps $left entries', async ({ layout, left }) => {
    const directory = await arranged(layout);
    await assert.rejects(openContent(directory), { code: 'RAFT_STORAGE_CORRUPT', message: /\.log is corrupt at/ });
    const inspector = await inspectLevelStorage({ directory });
    await inspector.repair({ apply: true, copyTo: `${directory}-before` });
    await inspector.close();
    assert.equal((await openContent(directory)).content.entries.length, left);
  });

  test('startup accepts consecutive WALs, an empty WAL, and an obsolete WAL that was not removed', async () => {
    const { content, repairs } = await openContent(await arranged(['012', '34', ''], { obsolete: '01' }));
    assert.deepEqual([content.entries.length, repairs], [4, []]);
  });
});
