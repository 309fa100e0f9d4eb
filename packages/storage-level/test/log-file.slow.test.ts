import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import { seededRandom } from '@raft/core';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { crc32c } from '../src/leveldb/crc32c.js';
import { scanLog } from '../src/leveldb/log-file.js';
import { openContent } from './support/corruption.js';
import { entries, entry, identity } from './support/model.js';

// Simulates LevelDB's WAL after a power failure, where any pages of the in-flight write may be missing.

const pageBytes = 4096;
const blockBytes = 32 * 1024;

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

const pathOfLog = (): string =>
  join(
    directory,
    'db',
    readdirSync(join(directory, 'db')).find((name) => name.endsWith('.log'))!,
  );

/**
 * Makes three small writes and a final one with `count` entries. Then clears the durability mark, as a power failure
 * would.
 */
async function written(count: number, bytes: number): Promise<{ log: Buffer; lastAt: number }> {
  const open = join(root, 'open');
  const storage = levelStorage({ directory: open });
  await storage.open(identity);
  for (const index of [1, 2, 3]) await storage.append({ entries: [entry(index, 1)] });
  cpSync(open, directory, { recursive: true });
  const lastAt = readFileSync(pathOfLog()).length;
  await storage.append({ entries: entries(4, 3 + count, 1, bytes) });
  cpSync(open, directory, { recursive: true });
  await storage.close();
  const note = readFileSync(join(directory, 'raft-level'));
  writeFileSync(join(directory, 'raft-level'), note.fill(0, 2 * pageBytes));
  return { log: readFileSync(pathOfLog()), lastAt };
}

/** Returns a copy of the log in which the pages selected by `isLost` are zeroed, starting at offset `from`. */
function withoutPages(log: Buffer, from: number, isLost: (page: number) => boolean): Buffer {
  const left = Buffer.from(log);
  for (let at = from; at < log.length; at = (Math.floor(at / pageBytes) + 1) * pageBytes) {
    const page = Math.floor(at / pageBytes);
    if (isLost(page)) left.fill(0, at, Math.min(log.length, (page + 1) * pageBytes));
  }
  return left;
}

describe("storage-level: the tail of LevelDB's WAL", () => {
  test('treats the last write as torn whichever pages are missing, and starts with all earlier entries', async () => {
    const { log, lastAt } = await written(60, 3000);
    assert.deepEqual(scanLog(log, { batches: true }).corruption, undefined);
    const random = seededRandom(1);
    for (let i = 0; i < 300; i++) {
      const left = withoutPages(log, lastAt, (page) => random() < 0.5 || page === i);
      const { corruption } = scanLog(left, { batches: true });
      if (corruption) assert.deepEqual(corruption, { kind: 'torn', offset: lastAt }, `case ${i}`);
      else assert.ok(left.equals(log), `case ${i}`);
    }
    const firstPage = Math.ceil(lastAt / pageBytes);
    for (const lost of [firstPage, firstPage + 9, Math.floor(log.length / pageBytes)]) {
      writeFileSync(
        pathOfLog(),
        withoutPages(log, lastAt, (page) => page === lost),
      );
      const copy = join(root, 'copy');
      cpSync(directory, copy, { recursive: true });
      const { content, repairs } = await openContent(copy);
      assert.deepEqual([content.entries.length, repairs.length], [3, 1], `without page ${lost}`);
      rmSync(copy, { recursive: true });
    }
  });

  test('starts despite a torn manifest edit, but does not mistake a durable edit for a torn one', async () => {
    await written(1, 100);
    const database = join(directory, 'db');
    const manifest = join(database, readFileSync(join(database, 'CURRENT'), 'latin1').trimEnd());
    const whole = readFileSync(manifest);
    // Write a record header without its payload.
    const torn = Buffer.alloc(100);
    torn.set([1, 2, 3, 4, 93, 0, 1, 2]);
    writeFileSync(manifest, Buffer.concat([whole, torn]));
    const inspector = await inspectLevelStorage({ directory });
    const { problems, groups } = await inspector.verify();
    await inspector.close();
    assert.deepEqual([problems[0]?.kind, groups[0]?.lastIndex], ['torn', 4]);
    const copy = join(root, 'copy');
    cpSync(directory, copy, { recursive: true });
    const { content, repairs } = await openContent(copy);
    assert.equal(content.entries.length, 4);
    assert.match(repairs.join(), /MANIFEST-\d+ ends in a torn write/);
    // If the previous WAL has been removed, the edit must once have been durable.
    renameSync(pathOfLog(), join(database, '000099.log'));
    await assert.rejects(openContent(directory), {
      code: 'RAFT_STORAGE_CORRUPT',
      message: /the manifest is truncated/,
    });
  });

  test('does not mistake corruption for a torn tail if an intact write follows anywhere', async () => {
    const { log, lastAt } = await written(60, 3000);
    // Corrupt the previous write, first near its end and then over a larger range.
    for (const [from, to] of [
      [lastAt - 5, lastAt - 4],
      [lastAt - 500, lastAt - 1],
    ] as const) {
      const damaged = Buffer.from(log);
      for (let at = from; at < to; at++) damaged[at]! ^= 0x55;
      assert.equal(scanLog(damaged, { batches: true }).corruption?.kind, 'damaged');
    }
    // The rest of the corrupt block is unreadable, and the intact write starts in a later block.
    const again = Buffer.concat([log.subarray(0, lastAt), Buffer.alloc(blockBytes - lastAt), log.subarray(0, lastAt)]);
    assert.equal(scanLog(again, { batches: true }).corruption?.kind, 'damaged');
  });

  test('refuses to start if LevelDB would silently drop a vote from a corrupt WAL', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await storage.append({ hardState: { term: 1, votedFor: 'n1', commitIndex: 0 }, entries: [entry(1, 1)] });
    const voteAt = readFileSync(pathOfLog()).length;
    await storage.append({ hardState: { term: 2, votedFor: 'n2', commitIndex: 0 }, entries: [] });
    // LevelDB skips the rest of a corrupt block. That drops this entry too, but not the one that replaces it.
    await storage.append({ entries: [entry(2, 1, blockBytes)] });
    await storage.append({ truncateFrom: 2, entries: [entry(2, 2)] });
    const log = readFileSync(pathOfLog());
    await storage.close();
    log[voteAt + 20]! ^= 1;
    writeFileSync(pathOfLog(), log);
    await assert.rejects(openContent(directory), {
      code: 'RAFT_STORAGE_CORRUPT',
      message: /\.log is corrupt at offset/,
    });
  });

  test('searches only one block of an 8 MiB torn write, even with worst-case contents', () => {
    // With this pattern, every other offset has a plausible type and length for a 16 KiB record.
    const torn = Buffer.alloc(8 * 1024 * 1024, Buffer.from([1, 0x40]));
    // The scan reads the stored checksum of each record that it verifies.
    const readChecksum = torn.readUInt32LE.bind(torn);
    let verified = 0;
    torn.readUInt32LE = (offset) => {
      // Trying every offset in every block would verify millions of records.
      assert.ok(++verified <= blockBytes, 'verified more records than one block has offsets');
      return readChecksum(offset);
    };
    assert.deepEqual(scanLog(torn, { batches: true }).corruption, { kind: 'torn', offset: 0 });
    assert.ok(verified > 0);
  });
});

test('detects missing, duplicated or swapped WAL blocks even though their checksums are valid', () => {
  // Each block holds one record, which is a batch with a single operation.
  const block = (sequence: number): Buffer => {
    const bytes = Buffer.alloc(32 * 1024);
    bytes.writeUInt16LE(bytes.length - 7, 4);
    bytes[6] = 1;
    bytes.writeUInt32LE(sequence, 7);
    bytes.writeUInt32LE(1, 15);
    bytes.writeUInt32LE(crc32c(bytes, 6, bytes.length), 0);
    return bytes;
  };
  const scan = (...sequences: number[]): unknown =>
    scanLog(Buffer.concat(sequences.map(block)), { batches: true }).corruption;
  assert.equal(scan(5, 6, 7), undefined);
  const corruption = { kind: 'damaged', offset: 32 * 1024 };
  for (const sequences of [
    [5, 7],
    [5, 5, 6],
    [6, 5, 7],
  ])
    assert.deepEqual(scan(...sequences), corruption);
});
