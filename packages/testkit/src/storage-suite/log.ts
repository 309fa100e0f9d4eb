import assert from 'node:assert/strict';
import type { Entry } from '@raft/core';
import {
  assertEntries,
  assertLog,
  assertRejects,
  batch,
  codeOf,
  command,
  commands,
  delays,
  inTerm,
  opened,
  openedInTerm,
  pattern,
  plain,
  reopened,
  snapshotAt,
  waitIterations,
} from './world.js';
import type { StorageCase } from './world.js';

export const logCases: readonly StorageCase[] = [
  {
    name: 'concurrent appends resolve in call order',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const order: number[] = [];
      const appends = commands(1, 100, 1).map(async (entry) => {
        await storage.append(batch([entry]));
        order.push(entry.index);
      });
      await Promise.all(appends);
      assert.deepEqual(
        order,
        commands(1, 100, 1).map((entry) => entry.index),
      );
      await assertLog(storage, commands(1, 100, 1));
    },
  },
  {
    name: 'a read returns at least one entry, and more only within maxBytes',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      await storage.append(batch(commands(1, 10, 1, 100)));
      const indices = async (from: number, to: number, maxBytes: number): Promise<number[]> =>
        (await storage.entries(from, to, maxBytes)).map((entry) => entry.index);
      assert.deepEqual(await indices(1, 10, 0), [1]);
      assert.deepEqual(await indices(1, 10, 99), [1]);
      assert.deepEqual(await indices(1, 10, 299), [1, 2]);
      assert.deepEqual(await indices(1, 10, 300), [1, 2, 3]);
      assert.deepEqual(await indices(4, 6, 1_000_000), [4, 5, 6]);
      assert.deepEqual(await indices(9, 50, 1_000_000), [9, 10]);
      assert.deepEqual(await indices(11, 50, 1_000_000), []);
    },
  },
  {
    name: 'entries that were read do not change when the log does',
    async run(world) {
      const { storage } = await openedInTerm(world, 2);
      await storage.append(batch(commands(1, 5, 1, 50)));
      const read = await storage.entries(1, 5, 1_000_000);
      await storage.append(batch(commands(2, 40, 2, 300), { truncateFrom: 2 }));
      await storage.entries(1, 40, 1_000_000);
      await snapshotAt(storage, 39, 2);
      await storage.compact(39);
      assert.deepEqual(plain(read), plain(commands(1, 5, 1, 50)));
    },
  },
  {
    name: 'truncation removes a suffix, with or without replacement entries',
    async run(world) {
      const { storage } = await openedInTerm(world, 2);
      await storage.append(batch(commands(1, 10, 1)));
      await storage.append(batch([], { truncateFrom: 8 }));
      assert.deepEqual(await storage.entries(8, 10, 1000), []);
      await storage.append(batch(commands(5, 6, 2), { truncateFrom: 5 }));
      const expected = [...commands(1, 4, 1), ...commands(5, 6, 2)];
      await assertLog(storage, expected);
      const again = await reopened(world, storage);
      assert.equal(again.restored.lastIndex, 6);
      assert.deepEqual(again.restored.terms, [
        { index: 0, term: 0 },
        { index: 1, term: 1 },
        { index: 5, term: 2 },
      ]);
      await assertLog(again.storage, expected);
    },
  },
  {
    name: 'truncating from lastIndex + 1 is a no-op, from firstIndex it empties the log',
    async run(world) {
      const { storage } = await openedInTerm(world, 4);
      await storage.append(batch(commands(1, 3, 1)));
      await storage.append(batch([], { truncateFrom: 4 }));
      await assertLog(storage, commands(1, 3, 1));
      await storage.append(batch([], { truncateFrom: 1 }));
      const again = await reopened(world, storage);
      assert.equal(again.restored.lastIndex, 0);
      assert.deepEqual(again.restored.terms, [{ index: 0, term: 0 }]);
      await again.storage.append(batch(commands(1, 2, 4)));
      await assertLog(again.storage, commands(1, 2, 4));
    },
  },
  {
    name: 'concurrent truncations take effect in call order',
    async run(world) {
      const { storage } = await openedInTerm(world, 60);
      const appends: Promise<void>[] = [];
      for (let term = 1; term < 60; term += 2) {
        appends.push(storage.append(batch(commands(1, 3, term, 200), { truncateFrom: 1 })));
        appends.push(storage.append(batch(commands(3, 7, term + 1, 100), { truncateFrom: 3 })));
      }
      await Promise.all(appends);
      const expected = [...commands(1, 2, 59, 200), ...commands(3, 7, 60, 100)];
      await assertLog(storage, expected);
      const again = await reopened(world, storage);
      await assertLog(again.storage, expected);
      assert.equal(again.restored.lastIndex, 7);
    },
  },
  {
    name: 'truncated and compacted configurations are not restored',
    async run(world) {
      const { storage } = await openedInTerm(world, 2);
      const made = [1, 3, 5].map((index): Entry => ({ index, term: 1, type: 2, data: pattern(30, index) }));
      const [first, second, last] = made as [Entry, Entry, Entry];
      await storage.append(batch([first, command(2, 1), second, command(4, 1), last]));
      await storage.append(batch([command(5, 2)], { truncateFrom: 5 }));
      const again = await reopened(world, storage);
      assert.deepEqual(plain(again.restored.configurations), plain([first, second]));
      await snapshotAt(again.storage, 2, 1);
      await again.storage.compact(1);
      const third = await reopened(world, again.storage);
      assert.deepEqual(plain(third.restored.configurations), plain([second]));
    },
  },
  {
    name: 'a reset discards the log, which continues after the new index',
    async run(world) {
      const { storage } = await openedInTerm(world, 8);
      await storage.append(batch(commands(1, 5, 1)));
      await snapshotAt(storage, 100, 7);
      await storage.append(batch([], { resetTo: { index: 100, term: 7 } }));
      await assertRejects(storage.entries(5, 5, 1000), 'RAFT_STORAGE_COMPACTED', 'entries from 5 after a reset to 100');
      await assertRejects(
        storage.entries(100, 100, 1000),
        'RAFT_STORAGE_COMPACTED',
        'entries from 100 after a reset to 100',
      );
      const again = await reopened(world, storage);
      assert.equal(again.restored.firstIndex, 101);
      assert.equal(again.restored.lastIndex, 100);
      assert.deepEqual(again.restored.terms, [{ index: 100, term: 7 }]);
      await again.storage.append(batch(commands(101, 103, 8)));
      await assertLog(again.storage, commands(101, 103, 8));
    },
  },
  {
    name: 'a reset to a lower index can carry hard state and entries',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      await storage.append(batch(commands(1, 50, 1)));
      await snapshotAt(storage, 20, 8);
      const hardState = { term: 9, votedFor: undefined, commitIndex: 20 };
      await storage.append(batch(commands(21, 22, 9), { hardState, resetTo: { index: 20, term: 8 } }));
      await assertLog(storage, commands(21, 22, 9));
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.hardState, hardState);
      assert.deepEqual(again.restored.terms, [
        { index: 20, term: 8 },
        { index: 21, term: 9 },
      ]);
      await assertLog(again.storage, commands(21, 22, 9));
    },
  },
  {
    name: 'compaction removes a prefix and retains the term of its last entry',
    async run(world) {
      const { storage } = await opened(world);
      await storage.append(
        batch([...commands(1, 5, 1), ...commands(6, 10, 2)], {
          hardState: { term: 2, votedFor: 'n3', commitIndex: 9 },
        }),
      );
      await snapshotAt(storage, 8, 2);
      await storage.compact(4);
      await assertRejects(
        storage.entries(4, 10, 1000),
        'RAFT_STORAGE_COMPACTED',
        'entries from 4 after a compaction through 4',
      );
      await assertLog(storage, [...commands(5, 5, 1), ...commands(6, 10, 2)]);
      await storage.compact(3);
      const again = await reopened(world, storage);
      assert.equal(again.restored.firstIndex, 5);
      assert.deepEqual(again.restored.terms, [
        { index: 4, term: 1 },
        { index: 6, term: 2 },
      ]);
      assert.deepEqual(again.restored.hardState, { term: 2, votedFor: 'n3', commitIndex: 9 });
      await again.storage.compact(7);
      const third = await reopened(world, again.storage);
      assert.deepEqual(third.restored.terms, [{ index: 7, term: 2 }]);
      await assertLog(third.storage, commands(8, 10, 2));
    },
  },
  {
    name: 'a fully compacted log is empty and accepts the next entry',
    async run(world) {
      const { storage } = await openedInTerm(world, 3);
      await storage.append(batch(commands(1, 6, 3)));
      await snapshotAt(storage, 6, 3);
      await storage.compact(6);
      const again = await reopened(world, storage);
      assert.equal(again.restored.firstIndex, 7);
      assert.equal(again.restored.lastIndex, 6);
      assert.deepEqual(again.restored.terms, [{ index: 6, term: 3 }]);
      await again.storage.append(batch(commands(7, 9, 3)));
      const third = await reopened(world, again.storage);
      assert.deepEqual(third.restored.terms, [{ index: 6, term: 3 }]);
      await assertLog(third.storage, commands(7, 9, 3));
    },
  },
  {
    name: 'compaction during appends loses no later entry',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const steps: Promise<unknown>[] = [];
      for (let index = 1; index <= 200; index++) {
        steps.push(storage.append(batch([command(index, 1, 500)])));
        if (index % 20 === 10) {
          await steps.at(-1);
          await snapshotAt(storage, index, 1);
        }
        if (index % 20 === 15) steps.push(storage.compact(index - 5));
      }
      await Promise.all(steps);
      const again = await reopened(world, storage);
      assert.equal(again.restored.firstIndex, 191);
      await assertLog(again.storage, commands(191, 200, 1, 500));
    },
  },
  {
    name: 'a read during a compaction is complete or rejects with RAFT_STORAGE_COMPACTED',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const entries = commands(1, 60, 1, 10_000);
      for (const entry of entries) await storage.append(batch([entry]));
      await snapshotAt(storage, 60, 1);
      for (const [round, delay] of delays.entries()) {
        const gone = 10 * round;
        const read = storage.entries(gone + 1, 60, 1_000_000).then(
          (found) => assertEntries(found, entries.slice(gone)),
          (error: unknown) => assert.equal(codeOf(error), 'RAFT_STORAGE_COMPACTED', String(error)),
        );
        await Promise.all([read, waitIterations(delay).then(() => storage.compact(gone + 10))]);
      }
    },
  },
  {
    name: 'stores batches of 70,000 entries and entries of 3 MB',
    async run(world) {
      const { storage } = await openedInTerm(world, 2);
      const many = commands(1, 70_000, 1, 16);
      const big = [command(70_001, 1, 3_000_000), command(70_002, 1, 0), command(70_003, 1, 1_000_001)];
      await storage.append(batch(many));
      await storage.append(batch(big));
      await storage.append(batch(commands(70_004, 70_010, 2)));
      const again = await reopened(world, storage);
      assert.equal(again.restored.lastIndex, 70_010);
      await assertLog(again.storage, [...many, ...big, ...commands(70_004, 70_010, 2)].slice(60_000));
    },
  },
  {
    name: 'an empty batch resolves after earlier appends',
    async run(world) {
      const { storage } = await opened(world);
      const order: string[] = [];
      const first = storage.append(batch(commands(1, 1, 1), inTerm(1))).then(() => order.push('first'));
      await storage.append(batch([])).then(() => order.push('empty'));
      await first;
      assert.deepEqual(order, ['first', 'empty']);
    },
  },
  {
    name: 'every entry type is restored unchanged',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const entries = ([0, 1, 2, 3, 4] as const).map((type, i) => ({ ...command(i + 1, 1, i * 50), type }));
      await storage.append(batch(entries));
      const again = await reopened(world, storage);
      assert.deepEqual(plain(await again.storage.entries(1, 5, 1_000_000)), plain(entries));
    },
  },
  {
    name: 'an invalid batch does not affect concurrent valid ones',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const first = storage.append(batch(commands(1, 3, 1)));
      const wrong = assertRejects(
        storage.append(batch([command(7, 1)])),
        'RAFT_INVALID_ARGUMENT',
        'append of entry 7 after entry 3',
      );
      const second = storage.append(batch(commands(4, 6, 1)));
      await Promise.all([first, wrong, second]);
      await assertLog(storage, commands(1, 6, 1));
    },
  },
  {
    name: 'each read is consistent during appends and truncations',
    async run(world) {
      const { storage } = await openedInTerm(world, 40);
      await storage.append(batch(commands(1, 40, 1, 100)));
      const steps: Promise<void>[] = [];
      for (let term = 2; term <= 40; term++) {
        steps.push(storage.append(batch(commands(10, 40, term, 100), { truncateFrom: 10 })));
        steps.push(
          storage.entries(8, 40, 1_000_000).then((entries) => {
            const terms = new Set(entries.slice(2).map((entry) => entry.term));
            assert.ok(terms.size <= 1, `a single read returned entries from terms ${[...terms].join(', ')}`);
            for (const [i, entry] of entries.entries()) {
              const expected = command(8 + i, i < 2 ? 1 : [...terms][0]!, 100);
              assert.deepEqual(plain([entry]), plain([expected]));
            }
          }),
        );
      }
      await Promise.all(steps);
      await assertLog(storage, [...commands(1, 9, 1, 100), ...commands(10, 40, 40, 100)]);
    },
  },
  {
    name: 'reads return only durable entries',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const durable = new Set<number>();
      const appends = commands(1, 60, 1, 2000).map((entry) =>
        storage.append(batch([entry])).then(() => durable.add(entry.index)),
      );
      const reads = Array.from({ length: 20 }, async () => {
        const last = (await storage.entries(1, 60, 1_000_000)).at(-1)?.index ?? 0;
        // The promises of durable appends resolve in this event-loop iteration, but possibly after the read.
        await new Promise((resolve) => setImmediate(resolve));
        assert.ok(last === 0 || durable.has(last), `entry ${last} was read before it was durable`);
      });
      await Promise.all(reads);
      await Promise.all(appends);
      assert.equal(durable.size, 60);
      await assertLog(storage, commands(1, 60, 1, 2000));
    },
  },
  {
    name: 'restores a log of 700 terms',
    async run(world) {
      const { storage } = await openedInTerm(world, 2248);
      const entries = Array.from({ length: 1500 }, (_, i) => command(i + 1, 1 + Math.floor(i / 2) * 3, 10));
      for (let at = 0; at < entries.length; at += 100) await storage.append(batch(entries.slice(at, at + 100)));
      await snapshotAt(storage, 101, 151);
      await storage.compact(101);
      const again = await reopened(world, storage);
      const runs = again.restored.terms;
      assert.deepEqual(runs[0], { index: 101, term: 151 });
      assert.equal(runs.length, 700);
      assert.deepEqual(runs.at(-1), { index: 1499, term: 2248 });
    },
  },
  {
    name: 'a large log can be read back in chunks',
    async run(world) {
      const { storage } = await openedInTerm(world, 5);
      const count = 24_000;
      const appends: Promise<void>[] = [];
      for (let from = 1; from <= count; from += 200) {
        appends.push(storage.append(batch(commands(from, from + 199, 1 + Math.floor(from / 5000), 700))));
        if (appends.length % 8 === 0) await Promise.all(appends);
      }
      await Promise.all(appends);
      const again = await reopened(world, storage);
      assert.equal(again.restored.lastIndex, count);
      let next = 1;
      while (next <= count) {
        const some = await again.storage.entries(next, count, 50_000);
        assert.ok(
          some.length > 0 && some.length <= 71,
          `a read limited to 50000 bytes returned ${some.length} entries of 700 bytes`,
        );
        for (const entry of some) {
          const expected = command(next, 1 + Math.floor((next - ((next - 1) % 200)) / 5000), 700);
          assert.equal(entry.index, expected.index);
          assert.equal(entry.term, expected.term);
          assert.ok(Buffer.compare(entry.data, expected.data) === 0, `entry ${next} has the wrong data`);
          next++;
        }
      }
    },
  },
];
