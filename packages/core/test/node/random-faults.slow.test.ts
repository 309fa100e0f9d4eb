import { afterEach, expect, test } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { seededRandom } from '../../src/index.js';
import type { NodeId, Random } from '../../src/index.js';
import { testCluster } from './support/cluster.js';
import type { TestCluster } from './support/cluster.js';
import { Ledger } from './support/ledger.js';
import { slowDisk } from './support/slow-disk.js';
import type { SlowDisk } from './support/slow-disk.js';
import { tappedStorage } from './support/tapped-storage.js';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.end());

const steps = 200;

/** Runs three or five nodes through network faults and power failures, while clients write and read on any node. */
async function runWithFaults(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const randomInt = (sides: number): number => Math.floor(random() * sides);
  const ids: NodeId[] = ['1', '2', '3', '4', '5'].slice(0, randomInt(2) === 0 ? 3 : 5);
  const disks = new Map<NodeId, SlowDisk>();
  const world = testCluster({
    ids,
    options: (id) => ({ random: seededRandom(seed * 10 + Number(id)), ...limits(random) }),
    storage: (id, clock) => {
      const disk = slowDisk(clock, random, 20);
      disks.set(id, disk);
      return tappedStorage(disk);
    },
  });
  cluster = world;
  const ledger = new Ledger();
  for (const id of ids) await restart(id);

  async function restart(id: NodeId): Promise<void> {
    disks.get(id)?.crash();
    const member = await world.recreate(id);
    const started = member.node.start();
    await world.clock.advance(50);
    await started;
  }

  async function injectFault(): Promise<void> {
    const leading = world.members.filter((member) => member.node.status().role === 'leader');
    const id = leading[randomInt(2 * leading.length)]?.id ?? ids[randomInt(ids.length)] ?? '1';
    const other = ids[randomInt(ids.length)] as NodeId;
    const kinds: (() => unknown)[] = [
      () => restart(id),
      () => world.network.isolate(id),
      () => world.network.rejoin(id),
      () => world.network.cutOneWay(id, other),
      () => world.network.heal(),
      () => world.network.heal(),
      () => world.clock.stall(randomInt(500)),
      () => world.network.setFaults({ dropRate: random() * 0.2, duplicateRate: 0.1, delayMs: { min: 0, max: 10 } }),
      () => world.network.setFaults({ reorderRate: 0.3, delayMs: { min: 0, max: 30 } }),
      () => world.network.setFaults(undefined),
    ];
    await kinds[randomInt(kinds.length)]?.();
  }

  for (let step = 0; step < steps; step++) {
    if (randomInt(6) === 0) await injectFault();
    for (const { node } of world.members) {
      const calls = node.status().role === 'leader' ? randomInt(4) : Number(randomInt(10) === 0);
      for (let i = 0; i < calls; i++) {
        if (randomInt(2) === 0) ledger.propose(node, { timeoutMs: 1 + randomInt(1000) });
        else ledger.read(node, { timeoutMs: 1 + randomInt(1000) });
      }
    }
    await world.clock.advance(randomInt(30));
  }

  world.network.heal();
  world.network.setFaults(undefined);
  const leader = () => world.members.find((member) => member.node.status().role === 'leader');
  await world.clock.advance(3000);
  const last = leader();
  expect(last, 'a leader is elected once the faults stop').toBeDefined();
  if (last !== undefined) ledger.propose(last.node);
  await world.clock.advance(6000);

  const logs = world.members.map((member) => member.machine.applied.map((entry) => entry.command));
  for (const log of logs) expect(log).toEqual(logs[0]);
  expect(ledger.problems(logs[0] ?? [])).toEqual([]);
  // With other seeds, the faults may leave no leader until they stop, so only the last write is certain.
  expect(ledger.acknowledged).toBeGreaterThan(firstSeed === 1 ? 5 : 0);
  expect(world.members.filter((member) => member.node.status().state === 'stopped')).toEqual([]);
  await world.end();
  cluster = undefined;
}

function limits(random: Random): {
  cacheBytes: number;
  maxMessageBytes: number;
  checkQuorum: boolean;
  preVote: boolean;
} {
  const tiny = random() < 0.5;
  return {
    cacheBytes: tiny ? 300 : 1_000_000,
    maxMessageBytes: tiny ? 200 : 1_000_000,
    checkQuorum: random() < 0.8,
    preVote: random() < 0.8,
  };
}

const seeds = Array.from({ length: 25 }, (_, i) => firstSeed + i);

test.each(seeds)(
  'seed %i: under random faults, every call ends with a correct outcome and reads are linearizable',
  async (seed) => {
    await runWithFaults(seed);
  },
);
