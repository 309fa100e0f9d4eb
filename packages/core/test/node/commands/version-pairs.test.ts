import { afterEach, expect, test } from 'vitest';
import type { NodeId } from '../../../src/index.js';
import { versionPair } from '../../../src/consensus/extensions/safety/version-pairs.js';
import { testCluster } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** A command is the number of its version. */
async function restart(id: NodeId, latest: number): Promise<void> {
  const { node } = await cluster.recreate(id, { commandVersions: { latest, of: (command) => Number(command) || 0 } });
  await node.start();
  await cluster.clock.advance(1000);
}

async function propose(id: NodeId, ...versions: number[]): Promise<string[]> {
  const outcomes = versions.map((version) => watch(cluster.member(id).node.propose(String(version))));
  await cluster.clock.advance(100);
  return outcomes.map(({ end }) => end);
}

const inUse = (): unknown => cluster.member('2').node.status().commandVersion;

test('the two versions of a pair rise independently', async () => {
  cluster = testCluster();
  await cluster.elect();
  await restart('3', versionPair(1, 5));
  await restart('2', versionPair(2, 3));
  await restart('1', 2);
  expect(inUse()).toBe(1);
  const early = watch(cluster.member('2').node.propose(String(versionPair(0, 0))));
  await cluster.clock.advance(100);
  expect(String(early.error)).toContain('node 1 runs without the stateMachine option');

  await restart('1', versionPair(2, 4));
  expect(inUse()).toBe(versionPair(1, 3));
  expect(await propose('1', 2, versionPair(0, 3))).toEqual(['RAFT_COMMAND_VERSION', 'done']);
  expect(await propose('1', 1, versionPair(0, 4))).toEqual(['done', 'RAFT_COMMAND_VERSION']);

  await restart('3', versionPair(2, 5));
  expect(inUse()).toBe(versionPair(2, 3));
  expect(await propose('1', 2)).toEqual(['done']);
  await expect(restart('3', versionPair(1, 9))).rejects.toThrow('supports commands up to version 1 with stateMachine');
  await expect(restart('3', 2)).rejects.toThrow('runs only the key-value store');
});
