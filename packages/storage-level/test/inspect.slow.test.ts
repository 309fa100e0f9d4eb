import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { beforeEach, describe, test } from 'vitest';
import { decodeConfiguration } from '@raft/core/consensus';
import type { StorageInspector } from '@raft/core';
import { inspectLevelStorage, levelDatabase, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { levelOptions } from '../src/leveldb/options.js';
import { footerBytes } from '../src/leveldb/table.js';
import { GroupKeys, Kind, lastSnapshot } from '../src/format/keys.js';
import { filesOf, isDiagnosticFile, openContent, writeFiles, written } from './support/corruption.js';
import type { Files } from './support/corruption.js';
import { flip, openGroups, recordsIn, storeId, term, withInspector, writtenGroups } from './support/inspection.js';
import { entries, entry, identity, takeSnapshot } from './support/model.js';

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

const inspecting = <T>(work: (inspector: StorageInspector) => Promise<T>, groupId?: string): Promise<T> =>
  withInspector(directory, work, groupId);

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** Filters out LevelDB's diagnostic and lock files, and the inspector's working copy. */
function dataOf(files: Files): Files {
  return new Map([...files].filter(([path]) => !isDiagnosticFile(path) && !path.includes('inspect.tmp-')));
}

describe('storage-level: inspector', () => {
  test('lists all records and entries of an intact database, reports no problems, and modifies nothing', async () => {
    const content = await written(directory, 'closed');
    const before = dataOf(filesOf(directory));
    await inspecting(async (inspector) => {
      assert.deepEqual(inspector.identity, { ...identity, storeId: storeId(content) });
      const records = await all(inspector.records());
      assert.ok(records.every(({ state }) => state === 'intact'));
      assert.deepEqual(
        new Set(records.map(({ kind }) => kind)),
        new Set(['store', 'hardState', 'snapshot', 'entry', 'chunk']),
      );
      const log = await all(inspector.entries());
      assert.deepEqual(
        log.map(({ index }) => index),
        content.entries.map((_, i) => 21 + i),
      );
      assert.equal((await all(inspector.entries(100)))[0]?.index, 100);
      const { problems, groups } = await inspector.verify();
      const { lastIndex, firstIndex, lastTerm, hardState, snapshot } = groups[0]!;
      assert.deepEqual(problems, []);
      assert.deepEqual([firstIndex, lastIndex, lastTerm], [21, 20 + content.entries.length, 5]);
      assert.equal(hardState.votedFor, 'n5');
      assert.equal(snapshot?.index, 20);
      const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      assert.deepEqual(plan, { steps: [], left: [], lost: undefined, forgets: false, applied: false });
    });
    assert.deepEqual(dataOf(filesOf(directory)), before);
    assert.ok(!existsSync(join(root, 'copy')));
    assert.deepEqual((await openContent(directory)).content, content);
  });

  test('locks the directory, and rejects a directory that a node is using', async () => {
    await written(directory, 'closed');
    await inspecting(async (inspector) => {
      await assert.rejects(levelStorage({ directory }).open(identity), { code: 'RAFT_STORAGE_IN_USE' });
      await assert.rejects(inspectLevelStorage({ directory }), { code: 'RAFT_STORAGE_IN_USE' });
      await inspector.close();
      await assert.rejects(inspector.verify(), { code: 'RAFT_INVALID_ARGUMENT' });
    });
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await assert.rejects(inspectLevelStorage({ directory }), { code: 'RAFT_STORAGE_IN_USE' });
    await storage.close();
    await assert.rejects(inspectLevelStorage({ directory: root }), { code: 'RAFT_STORAGE_IO' });
  });

  test('recovery starts a new cluster from the existing data and excludes the old one', async () => {
    const content = await written(directory, 'closed');
    const before = dataOf(filesOf(directory));
    const configuration = {
      voters: ['n1'],
      outgoing: [],
      learners: [],
      addresses: { n1: 'a:1' },
      stores: {},
      returning: [],
    };
    const options = { clusterId: 'c2', configuration, copyTo: join(root, 'copy') };
    const last = 20 + content.entries.length;
    await inspecting(async (inspector) => {
      await assert.rejects(
        inspector.recover({ ...options, clusterId: 'c', apply: false }),
        /choose a cluster id other than/,
      );
      await assert.rejects(
        inspector.recover({ ...options, configuration: { ...configuration, voters: ['n2'] }, apply: false }),
        /the voters must include node/,
      );
      const dry = await inspector.recover({ ...options, apply: false });
      assert.deepEqual(dry.entry, { index: last + 1, term: 6 });
      assert.deepEqual([dry.applied, dry.lastIndex, dry.after.clusterId], [false, last, 'c2']);
      assert.deepEqual(dataOf(filesOf(directory)), before);
      assert.equal((await inspector.recover({ ...options, apply: true })).applied, true);
      assert.equal(inspector.identity?.clusterId, 'c2');
      assert.deepEqual((await inspector.verify()).problems, []);
    });
    assert.ok(existsSync(join(root, 'copy', 'db', 'CURRENT')));
    await assert.rejects(openContent(directory), { code: 'RAFT_STORAGE_IDENTITY' });
    const storage = levelStorage({ directory });
    const restored = await storage.open({ ...identity, clusterId: 'c2' });
    assert.deepEqual(restored.hardState, { term: 6, votedFor: undefined, commitIndex: restored.hardState.commitIndex });
    assert.equal(restored.storeId, storeId(content));
    const added = restored.configurations.at(-1);
    assert.deepEqual([added?.index, added?.term], [last + 1, 6]);
    assert.deepEqual(decodeConfiguration(added!.data).voters, ['n1']);
    await storage.close();
  });

  test('inspects all groups in a database, or only the specified one', async () => {
    const database = levelDatabase({ directory });
    const [a, b] = [database.storage('a'), database.storage('b')];
    await a.open({ ...identity, groupId: 'a' });
    await b.open({ ...identity, groupId: 'b' });
    await a.append({ entries: [entry(1, 1)], hardState: { term: 1, votedFor: undefined, commitIndex: 0 } });
    await a.close();
    await b.close();
    await inspecting(async (inspector) => {
      assert.equal(inspector.identity, undefined);
      const { groups } = await inspector.verify();
      assert.deepEqual(
        groups.map(({ groupId, lastIndex }) => [groupId, lastIndex]),
        [
          ['a', 1],
          ['b', 0],
        ],
      );
      await assert.rejects(all(inspector.entries()), /contains multiple groups \(a, b\); specify one/);
    });
    await assert.rejects(
      inspectLevelStorage({ directory, groupId: 'c' }),
      /does not contain group c; available groups: a, b/,
    );
    await inspecting(async (inspector) => {
      assert.equal(inspector.identity?.groupId, 'b');
      assert.deepEqual((await inspector.verify()).problems, []);
      assert.deepEqual(await all(inspector.entries()), []);
    }, 'b');
  });

  test('repair recreates a missing superblock', async () => {
    await written(directory, 'closed');
    rmSync(join(directory, 'raft-level'));
    await assert.rejects(openContent(directory), { code: 'RAFT_STORAGE_CORRUPT' });
    await inspecting(async (inspector) => {
      assert.equal((await inspector.verify()).problems[0]?.file, 'raft-level');
      const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      assert.deepEqual([plan.applied, plan.forgets], [true, true]);
    });
    await openContent(directory);
    // No group can have been lost, so new groups start normally in term 0.
    const another = levelDatabase({ directory }).storage('another');
    assert.equal((await another.open({ ...identity, groupId: 'another' })).hardState.term, 0);
    await another.close();
  });

  test('repair reports lost entries even if the remaining data shows no trace of them', async () => {
    const whole = await written(directory, 'killed');
    writeFiles(directory, damagedLog());
    await inspecting(async (inspector) => {
      const { groups, problems } = await inspector.verify();
      const { lastIndex } = groups[0]!;
      assert.ok(lastIndex < 20 + whole.entries.length);
      assert.ok(problems.every(({ entries: none }) => none === undefined));
      const plan = await inspector.repair({ apply: false, copyTo: join(root, 'copy') });
      assert.deepEqual([plan.lost, plan.forgets], [{ from: lastIndex + 1, to: undefined }, true]);
    });
  });

  test('repair keeps the entries of a table whose index block is corrupt', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await storage.append({ entries: entries(1, 20, 2), hardState: { term: 2, votedFor: 'n1', commitIndex: 20 } });
    await storage.close();
    // Opening the database makes LevelDB convert its WAL to a table.
    const { content } = await openContent(directory);
    const files = filesOf(directory);
    // The index block comes just before the footer.
    for (const [path, bytes] of files)
      if (path.endsWith('.ldb')) bytes.subarray(-footerBytes - 20, -footerBytes).fill(0xff);
    writeFiles(directory, files);
    await inspecting(async (inspector) => {
      assert.equal((await inspector.repair({ apply: true, copyTo: join(root, 'copy') })).applied, true);
    });
    assert.deepEqual((await openContent(directory)).content.entries, content.entries);
  });

  test('reports the missing files of a deleted database, and repair recreates it', async () => {
    await written(directory, 'closed');
    rmSync(join(directory, 'db'), { recursive: true });
    await inspecting(async (inspector) => {
      const { problems } = await inspector.verify();
      assert.match(problems[0]!.message, /CURRENT is missing$/);
      assert.ok(problems.every(({ message }) => !message.includes('inspect.tmp')));
      const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      assert.deepEqual([plan.lost, plan.forgets], [{ from: 1, to: undefined }, true]);
      assert.match(plan.steps.join('\n'), /salvage the readable data: \S*CURRENT is missing\n/);
      assert.match(plan.steps.join('\n'), /start with an EMPTY log, because no part of the log remains/);
      assert.deepEqual((await inspector.verify()).problems, []);
    });
    const { content } = await openContent(directory);
    assert.deepEqual([content.entries, term(content)], [[], 1]);
  });

  test('repair rebuilds a corrupt group record from the log without changing other groups', async () => {
    await writtenGroups(directory);
    const before = await openGroups(directory);
    damageRecord(storeId(before.get('group4')!));
    await inspecting(async (inspector) => {
      const { problems } = await inspector.verify();
      assert.deepEqual(
        problems.map(({ entries: range }) => range),
        [{ from: 1, to: 20 }],
      );
      assert.match(problems[0]!.message, /found entries 1 to 20 \(group group4\)$/);
      const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      assert.match(plan.steps[0]!, /^rebuild the record of group group4 from entries 1 to 20$/);
      assert.deepEqual([plan.lost, plan.forgets], [{ from: 21, to: undefined }, true]);
      assert.deepEqual((await inspector.verify()).problems, []);
    }, 'group4');
    const after = await openGroups(directory);
    for (const [groupId, content] of after) {
      assert.deepEqual(content.entries, before.get(groupId)!.entries);
      if (groupId !== 'group4') assert.deepEqual(content, before.get(groupId));
    }
    const [old, made] = [before.get('group4')!, after.get('group4')!];
    assert.notEqual(storeId(made), storeId(old));
    assert.deepEqual((JSON.parse(made.state) as { hardState: unknown }).hardState, { term: 3, commitIndex: 0 });
  });

  test('repair deletes a compacted log whose group record is lost, and says so in the plan', async () => {
    await written(directory, 'closed');
    // Opening the database makes LevelDB convert its WAL to a table.
    damageRecord(storeId((await openContent(directory)).content));
    await inspecting(async (inspector) => {
      const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      assert.match(plan.steps[0]!, /^erase the remaining data of group g, which restarts EMPTY/);
      assert.deepEqual([plan.lost, plan.forgets], [{ from: 1, to: undefined }, true]);
      const { problems, records } = await inspector.verify();
      assert.deepEqual([problems, records], [[], 3]);
    });
    const { content } = await openContent(directory);
    // The term is above 0, so the node waits for a leader instead of bootstrapping a new cluster.
    assert.deepEqual([content.entries, content.snapshot, term(content)], [[], '', 1]);
  });

  test('a log whose group record was rebuilt can start a new cluster', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await storage.append({ entries: entries(1, 20, 2), hardState: { term: 2, votedFor: 'n1', commitIndex: 20 } });
    await storage.close();
    damageRecord(storeId((await openContent(directory)).content));
    const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
    await inspecting(async (inspector) => {
      const options = { clusterId: 'c2', configuration, apply: true };
      await assert.rejects(inspector.recover({ ...options, copyTo: join(root, 'copy') }), /Repair it first/);
      await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      const { entry: added, lastIndex } = await inspector.recover({ ...options, copyTo: join(root, 'copy2') });
      assert.deepEqual([added, lastIndex], [{ index: 21, term: 4 }, 20]);
    });
    // The new cluster cannot have lost any groups, so a new group starts in term 0.
    const another = levelDatabase({ directory }).storage('another');
    const restored = await another.open({ ...identity, clusterId: 'c2', groupId: 'another' });
    await another.close();
    assert.equal(restored.hardState.term, 0);
  });

  test('the repair plan reports the losses of the requested group, even if nothing remains of it', async () => {
    await writtenGroups(directory);
    const before = await openGroups(directory);
    for (const group of ['group0', 'group1']) damageRecord(storeId(before.get(group)!));
    const lost: (number | undefined)[] = [];
    for (const group of ['group0', 'group1'])
      await inspecting(async (inspector) => {
        const plan = await inspector.repair({ apply: false, copyTo: join(root, 'copy') });
        lost.push(plan.lost?.from);
      }, group);
    assert.deepEqual(lost, [1, 21]);
  });

  test('repair empties a group that has no intact log or snapshot, and deletes invalid keys', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await storage.append({ entries: entries(1, 20, 2), hardState: { term: 2, votedFor: 'n1', commitIndex: 20 } });
    await takeSnapshot(storage, 10, 2000);
    await storage.compact(5);
    await storage.close();
    const level = new ClassicLevel<Buffer, Buffer>(join(directory, 'db'), { ...levelOptions });
    const keys = new GroupKeys('g');
    const [chunk] = await level.keys(keys.chunks(0, lastSnapshot)).all();
    for (const key of [keys.entry(7), chunk!, Buffer.from([Kind.entry, 0, 9])]) await level.put(key, Buffer.alloc(9));
    await level.close();
    await inspecting(async (inspector) => {
      assert.equal((await inspector.verify()).problems.length, 3);
      const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
      assert.match(plan.steps.join('\n'), /remove record \d+, which is corrupt: key 030009\n/);
      assert.match(plan.steps.join('\n'), /start group g with an EMPTY log: neither its log nor snapshot 10 is intact/);
      assert.deepEqual([plan.left, plan.lost], [[], { from: 1, to: 20 }]);
      const { problems, records } = await inspector.verify();
      assert.deepEqual([problems, records], [[], 4]);
    });
    assert.deepEqual((await openContent(directory)).content.entries, []);
  });
});

/** Returns the files with a corrupt WAL. LevelDB reads up to the corruption and silently drops the rest. */
function damagedLog(): Files {
  const files = filesOf(directory);
  const logs = [...files].filter(([path]) => path.endsWith('.log'));
  const [path, bytes] = logs.toSorted(([, a], [, b]) => b.length - a.length)[0]!;
  const damaged = Buffer.from(bytes);
  damaged[Math.floor(damaged.length * 0.7)]! ^= 8;
  return new Map([...files, [path, damaged]]);
}

/**
 * Corrupts every version of a group's record. The stored checksums are left unchanged, so the root record still
 * validates the other groups.
 */
function damageRecord(id: string): void {
  const files = filesOf(directory);
  const records = recordsIn(files).filter((each) => each.storeId === id);
  writeFiles(
    directory,
    records.reduce((damaged, record) => flip(damaged, record, 8 * 40), files),
  );
}
