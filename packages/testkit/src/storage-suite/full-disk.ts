import assert from 'node:assert/strict';
import { RaftError } from '@raft/core';
import type { LogBatch, Storage } from '@raft/core';
import { Content } from '../simulator/shared/content.js';
import { assertHolds, assertHoldsOneOf } from './model.js';
import { readAll } from './stored-snapshot.js';
import {
  assertRejects,
  batch,
  command,
  commands,
  inTerm,
  opened,
  openedInTerm,
  pattern,
  reopened,
  snapshotMeta,
} from './world.js';
import type { StorageCase, StorageWorld } from './world.js';

const entryBytes = 32 * 1024;
/**
 * Limit on the batches to append. A backend may accept some into preallocated space, but more than this means that the
 * disk is not full.
 */
const maxBatches = 8192;

/**
 * Fills the disk and appends three batches at a time until one is rejected. Applies the acknowledged batches to the
 * model.
 */
async function appendUntilFull(world: StorageWorld, storage: Storage, model: Content): Promise<void> {
  assert.ok(world.fill, 'supports.fullDisk is set, but the world has no fill method');
  await world.fill();
  for (let count = 0; count < maxBatches; count += 3) {
    const next = model.lastIndex + 1;
    const batches = [0, 1, 2].map((i) => batch([command(next + i, 1, entryBytes)]));
    const outcomes = await Promise.allSettled(batches.map((each) => storage.append(each)));
    const refused = outcomes.findIndex(({ status }) => status === 'rejected');
    for (const each of batches.slice(0, refused < 0 ? 3 : refused)) model.append(each);
    if (refused < 0) continue;
    for (const outcome of outcomes.slice(refused)) {
      assert.equal(outcome.status, 'rejected', 'a batch was accepted after a rejected one');
      assertFull(outcome.reason);
    }
    return;
  }
  assert.fail(`${maxBatches} batches were accepted on a full disk`);
}

/** Opens the storage in term 1, and returns a model of it. */
async function started(world: StorageWorld): Promise<{ storage: Storage; model: Content }> {
  const { storage } = await openedInTerm(world, 1);
  const model = new Content();
  model.append(batch([], inTerm(1)));
  return { storage, model };
}

function assertFull(error: unknown): void {
  assert.ok(
    error instanceof RaftError && error.code === 'RAFT_STORAGE_FULL',
    `expected RAFT_STORAGE_FULL, got ${String(error)}`,
  );
}

/** Cases for a full disk: rejected writes must have no effect, and the backend must recover once space is freed. */
export const fullDiskCases: readonly StorageCase[] = [
  {
    name: 'a full disk rejects a batch and those after it; appends succeed once space is free',
    needs: 'fullDisk',
    async run(world) {
      const model = new Content();
      const { storage } = await opened(world);
      const first = batch(commands(1, 3, 1), { hardState: { term: 1, votedFor: 'n1', commitIndex: 0 } });
      await storage.append(first);
      model.append(first);
      await appendUntilFull(world, storage, model);
      const read = await storage.entries(1, 3, 1_000_000);
      assert.equal(read.length, 3, 'entries cannot be read while the disk is full');
      await world.free?.();
      const next = batch(commands(model.lastIndex + 1, model.lastIndex + 5, 2, 500), inTerm(2));
      await storage.append(next);
      model.append(next);
      const again = await reopened(world, storage);
      await assertHolds(again.storage, again.restored, model);
    },
  },
  {
    name: 'a rejected batch changes neither log nor vote',
    needs: 'fullDisk',
    async run(world) {
      const { storage, model } = await started(world);
      await appendUntilFull(world, storage, model);
      const { lastIndex } = model;
      const from = Math.max(1, lastIndex);
      const many = Array.from({ length: 40 }, (_, i) => command(from + i, 5, entryBytes));
      const refused = batch(many, { truncateFrom: from, hardState: { term: 5, votedFor: 'n2', commitIndex: 0 } });
      await assertRejects(storage.append(refused), 'RAFT_STORAGE_FULL', 'append on a full disk');
      const again = await reopened(world, storage);
      await assertHolds(again.storage, again.restored, model);
    },
  },
  {
    name: 'a vote on a full disk is durable or rejected',
    needs: 'fullDisk',
    async run(world) {
      const { storage, model } = await started(world);
      await appendUntilFull(world, storage, model);
      for (let term = 2; term <= 20; term++) {
        const vote = batch([], { hardState: { term, votedFor: `n${term}`, commitIndex: 0 } });
        await storage.append(vote).then(() => model.append(vote), assertFull);
      }
      const again = await reopened(world, storage);
      await assertHolds(again.storage, again.restored, model);
    },
  },
  {
    name: 'a commit index that is reset to 0 on a full disk lasts until the next one',
    needs: 'fullDisk',
    async run(world) {
      const { storage, model } = await started(world);
      const committing = (commitIndex: number): LogBatch =>
        batch([], { hardState: { term: 1, votedFor: 'n1', commitIndex } });
      for (const each of [batch(commands(1, 3, 1)), committing(2)]) {
        await storage.append(each);
        model.append(each);
      }
      await appendUntilFull(world, storage, model);
      await storage.append(committing(0)).then(() => model.append(committing(0)), assertFull);
      const again = await reopened(world, storage);
      await assertHolds(again.storage, again.restored, model);
      await world.free?.();
      await again.storage.append(committing(3));
      assert.equal((await reopened(world, again.storage)).restored.hardState.commitIndex, 3);
    },
  },
  {
    name: 'a storage closed on a full disk reopens and accepts appends once space is free',
    needs: 'fullDisk',
    async run(world) {
      const { storage, model } = await started(world);
      await appendUntilFull(world, storage, model);
      await storage.close();
      await world.free?.();
      const again = await opened(world);
      await assertHolds(again.storage, again.restored, model);
      const next = batch(commands(model.lastIndex + 1, model.lastIndex + 2, 3), inTerm(3));
      await again.storage.append(next);
      model.append(next);
      const third = await reopened(world, again.storage);
      await assertHoldsOneOf(third.storage, third.restored, [model], 'after space was freed');
    },
  },
  {
    name: 'a snapshot that runs out of space does not replace the current one',
    needs: 'fullDisk',
    async run(world) {
      const { storage, model } = await started(world);
      const first = batch(commands(1, 4, 1));
      await storage.append(first);
      model.append(first);
      const current = await storage.createSnapshot(snapshotMeta(3, 1));
      await current.write(pattern(1000, 3));
      await current.commit();
      await appendUntilFull(world, storage, model);
      const write = async (): Promise<void> => {
        const writer = await storage.createSnapshot(snapshotMeta(4, 1));
        try {
          for (let i = 0; i < 100; i++) await writer.write(pattern(1_000_000, i));
          await writer.commit();
        } catch (error) {
          await writer.abort();
          throw error;
        }
      };
      await assertRejects(write(), 'RAFT_STORAGE_FULL', 'a snapshot on a full disk');
      const reader = await storage.openSnapshot();
      assert.equal(reader?.meta.index, 3);
      assert.ok((await readAll(reader.chunks())).equals(pattern(1000, 3)));
      await reader.close();
      await world.free?.();
      await storage.append(batch([], { hardState: { term: 9, votedFor: undefined, commitIndex: 0 } }));
    },
  },
];
