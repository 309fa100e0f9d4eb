import { defineTables, table } from '@raft/core';
import { expect, it, onTestFinished } from 'vitest';
import { joinCluster } from '../src/index.js';
import { temporaryDirectory } from './support.js';

const patient = { timeoutMs: 60_000 };
const stateMachine = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { prices: table<{ cents: number }>() },
  commands: { reprice: (db, id: string, cents: number) => void db.prices.set(id, { cents }) },
  queries: { price: (db, id: string) => db.prices.get(id)?.cents },
});

it('closing a cluster that logs rows keeps its log, and the restart replays nothing', async () => {
  const directory = await temporaryDirectory();
  async function start() {
    const cluster = await joinCluster({ directory, stateMachine, logger() {} });
    onTestFinished(cluster.close);
    return cluster;
  }
  const first = await start();
  await first.kv.set('key', 'value', patient);
  // More calls than `retainedEntries`.
  for (let cents = 1; cents <= 12; cents++)
    await Promise.all(
      Array.from({ length: 1000 }, (_, at) => first.app.propose(['reprice', `p${at}`, cents], patient)),
    );
  const { appliedIndex, firstIndex } = first.node.status();
  await first.close();

  const second = await start();
  expect(await second.app.read(['price', 'p999'], patient)).toBe(12);
  expect(second.node.status().firstIndex).toBe(firstIndex);
  expect(second.node.status().snapshotIndex).toBeGreaterThanOrEqual(appliedIndex);
});
