import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { realTime } from '@raft/core/internal';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { Cleanup } from '../src/compact/cleanup.js';
import { SpaceReclaimer } from '../src/compact/space-reclaimer.js';
import type { SpaceReclaimerOptions } from '../src/compact/space-reclaimer.js';
import { GroupKeys } from '../src/format/keys.js';
import type { NumberedKeys } from '../src/leveldb/delete-range.js';
import { layoutOf, keysOf } from '../src/leveldb/table.js';
import { LogState } from '../src/log/log-state.js';
import { entries, identity, snapshotMeta, takeSnapshot } from './support/model.js';

// tests/process/failures/soak.long.test.ts measures the disk usage that depends on these properties.

/** Returns the last key of each table, from the oldest table to the newest. */
function lastKeys(database: string): Buffer[] {
  const tables = readdirSync(database).filter((name) => name.endsWith('.ldb'));
  return tables.toSorted().map((name) => {
    const table = readFileSync(join(database, name));
    // LevelDB appends a sequence number of 8 bytes.
    return keysOf(table, layoutOf(table)!.blocks.at(-1)!)!.at(-1)!.subarray(0, -8);
  });
}

describe('storage-level: steady writes', () => {
  // Otherwise, new tables prolong a compaction.
  test.each(['entries', 'snapshots'])('each table of %s ends before the older ones', async (content) => {
    const directory = join(temporaryDirectory(), 'data');
    const storage = levelStorage({ directory });
    // Reopening makes LevelDB convert its WAL to a table. It merges tables only when there are four.
    for (let index = 1; index <= 3; index++) {
      await storage.open(identity);
      const hardState = { term: 1, votedFor: undefined, commitIndex: 0 };
      const data = Buffer.alloc(content === 'entries' ? 2 ** 20 : 1);
      await storage.append({ hardState, entries: [{ index, term: 1, type: 1, data }] });
      if (content === 'snapshots') await takeSnapshot(storage, index, 2 ** 20);
      await storage.close();
    }
    assert.equal((await storage.open(identity)).lastIndex, 3);
    await storage.close();

    const [first, second, third] = lastKeys(join(directory, 'db'));
    assert.deepEqual([second!.compare(first!), third!.compare(second!)], [-1, -1]);
    const inspector = await inspectLevelStorage({ directory });
    assert.deepEqual((await inspector.verify()).problems, []);
    await inspector.close();
  });

  test('delays large appends only while a compaction waits for another', async () => {
    const reclaimer = new SpaceReclaimer({
      level: { async compactRange() {} },
      failure: {},
      space: { canCompact: async () => true },
    } as unknown as SpaceReclaimerOptions);
    const compactions: Promise<void>[] = [];
    const pauses = Array.from({ length: 8 }, () => {
      compactions.push(reclaimer.removeTables(() => false));
      return reclaimer.appendPauseMs(2 ** 20);
    });
    assert.deepEqual(pauses, [0, 20, 40, 60, 80, 100, 100, 100]);
    assert.equal(reclaimer.appendPauseMs(4096), 0);
    await Promise.all(compactions);
    assert.equal(reclaimer.appendPauseMs(2 ** 20), 0);
  });

  test('writes entries only after the delay, and a vote without one', async () => {
    const storage = levelStorage({ directory: join(temporaryDirectory(), 'data') });
    await storage.open(identity);
    const [pauseMs, { setTimeout }] = [12_345, realTime];
    const resumes: (() => void)[] = [];
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(SpaceReclaimer.prototype, 'appendPauseMs').mockReturnValue(pauseMs);
    vi.spyOn(realTime, 'setTimeout').mockImplementation((task, delayMs, options) => {
      if (delayMs !== pauseMs) return setTimeout(task, delayMs, options);
      resumes.push(task);
      return { cancel() {} };
    });

    await storage.append({ hardState: { term: 1, votedFor: '2', commitIndex: 0 }, entries: [] });
    assert.equal(resumes.length, 0);

    let isWritten = false;
    const entry = { index: 1, term: 1, type: 1, data: Buffer.alloc(2 ** 20) } as const;
    const appended = storage.append({ entries: [entry] }).then(() => (isWritten = true));
    await expect.poll(() => isWritten || resumes.length > 0).toBe(true);
    assert.equal(isWritten, false);
    resumes[0]!();
    await appended;
    await storage.close();
  });

  test('deletes entries faster than they are appended, however many each append has', async () => {
    const [keys, state] = [new GroupKeys('g'), new LogState('s')];
    const backlog = 20_000;
    let appended = 0;
    const reclaimer = {
      firstKey: async ({ from }: NumberedKeys) => keys.entry(from),
      async delete() {
        state.apply({ entries: entries(appended + 1, (appended += 2000), 1, 1) });
        return true;
      },
      reclaim: async () => true,
    } as unknown as SpaceReclaimer;
    const leftovers = { after: 0, through: backlog, snapshots: new Map<number, number>() };
    const cleanup = new Cleanup(keys, state, leftovers, reclaimer, (error) => assert.fail(String(error)));
    assert.equal(await cleanup.entriesDeleted(), true);
    assert.ok(appended < backlog, `${appended} entries were appended while ${backlog} were deleted`);
  });

  test('keeps up with snapshots that are replaced faster than a compaction completes', async () => {
    const [keys, state] = [new GroupKeys('g'), new LogState('s')];
    const meta = snapshotMeta(0);
    let [latest, backlog, largestBacklog] = [0, 0, 0];
    function replaceSnapshot(): void {
      state.apply({ entries: [], snapshot: { id: ++latest + 1, meta, bytes: 1, chunkBytes: 1 } });
      largestBacklog = Math.max(largestBacklog, ++backlog);
      cleanup.deleteSnapshot(latest, 1);
    }
    const reclaimer = {
      async delete() {
        backlog--;
        return true;
      },
      async reclaim() {
        for (let count = 0; count < 2 && latest < 50; count++) replaceSnapshot();
        return true;
      },
    } as unknown as SpaceReclaimer;
    const leftovers = { after: 0, through: 0, snapshots: new Map<number, number>() };
    const cleanup = new Cleanup(keys, state, leftovers, reclaimer, (error) => assert.fail(String(error)));
    replaceSnapshot();
    await cleanup.idle();
    assert.deepEqual([latest, backlog], [50, 0]);
    assert.ok(largestBacklog <= 4, `${largestBacklog} snapshots were waiting to be deleted`);
  });
});
