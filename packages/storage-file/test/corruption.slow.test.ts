import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import { seededRandom, StorageError } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { seed } from '../../../tests/support/seed.js';
import { contentOf, entry, identity, snapshotOf } from './support/model.js';
import type { Content } from './support/model.js';

const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
let root: string;

beforeEach(() => void (root = temporaryDirectory()));

/** Writes `count` entries, one per batch, and leaves the directory as if the process had been killed. */
async function killedLog(
  directory: string,
  count: number,
  entryBytes = 100,
): Promise<{ segment: string; ends: number[] }> {
  const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
  await storage.open(identity);
  const copy = join(root, 'killed');
  const ends: number[] = [];
  await storage.append({ hardState: { term: 1, votedFor: 'n1', commitIndex: 0 }, entries: [] });
  const segment = '0000000001.log';
  for (let i = 1; i <= count; i++) {
    await storage.append({ entries: [entry(i, 1, entryBytes)] });
    ends.push(lastNonZero(readFileSync(join(directory, segment))) + 1);
  }
  cpSync(directory, copy, { recursive: true });
  await storage.close();
  rmSync(directory, { recursive: true });
  cpSync(copy, directory, { recursive: true });
  return { segment: join(directory, segment), ends };
}

/** Simulates a power failure by clearing the superblock's durability mark, which is never fsynced. */
function withoutMark(store: Buffer): Buffer {
  return Buffer.from(store).fill(0, 8192);
}

function lastNonZero(bytes: Buffer): number {
  let at = bytes.length - 1;
  while (at >= 0 && bytes[at] === 0) at--;
  return at;
}

async function open(directory: string): Promise<{ content: Content; repairs: readonly string[] }> {
  const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
  try {
    const restored = await storage.open(identity);
    return { content: await contentOf(storage, restored), repairs: restored.repairs };
  } finally {
    await storage.close();
  }
}

describe('storage-file: corruption', () => {
  test('truncates and reports a last write that is torn at any byte, and keeps earlier records', async () => {
    const directory = join(root, 'data');
    // Use small entries because every byte offset needs its own startup. A small record still contains every field.
    const { segment, ends } = await killedLog(directory, 5, 8);
    const whole = readFileSync(segment);
    const store = withoutMark(readFileSync(join(directory, 'store')));
    const [before, end] = [ends[3] as number, ends[4] as number];
    for (let at = before; at < end; at += 1) {
      const torn = Buffer.from(whole);
      torn.fill(0, at);
      writeFileSync(segment, torn);
      writeFileSync(join(directory, 'store'), store);
      const { content, repairs } = await open(directory);
      assert.equal(content.entries.length, 4, `torn at ${at}`);
      assert.equal(
        repairs.length,
        at === before || lastNonZero(torn) < before ? 0 : 1,
        `torn at ${at}: ${repairs.join()}`,
      );
    }
  });

  test('does not truncate a corrupt last record that was acknowledged before the process was killed', async () => {
    const directory = join(root, 'data');
    const { segment, ends } = await killedLog(directory, 5);
    const whole = readFileSync(segment);
    const store = readFileSync(join(directory, 'store'));
    const [before, end] = [ends[3] as number, ends[4] as number];
    for (let at = before; at < end; at += 7) {
      for (const damage of [(bytes: Buffer) => bytes.fill(0, at), (bytes: Buffer) => (bytes[at]! ^= 0x20)]) {
        const damaged = Buffer.from(whole);
        damage(damaged);
        if (damaged.equals(whole)) continue;
        writeFileSync(segment, damaged);
        writeFileSync(join(directory, 'store'), store);
        await assert.rejects(open(directory), (error: StorageError) => {
          assert.equal(error.code, 'RAFT_STORAGE_CORRUPT');
          assert.match(error.message, /0000000001\.log is corrupt at offset \d+ \(entries 5 and later\)/);
          return true;
        });
      }
    }
    // The failed startups modified nothing, so restoring the original bytes restores every entry.
    writeFileSync(segment, whole);
    assert.equal((await open(directory)).content.entries.length, 5);
    // After a clean open and close, the corruption is detected even without the mark.
    const closed = withoutMark(readFileSync(join(directory, 'store')));
    writeFileSync(join(directory, 'store'), closed);
    writeFileSync(segment, Buffer.from(whole).fill(0, before + 1));
    await assert.rejects(open(directory), { code: 'RAFT_STORAGE_CORRUPT' });
  });

  test('does not truncate a completely written but corrupt last record, even without the durability mark', async () => {
    const directory = join(root, 'data');
    const { segment, ends } = await killedLog(directory, 5);
    const whole = readFileSync(segment);
    const store = withoutMark(readFileSync(join(directory, 'store')));
    for (let at = ends[3] as number; at < (ends[4] as number); at += 7) {
      const damaged = Buffer.from(whole);
      // Avoid producing a zero, because a zero in the last byte would look like a torn write.
      damaged[at]! ^= damaged[at] === 0x20 ? 0x21 : 0x20;
      writeFileSync(segment, damaged);
      writeFileSync(join(directory, 'store'), store);
      await assert.rejects(
        open(directory),
        { code: 'RAFT_STORAGE_CORRUPT', message: /a completely written record failed verification/ },
        `${at}`,
      );
    }
  });

  test('treats entries restored at startup as acknowledged, even after a power failure', async () => {
    const directory = join(root, 'data');
    const { segment, ends } = await killedLog(directory, 5);
    const whole = readFileSync(segment);
    writeFileSync(join(directory, 'store'), withoutMark(readFileSync(join(directory, 'store'))));
    const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
    assert.equal((await storage.open(identity)).lastIndex, 5);
    const store = withoutMark(readFileSync(join(directory, 'store')));
    await storage.close();
    writeFileSync(join(directory, 'store'), store);
    writeFileSync(segment, Buffer.from(whole).fill(0, ends[3]));
    await assert.rejects(open(directory), { code: 'RAFT_STORAGE_CORRUPT' });
  });

  test('does not truncate a torn write if the durability mark is also corrupt, because it may have been acknowledged', async () => {
    const directory = join(root, 'data');
    const { segment, ends } = await killedLog(directory, 5);
    const store = readFileSync(join(directory, 'store'));
    store[8192 + 9]! ^= 1;
    writeFileSync(join(directory, 'store'), store);
    const whole = readFileSync(segment);
    writeFileSync(segment, Buffer.from(whole).fill(0, ends[4]! - 20));
    await assert.rejects(open(directory), { code: 'RAFT_STORAGE_CORRUPT' });
    writeFileSync(segment, whole);
    const { content, repairs } = await open(directory);
    assert.equal(content.entries.length, 5);
    assert.match(repairs.join(), /the durability mark in .* was corrupt/);
  });

  test('rejects a snapshot that is missing or was replaced with an older one', async () => {
    const directory = join(root, 'data');
    const storage = fileStorage({ directory });
    await storage.open(identity);
    const path = join(directory, '0000000002.snapshot');
    let older: Buffer | undefined;
    for (let i = 1; i <= 2; i++) {
      await storage.append({ entries: [entry(i, 1)] });
      const writer = await storage.createSnapshot({ index: i, term: 1, configuration, configurationIndex: 1 });
      await writer.write(new Uint8Array(1000).fill(i));
      await writer.commit();
      older ??= readFileSync(join(directory, '0000000001.snapshot'));
    }
    await storage.close();
    const whole = readFileSync(path);
    rmSync(path);
    await assert.rejects(open(directory), {
      code: 'RAFT_STORAGE_CORRUPT',
      message: /0000000002\.snapshot .* is missing/,
    });
    writeFileSync(path, older!);
    await assert.rejects(open(directory), {
      code: 'RAFT_STORAGE_CORRUPT',
      message: /\(entries 1 to 2\): the file contains the wrong snapshot \(one that ends at index 1\)/,
    });
    writeFileSync(path, whole);
    await open(directory);
  });

  test('rejects a corrupt record followed by intact ones, and reports the file, offset and entries', async () => {
    const directory = join(root, 'data');
    const { segment, ends } = await killedLog(directory, 6);
    const whole = readFileSync(segment);
    for (let at = ends[1] as number; at < (ends[2] as number); at += 3) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] as number) ^ 0x10;
      if (damaged.equals(whole)) continue;
      writeFileSync(segment, damaged);
      await assert.rejects(open(directory), (error: StorageError) => {
        assert.equal(error.code, 'RAFT_STORAGE_CORRUPT');
        assert.match(error.message, /0000000001\.log is corrupt at offset \d+ \(entries 3 to 5|\(entries 3 and later/);
        return true;
      });
    }
  });

  test('does not treat an incomplete record as a torn write if an intact one follows, even without the durability mark', async () => {
    const directory = join(root, 'data');
    const { segment, ends } = await killedLog(directory, 6);
    const whole = readFileSync(segment);
    const store = withoutMark(readFileSync(join(directory, 'store')));
    for (let at = (ends[1] as number) + 8; at < (ends[2] as number); at += 5) {
      writeFileSync(segment, Buffer.from(whole).fill(0, at, ends[2]));
      writeFileSync(join(directory, 'store'), store);
      await assert.rejects(open(directory), (error: StorageError) => {
        assert.equal(error.code, 'RAFT_STORAGE_CORRUPT');
        assert.match(error.message, /an intact record follows at offset \d+/);
        return true;
      });
    }
  });

  test('never returns wrong data after a bit flips in a cleanly closed log', async () => {
    const random = seededRandom(seed);
    const directory = join(root, 'data');
    const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
    await storage.open(identity);
    for (let i = 1; i <= 40; i++) await storage.append({ entries: [entry(i, 1, 5000)] });
    await storage.close();
    const expected = (await open(directory)).content;
    const files = readdirSync(directory).filter((name) => name.endsWith('.log'));
    for (let round = 0; round < 60; round++) {
      const path = join(directory, files[Math.floor(random() * files.length)] as string);
      const whole = readFileSync(path);
      const at = Math.floor(random() * (lastNonZero(whole) + 1));
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] as number) ^ (1 << Math.floor(random() * 8));
      writeFileSync(path, damaged);
      const outcome = await open(directory).catch((error: unknown) => error);
      const refused = outcome instanceof StorageError && outcome.code === 'RAFT_STORAGE_CORRUPT';
      if (!refused)
        assert.deepEqual((outcome as { content: Content }).content, expected, `seed ${seed}, byte ${at} of ${path}`);
      writeFileSync(path, whole);
    }
  });

  test('rejects a log with a missing segment', async () => {
    const directory = join(root, 'data');
    const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
    await storage.open(identity);
    for (let i = 1; i <= 80; i++) await storage.append({ entries: [entry(i, 1, 5000)] });
    await storage.close();
    const files = readdirSync(directory).filter((name) => name.endsWith('.log'));
    assert(files.length >= 4);
    for (const name of files.slice(0, -1)) {
      const bytes = readFileSync(join(directory, name));
      rmSync(join(directory, name));
      await assert.rejects(open(directory), { code: 'RAFT_STORAGE_CORRUPT' }, name);
      writeFileSync(join(directory, name), bytes);
    }
    assert.equal((await open(directory)).content.entries.length, 80);
  });

  test('detects a flipped bit in a snapshot before returning its data', async () => {
    const directory = join(root, 'data');
    const storage = fileStorage({ directory });
    await storage.open(identity);
    await storage.append({ entries: [entry(1, 1)] });
    const writer = await storage.createSnapshot({ index: 1, term: 1, configuration, configurationIndex: 1 });
    await writer.write(new Uint8Array(2_800_000).fill(1));
    await writer.commit();
    const path = join(directory, '0000000001.snapshot');
    const whole = readFileSync(path);
    for (let at = 1000; at < whole.length; at += 200_001) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] as number) ^ 1;
      writeFileSync(path, damaged);
      const read = async (): Promise<void> => {
        const reader = await storage.openSnapshot();
        try {
          for await (const chunk of reader?.chunks() ?? []) assert(chunk.every((byte) => byte === 1));
        } finally {
          await reader?.close();
        }
      };
      await assert.rejects(read(), { code: 'RAFT_STORAGE_CORRUPT' }, `byte ${at}`);
    }
    await storage.close();
  });

  test('tolerates corruption anywhere in a snapshot header', async () => {
    const directory = join(root, 'data');
    const storage = fileStorage({ directory });
    await storage.open(identity);
    await storage.append({ entries: [entry(1, 1)] });
    const meta = { index: 1, term: 1, configuration, configurationIndex: 1 };
    const writer = await storage.createSnapshot(meta);
    await writer.write(new Uint8Array(1_200_000).fill(1));
    await writer.commit();
    await storage.close();
    const path = join(directory, '0000000001.snapshot');
    const whole = readFileSync(path);
    const headerBytes = 16 + whole.readUInt32LE(16 + 8);
    for (let at = 0; at < headerBytes; at += 3) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] as number) ^ 1;
      writeFileSync(path, damaged);
      const restored = await storage.open(identity);
      assert.deepEqual(restored.snapshot, meta, `byte ${at}`);
      assert.match(restored.repairs.join(), /0000000001\.snapshot is corrupt at offset 0: the header/, `byte ${at}`);
      assert.equal(await snapshotOf(storage), 1);
      await storage.close();
    }
    // If the footer is also gone, nothing identifies the file as a snapshot.
    writeFileSync(path, whole.fill(0, 0, headerBytes).fill(0, whole.length - 24));
    await assert.rejects(open(directory), { code: 'RAFT_STORAGE_CORRUPT' });
  });

  test('rejects a segment that belongs to another store', async () => {
    const [a, b] = [join(root, 'a'), join(root, 'b')];
    for (const directory of [a, b]) {
      const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
      await storage.open(identity);
      for (let i = 1; i <= 4; i++) await storage.append({ entries: [entry(i, 1)] });
      await storage.close();
    }
    cpSync(join(b, '0000000001.log'), join(a, '0000000001.log'));
    await assert.rejects(open(a), { code: 'RAFT_STORAGE_CORRUPT' });
  });
});
