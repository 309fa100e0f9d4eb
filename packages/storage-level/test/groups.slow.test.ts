import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import { levelDatabase, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { contentOf, entries, entry, snapshotMeta, takeSnapshot } from './support/model.js';

const of = (groupId: string): { clusterId: string; nodeId: string; groupId: string } => ({
  clusterId: 'c',
  nodeId: 'n1',
  groupId,
});

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

describe('storage-level: many groups in one database', () => {
  test('each group has its own log, vote, snapshot and storage id, which survive a restart', async () => {
    const ids = Array.from({ length: 30 }, (_, i) => `group-${i}`);
    const open = async (): Promise<{ close: () => Promise<void>; storages: ReturnType<typeof levelStorage>[] }> => {
      const database = levelDatabase({ directory });
      const storages = ids.map((id) => database.storage(id));
      return { storages, close: async () => void (await Promise.all(storages.map((each) => each.close()))) };
    };
    const first = await open();
    const made = await Promise.all(first.storages.map((each, i) => each.open(of(ids[i]!))));
    assert.equal(new Set(made.map(({ storeId }) => storeId)).size, 30);
    await Promise.all(
      first.storages.map(async (each, i) => {
        const hardState = { term: i + 1, votedFor: `n${i}`, commitIndex: 0 };
        await Promise.all([
          each.append({ hardState, entries: entries(1, 10, i + 1, 100) }),
          each.append({ truncateFrom: 5 + (i % 5), entries: entries(5 + (i % 5), 12, i + 1, 50) }),
        ]);
        if (i % 3 === 0) await takeSnapshot(each, i + 1, 10_000);
        if (i % 4 === 0) await each.compact(3);
      }),
    );
    await first.close();

    const second = await open();
    const restored = await Promise.all(second.storages.map((each, i) => each.open(of(ids[i]!))));
    for (const [i, { storeId, hardState, firstIndex, lastIndex, snapshot }] of restored.entries()) {
      assert.equal(storeId, made[i]!.storeId);
      assert.deepEqual(hardState, { term: i + 1, votedFor: `n${i}`, commitIndex: 0 });
      assert.deepEqual([firstIndex, lastIndex], [i % 4 === 0 ? 4 : 1, 12]);
      assert.equal(snapshot?.index, i % 3 === 0 ? i + 1 : undefined);
      assert.equal((await second.storages[i]!.entries(12, 12, 1))[0]?.term, i + 1);
    }
    // Closing one group does not affect the others.
    await second.storages[0]!.close();
    await assert.rejects(second.storages[0]!.append({ entries: [] }), { code: 'RAFT_STORAGE_CLOSED' });
    await second.storages[1]!.append({ entries: [entry(13, 9)] });
    await second.close();
  });

  test('a group can be open in only one storage at a time, and a storage serves only one group', async () => {
    const database = levelDatabase({ directory });
    const storage = database.storage('a');
    await assert.rejects(storage.open(of('b')), { code: 'RAFT_STORAGE_IDENTITY' });
    await storage.open(of('a'));
    await assert.rejects(database.storage().open(of('a')), { code: 'RAFT_STORAGE_IN_USE' });
    const other = database.storage();
    await other.open(of('b'));
    await assert.rejects(database.storage('c').open({ ...of('c'), nodeId: 'n2' }), { code: 'RAFT_STORAGE_IDENTITY' });
    await storage.close();
    await other.close();
    // A single-group storage rejects a database that contains other groups.
    await assert.rejects(levelStorage({ directory }).open(of('a')), { code: 'RAFT_STORAGE_IDENTITY' });
  });

  test('combines concurrent appends from all groups into one write', async () => {
    let checks = 0;
    // Free space is checked on every write when it is close to the reserve, so the checks count the writes.
    const freeBytes = async (): Promise<number> => {
      checks++;
      return 100 * 1024 * 1024;
    };
    const database = levelDatabase({ directory, freeBytes, reserveBytes: 90 * 1024 * 1024 });
    const storages = Array.from({ length: 20 }, (_, i) => database.storage(`g${i}`));
    await Promise.all(storages.map((each, i) => each.open(of(`g${i}`))));
    const before = checks;
    await Promise.all(storages.map((each) => each.append({ entries: entries(1, 3, 1, 10) })));
    assert.ok(checks - before <= 2, `${checks - before} writes for 20 groups`);
    await Promise.all(storages.map((each) => each.close()));
  });

  test('on a full disk, rejects entries from all groups but still accepts votes', async () => {
    // Stay close to the reserve, so that free space is checked on every write.
    let free = 20_000_500;
    const database = levelDatabase({ directory, reserveBytes: 20_000_000, freeBytes: async () => free });
    const [a, b] = [database.storage('a'), database.storage('b')];
    await a.open(of('a'));
    await b.open(of('b'));
    free = 10_000_000;
    const vote = { hardState: { term: 1, votedFor: 'n1', commitIndex: 0 }, entries: [] };
    const outcomes = await Promise.allSettled([
      b.append(vote),
      a.append({ entries: entries(1, 2, 1) }),
      a.append(vote),
      b.append({ entries: entries(1, 2, 1) }),
    ]);
    const codes = outcomes.map((each) =>
      each.status === 'rejected' ? (each.reason as { code: string }).code : 'done',
    );
    assert.deepEqual(codes, ['done', 'RAFT_STORAGE_FULL', 'RAFT_STORAGE_FULL', 'RAFT_STORAGE_FULL']);
    await a.append(vote);
    free = 30_000_000;
    await a.append({ entries: entries(1, 1, 1) });
    await a.close();
    await b.close();
  });

  test('corruption in the data of one group stops only that group', async () => {
    const data = randomBytes(1000);
    const first = levelDatabase({ directory });
    for (const name of ['a', 'b']) {
      const storage = first.storage(name);
      await storage.open(of(name));
      await storage.append({ entries: [{ ...entry(1, 1), data: name === 'a' ? data : randomBytes(1000) }] });
      await storage.close();
    }
    // Opening verifies every entry and converts the WAL to a table, so the corruption must be introduced afterwards.
    const output: string[] = [];
    const database = levelDatabase({ directory, logger: (level, message) => output.push(`${level} ${message}`) });
    const [a, b] = [database.storage('a'), database.storage('b')];
    await a.open(of('a'));
    await b.open(of('b'));
    corruptTable(join(directory, 'db'), data);
    const damage = { code: 'RAFT_STORAGE_CORRUPT', message: /entry 1 of group a failed verification/ };
    await assert.rejects(a.entries(1, 1, 1), damage);
    assert.equal(output.filter((each) => each.startsWith('error ')).length, 1);
    await b.append({ entries: [entry(2, 1)] });
    assert.equal((await b.entries(1, 2, 10_000)).length, 2);
    await assert.rejects(a.append({ entries: [entry(2, 1)] }), damage);
    await assert.rejects(a.compact(1), damage);
    await a.close();
    await assert.rejects(a.open(of('a')), damage);
    await b.append({ entries: [entry(3, 1)] });
    await b.close();
  });

  test('a group that is closed while committing a snapshot can be reopened immediately', async () => {
    const database = levelDatabase({ directory });
    const other = database.storage('other');
    await other.open(of('other'));
    for (let round = 1; round <= 5; round++) {
      const storage = database.storage('a');
      await storage.open(of('a'));
      const writer = await storage.createSnapshot(snapshotMeta(round));
      await writer.write(entry(round, 1, 3_000_000).data);
      const committed = writer.commit().catch((error: unknown) => error);
      for (let turn = 1; turn < round; turn++) await new Promise((resolve) => setImmediate(resolve));
      await storage.close();
      const again = database.storage('a');
      await again.open(of('a'));
      const hardState = { term: round, votedFor: 'n1', commitIndex: 0 };
      await again.append({ hardState, entries: [entry(round, round)] });
      assert.equal(await committed, undefined);
      await again.close();
      const restored = await again.open(of('a'));
      assert.deepEqual([restored.hardState, restored.lastIndex], [hardState, round]);
      assert.equal(restored.snapshot?.index, round);
      await contentOf(again, restored);
      await again.close();
    }
    await other.close();
  });

  test('rejects opening a group in a failed database until all groups are closed', async () => {
    // Stay close to the reserve, so that free space is checked on every write.
    let free = 256 * 1024 * 1024 + 100;
    const freeBytes = async (): Promise<number> => {
      if (Number.isNaN(free)) throw new Error('the disk is gone');
      return free;
    };
    // The logger also throws when it is asked to log the failure.
    const logger = (): void => {
      throw new Error('no log');
    };
    const database = levelDatabase({ directory, freeBytes, logger });
    const [a, b] = [database.storage('a'), database.storage('b')];
    await a.open(of('a'));
    free = Number.NaN;
    const failed = { code: 'RAFT_STORAGE_IO', message: /the disk is gone/ };
    await assert.rejects(a.append({ entries: entries(1, 1, 1, 200) }), failed);
    await assert.rejects(b.open(of('b')), { message: /has failed .*; close all its groups, then reopen them$/ });
    free = 256 * 1024 * 1024 + 100;
    await a.close();
    await b.open(of('b'));
    await b.close();
  });

  test('keeps groups with similar names separate', async () => {
    const names = ['a', 'aa', 'a\0', '', 'ä', 'b'.repeat(1000)];
    const database = levelDatabase({ directory });
    for (const name of names) {
      const storage = database.storage();
      await storage.open(of(name));
      await storage.append({ entries: entries(1, name.length + 1, 1, 5) });
      await storage.close();
    }
    for (const name of names) {
      const storage = database.storage();
      assert.equal((await storage.open(of(name))).lastIndex, name.length + 1);
      await storage.close();
    }
    await assert.rejects(database.storage().open(of('b'.repeat(1001))), { code: 'RAFT_INVALID_ARGUMENT' });
  });
});

/** Finds `data` in a table file and corrupts one of its bytes. */
function corruptTable(database: string, data: Buffer): void {
  for (const name of readdirSync(database).filter((each) => each.endsWith('.ldb'))) {
    const at = readFileSync(join(database, name)).indexOf(data);
    if (at < 0) continue;
    const file = openSync(join(database, name), 'r+');
    writeSync(file, Buffer.from([data[500]! ^ 1]), 0, 1, at + 500);
    closeSync(file);
    return;
  }
  throw new Error(`${database} has no table with this data`);
}
