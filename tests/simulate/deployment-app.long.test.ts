import { OverloadedError } from '@raft/core';
import { expect, test } from 'vitest';
import { simulateDeployment } from './deployment/simulation.js';
import type { Scenario } from './deployment/world.js';

/** The replacements never meet the survivor, so they form an empty cluster instead of healing. */
const survivorJoinsEmptyCluster: Scenario = async (world) => {
  await world.growTo(3);
  const survivor = world.running[0]!;
  await survivor.client!.propose();
  world.excuse(Infinity);
  const reconnect = world.network.isolate([survivor]);
  for (const other of world.running.slice(1)) other.crash();
  world.discovery.omitted.add(survivor.address);
  world.clusters.givenUp = [survivor];
  world.clusters.allowed++;
  // An unrelated cluster does not wait for the survivor's lock to expire.
  await world.sleep(world.profile.ttlMs);
  await world.ready(world.startMany(3));
  reconnect();
  world.discovery.clear();
  await world.serving(60_000).catch(async (error: unknown) => {
    if (!(error instanceof OverloadedError)) throw error;
    // The survivor's long outage counts as an overload, whose refusals end within a timeout of the recovery.
    await world.sleep(5000);
    await world.serving(60_000);
  });
  await world.settle();
  expect(survivor.state).toBe('ready');
};

test.each(['memory', 'scratch'] as const)(
  "a survivor adopts the new cluster's application state (%s)",
  async (storage) => {
    const { failure } = await simulateDeployment(
      { seed: 1, nodes: 3 },
      { family: 'scripts', storage, app: 'plain', voters: 3 },
      survivorJoinsEmptyCluster,
    );
    expect(failure).toBeUndefined();
  },
);
