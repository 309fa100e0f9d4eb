import assert from 'node:assert/strict';
import {
  assertLog,
  assertRejects,
  batch,
  command,
  commands,
  identity,
  inTerm,
  opened,
  openedInTerm,
  snapshotAt,
  snapshotMeta,
} from './world.js';
import type { StorageCase } from './world.js';

/** Cases for rejected calls, after which the storage must stay usable. */
export const errorCases: readonly StorageCase[] = [
  {
    name: 'rejects batches that do not continue the log, and stays usable',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      await storage.append(batch(commands(1, 3, 1)));
      await snapshotAt(storage, 1, 1);
      await storage.compact(1);
      const wrong = {
        'entry 5': batch([command(5, 1)]),
        'entry 3 again': batch([command(3, 1)]),
        'entries 4 and 6': batch([command(4, 1), command(6, 1)]),
        'a truncation from 1': batch([], { truncateFrom: 1 }),
        'a truncation from 5': batch([], { truncateFrom: 5 }),
        'entry 4 and a truncation from 3': batch([command(4, 1)], { truncateFrom: 3 }),
        'entry 4 and a reset to 9': batch([command(4, 1)], { resetTo: { index: 9, term: 1 } }),
        'a reset to 9 and a truncation from 5': batch([], { resetTo: { index: 9, term: 1 }, truncateFrom: 5 }),
      };
      for (const [what, one] of Object.entries(wrong)) {
        const call = `with entries 2 and 3 in the log, append of ${what}`;
        await assertRejects(storage.append(one), 'RAFT_INVALID_ARGUMENT', call);
      }
      await assertRejects(storage.compact(4), 'RAFT_INVALID_ARGUMENT', 'compact through 4 of a log that ends at 3');
      await storage.append(batch([command(4, 1)]));
      await assertLog(storage, commands(2, 4, 1));
    },
  },
  {
    name: 'rejects calls before open and after close; close is idempotent',
    async run(world) {
      const storage = world.storage();
      const assertClosed = async (when: string): Promise<void> => {
        const calls = {
          append: storage.append(batch([])),
          entries: storage.entries(1, 1, 1),
          compact: storage.compact(0),
          createSnapshot: storage.createSnapshot(snapshotMeta(1)),
          openSnapshot: storage.openSnapshot(),
        };
        await Promise.all(
          Object.entries(calls).map(([call, made]) => assertRejects(made, 'RAFT_STORAGE_CLOSED', `${call} ${when}`)),
        );
      };
      await assertClosed('before open');
      await storage.close();
      await storage.open(identity);
      await storage.append(batch(commands(1, 1, 1), inTerm(1)));
      await Promise.all([storage.close(), storage.close()]);
      await storage.close();
      await assertClosed('after close');
    },
  },
  {
    name: 'rejects a second open, and the first one stays usable',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      const second = world.storage();
      await assertRejects(second.open(identity), 'RAFT_STORAGE_IN_USE', 'a second open');
      await storage.append(batch(commands(1, 2, 1)));
      await assertLog(storage, commands(1, 2, 1));
    },
  },
  {
    name: 'reads in flight at close finish or reject with RAFT_STORAGE_CLOSED',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      await storage.append(batch(commands(1, 50, 1, 2000)));
      const calls: Promise<unknown>[] = [
        ...commands(51, 60, 1, 2000).map((entry) => storage.append(batch([entry]))),
        ...Array.from({ length: 10 }, (_, i) => storage.entries(1 + i, 50, 100_000)),
      ];
      const closing = storage.close();
      const outcomes = await Promise.allSettled(calls);
      await closing;
      for (const [i, outcome] of outcomes.entries()) {
        if (outcome.status === 'fulfilled') continue;
        assert.ok(i >= 10, 'an append before the close was not finished');
        assert.equal((outcome.reason as { code?: unknown }).code, 'RAFT_STORAGE_CLOSED');
      }
      const again = await opened(world);
      await assertLog(again.storage, commands(1, 60, 1, 2000));
    },
  },
];
