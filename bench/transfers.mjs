import { join } from 'node:path';
import { againstFlag, checkoutsOf, comparisonOf, rotated } from './harness/compare.mjs';
import { count, transportFlag } from './harness/flags.mjs';
import { startNetwork } from './harness/network.mjs';
import { freeAddresses, kill, runNode, startWorker } from './harness/processes.mjs';

export const description = `Measures bulk transfers through a proxy that adds latency and does not limit the bandwidth. At a round
trip of 150 ms, a new member receives a snapshot of 60 MiB, and a client downloads a backup of it. At 40 ms,
raft-client exports 100,000 keys. Each build uses its own servers and clients, with in-memory storage.`;

export const flags = {
  against: againstFlag,
  transport: transportFlag,
  rounds: count(1, 'number of rounds'),
};

const keys = 100_000;
const figures = ['snapshot at 150 ms (s)', 'backup at 150 ms (s)', 'export at 40 ms (s)'];

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ against, transport, rounds }, directory) {
  const builds = [...checkoutsOf(against, directory)];
  /** @type {Record<string, number[]>[]} */
  const samples = figures.map(() => ({}));
  for (let round = 0; round < rounds; round++) {
    for (const [name, checkout] of rotated(builds, round)) {
      const seconds = await measure(checkout, transport);
      for (const [at, byBuild] of samples.entries()) (byBuild[name] ??= []).push(seconds[at]);
    }
  }
  return { results: figures.map((figure, at) => ({ figure, ...comparisonOf(samples[at]) })) };
}

/** @param {() => Promise<unknown>} work */
async function secondsOf(work) {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}

/**
 * Returns the figures in order.
 * @param {string} checkout
 * @param {string} transport
 */
async function measure(checkout, transport) {
  const ids = ['leader', 'joiner', 'store'];
  const listeners = Object.fromEntries((await freeAddresses(ids.length)).map((address, at) => [ids[at], address]));
  const network = await startNetwork(listeners, 150);
  const { peers } = network;
  /** @type {import('../scripts/child.mjs').Child<import('./workers/transfer-member.mjs').Commands>[]} */
  const [leader, joiner, store] = await Promise.all(
    ids.map((id) =>
      startWorker('transfer-member', { checkout, transport, id, listen: listeners[id], advertise: peers[id] }),
    ),
  );
  await leader.call('fill', { keys: 240, valueBytes: 256 * 1024 });
  await store.call('fill', { keys, valueBytes: 100 });

  const index = await leader.call('addLearner', { joiner: peers.joiner });
  const snapshot = await secondsOf(() => joiner.call('reach', index));
  const backup = await secondsOf(() => joiner.call('download', peers.leader));
  network.setRoundTrip(40);
  const exported = await secondsOf(async () => {
    const program = join(checkout, 'apps/client/dist/main.js');
    const output = await runNode([program, 'export', '--peers', peers.store, '--transport', transport]);
    if (!output.includes(`"entries":${keys}`)) throw new Error('the export is incomplete');
  });
  await kill([leader.child, joiner.child, store.child]);
  network.close();
  return [snapshot, backup, exported];
}
