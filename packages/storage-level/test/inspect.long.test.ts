import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { beforeEach, describe, test } from 'vitest';
import { decodeConfiguration, seededRandom, StorageError } from '@raft/core';
import type { StorageInspector } from '@raft/core';
import { inspectLevelStorage, levelDatabase, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { levelOptions } from '../src/leveldb/options.js';
import { GroupKeys, Kind, lastSnapshot } from '../src/format/keys.js';
import { fixedAndNewSeeds } from '../../../tests/support/seed.js';
import { damage, filesOf, isDiagnosticFile, kinds, openContent, writeFiles, written } from './support/corruption.js';
import type { Files } from './support/corruption.js';
import { contentOf, entries, entry, identity, takeSnapshot } from './support/model.js';
import type { Content } from './support/model.js';

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

async function inspecting<T>(work: (inspector: StorageInspector) => Promise<T>, groupId?: string): Promise<T> {
  const inspector = await inspectLevelStorage(groupId === undefined ? { directory } : { directory, groupId });
  try {
    return await work(inspector);
  } finally {
    await inspector.close();
  }
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** Filters out LevelDB's diagnostic and lock files, and the inspector's working copy. */
function dataOf(files: Files): Files {
  return new Map([...files].filter(([path]) => !isDiagnosticFile(path) && !path.includes('inspect.tmp-')));
}

const term = (content: Content): number =>
  (JSON.parse(content.state) as { hardState: { term: number } }).hardState.term;
const storeId = (content: Content): string => (JSON.parse(content.state) as { storeId: string }).storeId;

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

  test('repair lets every group start after each of 30 random table corruptions', { timeout: 240_000 }, async () => {
    await writtenGroups(directory);
    const whole = await openGroups(directory);
    const files = filesOf(directory);
    const records = recordsIn(files);
    const tables = [...files.keys()].filter((path) => path.endsWith('.ldb'));
    const counts = { whole: 0, cut: 0, empty: 0 };
    for (const seed of fixedAndNewSeeds(30)) {
      const random = seededRandom(seed);
      const below = (limit: number): number => Math.floor(random() * limit);
      const record = records[below(records.length)]!;
      const bit = below(8 * record.bytes);
      const path = tables[below(tables.length)]!;
      const sector = 512 * below(files.get(path)!.length / 512);
      const zeroed = Buffer.from(files.get(path)!);
      zeroed.subarray(sector, sector + 512).fill(0);
      const [damaged, what] =
        seed % 2 === 0
          ? [new Map([...files, [path, zeroed]]), `seed ${seed}, ${path} zeroed at ${sector}`]
          : [flip(files, record, bit), `seed ${seed}, bit ${bit} from ${record.path} at ${record.offset} on`];
      writeFiles(directory, damaged);
      const copyTo = join(root, `copy-${seed}`);
      await inspecting(async (inspector) => {
        const plan = await inspector.repair({ apply: true, copyTo });
        const { problems } = await inspector.verify();
        // A snapshot may be unrepairable, in which case the node fetches one from the leader.
        const wrong = problems.filter(({ kind }) => kind !== 'snapshot').map(({ message }) => message);
        assert.deepEqual(wrong, [], `${what}: ${plan.steps.join('; ')}`);
      }, 'group0');
      const found = await openGroups(directory).catch((error: unknown) => {
        throw new Error(what, { cause: error });
      });
      for (const [groupId, { entries: kept }] of found) {
        const before = whole.get(groupId)!.entries;
        assert.deepEqual(kept, before.slice(0, kept.length), `${what}, ${groupId}`);
        counts[kept.length === before.length ? 'whole' : kept.length > 0 ? 'cut' : 'empty']++;
      }
      rmSync(copyTo, { recursive: true, force: true });
    }
    console.log(`level, logs of groups: ${counts.whole} whole, ${counts.cut} cut, ${counts.empty} empty`);
    assert.ok(counts.cut > 0 && counts.empty > 0);
  });

  test(
    'reports every random corruption that prevents startup, and either repairs it or refuses to',
    { timeout: 240_000 },
    async () => {
      const whole = await written(directory, 'closed');
      const files = filesOf(directory);
      const counts = { intact: 0, repaired: 0, refused: 0 };
      // The share of corruptions that need a repair depends on how far LevelDB has compacted its files.
      for (let seed = 1001; counts.repaired < 11; seed++) {
        assert.ok(seed < 1100, `only ${counts.repaired} repairs`);
        const { damaged, what } = damage(files, kinds[seed % kinds.length]!, seededRandom(seed));
        writeFiles(directory, damaged);
        const reads = await openContent(directory).catch((error: unknown) => error as StorageError);
        writeFiles(directory, damaged);
        // Startup does not read snapshot data, because a corrupt snapshot can be fetched from another replica.
        const starts = await openContent(directory, { snapshots: false }).catch(
          (error: unknown) => error as StorageError,
        );
        writeFiles(directory, damaged);
        const copyTo = join(root, `copy-${seed}`);
        const outcome = await inspecting(async (inspector) => {
          const { problems } = await inspector.verify();
          const dry = await inspector.repair({ apply: false, copyTo });
          const plan = await inspector.repair({ apply: true, copyTo });
          assert.deepEqual(dry.steps.map(anonymous), plan.steps.map(anonymous), `seed ${seed}, ${what}`);
          const left = (await inspector.verify()).problems.map(({ kind }) => kind);
          return { problems, plan, left };
        }).catch((error: unknown) => error as StorageError);
        if (outcome instanceof Error) {
          assert.ok(outcome instanceof StorageError, `seed ${seed}, ${what}: ${outcome.stack}`);
          assert.ok(reads instanceof Error, `seed ${seed}, ${what}: it starts, but ${outcome.message}`);
          counts.refused++;
          continue;
        }
        const { problems, plan, left } = outcome;
        // A snapshot may be unrepairable, in which case the node fetches one from the leader.
        assert.ok(
          left.every((kind) => kind === 'snapshot'),
          `seed ${seed}, ${what}: ${left.join()} after the repair`,
        );
        if (reads instanceof Error) {
          assert.ok(problems.length > 0, `seed ${seed}, ${what}: nothing found, but ${reads.message}`);
        }
        if (starts instanceof Error) {
          assert.ok(plan.steps.length > 0, `seed ${seed}, ${what}: nothing to repair, but ${starts.message}`);
        }
        const { content } = await openContent(directory, { snapshots: left.length === 0 }).catch((error: unknown) => {
          throw new Error(`seed ${seed}, ${what}: ${plan.steps.join('; ')}`, { cause: error });
        });
        if (plan.forgets) {
          assert.notEqual(storeId(content), storeId(whole));
          assert.ok(term(content) > term(whole) || content.entries.length < whole.entries.length);
        } else {
          assert.deepEqual(content.entries, whole.entries, `seed ${seed}, ${what}`);
        }
        const kept = new Set(whole.entries);
        assert.ok(
          content.entries.every((each) => kept.has(each)),
          `seed ${seed}, ${what}`,
        );
        counts[plan.applied ? 'repaired' : 'intact']++;
        rmSync(copyTo, { recursive: true, force: true });
      }
      console.log(`level: ${counts.intact} intact, ${counts.repaired} repaired, ${counts.refused} beyond repair`);
    },
  );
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

const groupIds = Array.from({ length: 12 }, (_, i) => `group${i}`);

/** Writes many groups and flushes them to tables. Every third group has a snapshot and a compacted log. */
async function writtenGroups(directory: string): Promise<void> {
  const database = levelDatabase({ directory });
  const storages = groupIds.map((groupId) => ({ groupId, storage: database.storage(groupId) }));
  for (const [i, { groupId, storage }] of storages.entries()) {
    await storage.open({ ...identity, groupId });
    await storage.append({ entries: entries(1, 20, 2, 100), hardState: { term: 2, votedFor: 'n1', commitIndex: 20 } });
    if (i % 3 > 0) continue;
    await takeSnapshot(storage, 10, 2000);
    await storage.compact(10);
  }
  for (const { storage } of storages) await storage.close();
  // Opening the database makes LevelDB convert its WAL to a table.
  await openGroups(directory);
}

async function openGroups(directory: string): Promise<Map<string, Content>> {
  const database = levelDatabase({ directory });
  const found = new Map<string, Content>();
  const storages = groupIds.map((groupId) => ({ groupId, storage: database.storage(groupId) }));
  try {
    for (const { groupId, storage } of storages) {
      const restored = await storage.open({ ...identity, groupId });
      found.set(groupId, await contentOf(storage, restored, { snapshots: false }));
    }
  } finally {
    for (const { storage } of storages) await storage.close();
  }
  return found;
}

interface RecordPlace {
  readonly path: string;
  readonly offset: number;
  readonly bytes: number;
  readonly storeId: string;
}

/** Finds the group records in the table files. Each range includes the record's key. */
function recordsIn(files: Files): RecordPlace[] {
  const tables = [...files].filter(([path]) => path.endsWith('.ldb'));
  return tables.flatMap(([path, bytes]) =>
    Array.from(bytes.toString('latin1').matchAll(/.{24}\{"storeId":"([^"]*)".*?\}\}/gs), (match) => {
      return { path, offset: match.index, bytes: match[0].length, storeId: match[1]! };
    }),
  );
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

function flip(files: Files, { path, offset }: RecordPlace, bit: number): Files {
  const bytes = Buffer.from(files.get(path)!);
  bytes[offset + (bit >>> 3)]! ^= 1 << (bit & 7);
  return new Map([...files, [path, bytes]]);
}

/** Strips paths from a step, because they contain the random name of the scratch directory. */
function anonymous(step: string): string {
  return step.replaceAll(/\/[^ ]*/g, '');
}
