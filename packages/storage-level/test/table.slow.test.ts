import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { seededRandom } from '@raft/core';
import { ClassicLevel } from 'classic-level';
import { beforeEach, describe, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { findCorruptFiles } from '../src/leveldb/corrupt-files.js';
import { isTable } from '../src/leveldb/file-names.js';
import { readManifest } from '../src/leveldb/manifest.js';
import { findUnreadable } from '../src/leveldb/table-check.js';
import { savable } from '../src/leveldb/table-salvage.js';
import { fixedAndNewSeeds } from '../../../tests/support/seed.js';
import { isLong } from '../../../tests/support/tier.js';
import { filesOf, writeFiles } from './support/corruption.js';

// Compacting a block with corrupt keys aborts the process with a LevelDB assertion, so a regression fails this whole
// file.

let root: string;
beforeEach(() => void (root = temporaryDirectory()));

const encodings = { keyEncoding: 'buffer', valueEncoding: 'buffer' } as const;

/** Writes several tables. If `random` is given, values are random bytes, which LevelDB leaves uncompressed. */
async function write(directory: string, random?: () => number): Promise<void> {
  const below = seededRandom(7);
  for (let life = 0; life < 3; life++) {
    const level = new ClassicLevel<Buffer, Buffer>(join(directory, 'db'), encodings);
    for (let i = 0; i < 600; i++) {
      const key = Buffer.from(`entry ${String(Math.floor(below() * 1000)).padStart(6, '0')}`);
      const value = Buffer.alloc(Math.floor(below() * 400), 'abcdefgh');
      if (random) for (let at = 0; at < value.length; at++) value[at] = random() * 256;
      if (below() < 0.2) await level.del(key);
      else await level.put(key, value);
    }
    await level.close();
  }
  // Open once more, so that LevelDB converts its WAL to a table.
  await new ClassicLevel(join(directory, 'db')).close();
}

/** Compacts the whole database, which reads and rewrites every table. Returns the number of keys. */
async function merge(directory: string): Promise<number> {
  const level = new ClassicLevel<Buffer, Buffer>(join(directory, 'db'), { ...encodings, createIfMissing: false });
  try {
    await level.compactRange(Buffer.alloc(0), Buffer.from([255]));
    return (await level.keys().all()).length;
  } finally {
    await level.close();
  }
}

/** Writes tables with adjacent key ranges, about 4,000 records each. Returns the records. */
async function writeInOrder(directory: string, count: number, bytes = 1000): Promise<Map<string, Buffer>> {
  const random = seededRandom(9);
  const records = new Map<string, Buffer>();
  const level = new ClassicLevel<Buffer, Buffer>(join(directory, 'db'), { ...encodings, compression: false });
  for (let i = 0; i < count; i++) {
    const value = Buffer.alloc(bytes, i);
    value.writeDoubleLE(random());
    const key = `entry ${String(i).padStart(6, '0')}`;
    records.set(key, value);
    await level.put(Buffer.from(key), value);
  }
  await level.compactRange(Buffer.alloc(0), Buffer.from([255]));
  await level.close();
  return records;
}

async function corruptTables(directory: string): Promise<string[]> {
  return (await findCorruptFiles(directory, false)).map(({ file }) => join(directory, file)).filter(isTable);
}

async function repair(path: string): Promise<void> {
  writeFileSync(path, savable(readFileSync(path)));
  await ClassicLevel.repair(join(path, '..'));
}

/** Looks up each key and returns the values. */
async function readEach(directory: string, keys: Iterable<string>): Promise<Map<string, Buffer | undefined>> {
  const level = new ClassicLevel<Buffer, Buffer>(join(directory, 'db'), { ...encodings, createIfMissing: false });
  const found = new Map<string, Buffer | undefined>();
  for (const key of keys) found.set(key, await level.get(Buffer.from(key)));
  await level.close();
  return found;
}

function damage(table: Buffer, random: () => number): void {
  const below = (limit: number): number => Math.floor(random() * limit);
  const at = below(table.length);
  const kind = below(4);
  if (kind === 0) table[at]! ^= 1 << below(8);
  else if (kind === 1) table.subarray(at, at + 1 + below(600)).fill(0);
  else if (kind === 2) for (let i = at; i < Math.min(table.length, at + 20); i++) table[i] = below(256);
  else table.copy(table, at, below(table.length), table.length);
}

describe.each(['compressed', 'not compressed'])('storage-level: corrupt tables, %s', (kind) => {
  test('passes LevelDB only tables that it can compact, and salvages intact records from the rest', async () => {
    const directory = join(root, 'data');
    await write(directory, kind === 'compressed' ? undefined : seededRandom(8));
    const files = filesOf(directory);
    const tables = [...files.keys()].filter(isTable);
    for (const path of tables) assert.equal(findUnreadable(files.get(path)!), undefined, path);
    // A run of 0x80 bytes decodes as a varint that never terminates.
    for (const path of tables) assert.equal(findUnreadable(Buffer.from(files.get(path)!).fill(0x80, 0, 1000)), 0);
    const keys = await merge(directory);
    const outcomes = { read: 0, saved: 0 };
    const seeds = isLong ? 100 : 10;
    for (const seed of fixedAndNewSeeds(seeds)) {
      const random = seededRandom(seed);
      const path = tables[seed % tables.length]!;
      const table = Buffer.from(files.get(path)!);
      damage(table, random);
      writeFiles(directory, new Map([...files, [path, table]]));
      const isReadable = !(await findCorruptFiles(directory, false)).some(({ file }) => isTable(file));
      if (!isReadable) {
        writeFileSync(path, savable(table));
        await ClassicLevel.repair(join(directory, 'db'));
        const left = (await findCorruptFiles(directory, false)).filter(({ file }) => isTable(file));
        assert.deepEqual(left, [], `seed ${seed}`);
      }
      const found = await merge(directory);
      if (isReadable) assert.ok(found > keys / 2, `seed ${seed}: ${found} of ${keys} keys are left`);
      outcomes[isReadable ? 'read' : 'saved']++;
    }
    assert.ok(outcomes.read > 0.05 * seeds && outcomes.saved > 0.3 * seeds, JSON.stringify(outcomes));
  });
});

describe('storage-level: adjacent tables', () => {
  test('detects a first or last key that overlaps a neighboring table, and detects swapped tables', async () => {
    const directory = join(root, 'data');
    const records = await writeInOrder(directory, 6000);
    const files = filesOf(directory);
    const tables = [...files.keys()].filter(isTable).toSorted();
    assert.ok(tables.length > 1, `${tables.length} tables`);
    assert.deepEqual(await corruptTables(directory), []);
    const manifest = [...files].find(([path]) => path.includes('MANIFEST'))![1];
    for (const [number, { smallest, largest }] of readManifest(manifest)!.tables) {
      const path = tables.find((each) => Number.parseInt(basename(each)) === number)!;
      for (const [bound, byte] of [
        [smallest, '!'],
        [largest, 'z'],
      ] as const) {
        const key = bound.toString('latin1', 0, bound.length - 8);
        const table = Buffer.from(files.get(path)!);
        // The last byte of the key is just before the 8 bytes of kind and sequence number.
        table.write(byte, table.indexOf(records.get(key)!) - 9);
        writeFiles(directory, new Map([...files, [path, table]]));
        assert.deepEqual(await corruptTables(directory), [path], key);
        await repair(path);
        assert.deepEqual(await corruptTables(directory), []);
        assert.equal(await merge(directory), records.size);
      }
    }
    const [first, second] = tables as [string, string];
    writeFiles(directory, new Map([...files, [first, files.get(second)!], [second, files.get(first)!]]));
    assert.deepEqual((await corruptTables(directory)).toSorted(), [first, second]);
  });

  test('loses no records when the metadata after them is corrupt', async () => {
    const directory = join(root, 'data');
    const records = await writeInOrder(directory, 1000);
    const files = filesOf(directory);
    const path = [...files.keys()].find(isTable)!;
    const intact = files.get(path)!;
    const end = Math.max(...[...records.values()].map((value) => intact.lastIndexOf(value) + value.length));
    const random = seededRandom(10);
    // Corrupt the filter, the meta index, the index and the footer.
    const places = [
      end + 100,
      intact.length - 60,
      ...Array.from({ length: isLong ? 20 : 1 }, () => end + 20 + random() * (intact.length - end - 20)),
    ];
    for (const place of places.map(Math.floor)) {
      const table = Buffer.from(intact);
      table[place]! ^= 1 << Math.floor(random() * 8);
      writeFiles(directory, new Map([...files, [path, table]]));
      // The footer contains padding that is never read.
      if (!(place >= intact.length - 40 && place < intact.length - 8))
        assert.deepEqual(await corruptTables(directory), [path], `at ${place}`);
      await repair(path);
      assert.deepEqual(await corruptTables(directory), []);
      assert.deepEqual(await readEach(directory, records.keys()), records, `at ${place}`);
    }
  });

  test('detects intact blocks at the wrong offsets', async () => {
    const directory = join(root, 'data');
    const records = await writeInOrder(directory, 100, 5000);
    const files = filesOf(directory);
    const path = [...files.keys()].find(isTable)!;
    const intact = files.get(path)!;
    const [first, second] = [...records.values()].map((value) => intact.indexOf(value)) as [number, number];
    // Each block holds one record, so all blocks have the same size.
    const size = second - first;
    const swapped = Buffer.from(intact);
    intact.copy(swapped, 4 * size, 8 * size, 9 * size);
    intact.copy(swapped, 8 * size, 4 * size, 5 * size);
    writeFiles(directory, new Map([...files, [path, swapped]]));
    assert.deepEqual(await corruptTables(directory), [path]);
    await repair(path);
    assert.ok((await merge(directory)) >= records.size - 3);
  });

  test('does not adopt a corrupt sequence number as the latest one', async () => {
    const directory = join(root, 'data');
    const records = await writeInOrder(directory, 100);
    const files = filesOf(directory);
    const path = [...files.keys()].find(isTable)!;
    const value = [...records.values()][50]!;
    const table = Buffer.from(files.get(path)!);
    table.fill(255, table.indexOf(value) - 7, table.indexOf(value));
    writeFiles(directory, new Map([...files, [path, table]]));
    assert.deepEqual(await corruptTables(directory), [path]);
    await repair(path);
    // LevelDB would abort the process if it ran out of sequence numbers.
    for (let life = 0; life < 3; life++) assert.ok((await merge(directory)) > records.size - 10);
  });

  test('finds the blocks after a corrupt block when the index is also corrupt', async () => {
    const directory = join(root, 'data');
    const records = await writeInOrder(directory, 1000);
    const files = filesOf(directory);
    const path = [...files.keys()].find(isTable)!;
    const table = Buffer.from(files.get(path)!);
    for (const value of [...records.values()].slice(3, 5)) table[table.indexOf(value) - 5]! ^= 0xff;
    table[table.length - 60]! ^= 1;
    writeFiles(directory, new Map([...files, [path, table]]));
    await repair(path);
    const left = await merge(directory);
    assert.ok(left > records.size - 20 && left < records.size, `${left} of ${records.size} are left`);
  });

  test('the block search terminates on any input', () => {
    const random = seededRandom(11);
    for (const fill of [
      () => 0,
      () => (random() < 0.5 ? 0 : 8),
      () => random() * 256,
      (at: number) => [0, 8, 0x80, 0x80, 0x10][at % 5]!,
      (at: number) => [0, 9, 1][at % 3]!,
    ]) {
      const table = Buffer.alloc(isLong ? 2 ** 20 : 2 ** 16);
      for (let at = 0; at < table.length; at++) table[at] = fill(at);
      assert.equal(savable(table).length, 0);
    }
  });
});
