import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { RaftError } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { variants } from '../../../tests/support/tier.js';
import { createNodeFileSystem } from '../src/disk/node-file-system.js';
import { failAt, startFaultyThread, stopThread } from './support/faulty-thread.js';
import { after, contentOf, doStep, empty, entry, identity, snapshotOf } from './support/model.js';
import type { Step } from './support/model.js';

describe('a fault in each system call of the I/O thread loses no acknowledged write', () => {
  const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const meta = { index: 2, term: 1, configuration, configurationIndex: 1 };
  const steps: Step[] = [
    { type: 'append', batch: { hardState: { term: 1, votedFor: 'n1', commitIndex: 0 }, entries: [] } },
    ...[1, 2, 3].map((index): Step => ({ type: 'append', batch: { entries: [entry(index, 1, 40_000)] } })),
    { type: 'snapshot', meta, data: new Uint8Array(1000).fill(2) },
    { type: 'compact', through: 2 },
    { type: 'append', batch: { truncateFrom: 3, entries: [entry(3, 2)] } },
  ];

  test.for(variants(['EIO', 'ENOSPC', 'short', 'exit']))('%s', async (fault) => {
    const root = temporaryDirectory();
    let thread = await startFaultyThread();
    onTestFinished(() => stopThread(thread));
    const fileSystem = createNodeFileSystem(async () => thread);
    let failures = 0;
    for (let at = 1, isReached = true; isReached; at++) {
      const storage = fileStorage({ directory: join(root, String(at)), segmentBytes: 128 * 1024, fileSystem });
      const onError = (error: unknown): void => {
        failures++;
        expect(error).toBeInstanceOf(RaftError);
      };
      await failAt(thread, at, fault);
      let acknowledged = 0;
      try {
        await storage.open(identity);
        for (; acknowledged < steps.length; acknowledged++) await doStep(storage, steps[acknowledged]!);
      } catch (error) {
        onError(error);
      }
      await storage.close().catch(onError);
      if (thread.isStopped) thread = await startFaultyThread();
      else isReached = await failAt(thread, 0, fault);

      const found = await contentOf(storage, await storage.open(identity));
      const allowed = [acknowledged, acknowledged + 1].map((count) => steps.slice(0, count).reduce(after, empty));
      expect(allowed, `call ${at}`).toContainEqual(found);
      expect(await snapshotOf(storage), `call ${at}`).toBeGreaterThanOrEqual(acknowledged > 4 ? 2 : 0);
      await storage.close();
    }
    expect(failures).toBeGreaterThan(fault === 'short' ? 5 : 40);
  });
});
