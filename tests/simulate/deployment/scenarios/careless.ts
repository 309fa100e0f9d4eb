import { RaftError } from '@raft/core';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { machineSituations } from '../../careless/machine.js';
import { WAIT_MS } from '../careless-app.js';
import type { Client } from '../client.js';
import type { Instance } from '../instance.js';
import type { World } from '../world.js';

// What a run with a generated state machine adds to its scenarios.

export const carelessSituations: readonly string[] = [
  ...machineSituations,
  'asyncUpgrades',
  'restoreErrorsCaught',
  'restoresRefused',
  'remoteBursts',
  'subscriptionResults',
  'checksCompared',
  'progressVerified',
];

const TIMEOUT_MS = 5000;

const mayFail = (world: World, call: Promise<unknown>): Promise<unknown> =>
  call.catch((error: unknown) => error instanceof RaftError || world.violated(error));

/** Starts calls so close together that each meets the state machine in the middle of another. */
function burst(world: World, rng: Rng, client: Client): Promise<unknown>[] {
  const soon = (call: () => Promise<unknown>): Promise<unknown> =>
    client.process.sleep(rng.between(0, 2 * world.profile.roundTripMs + 4 * WAIT_MS)).then(call);
  const read = (level: 'local' | 'linearizable') => () => client.app!.read(undefined, { timeoutMs: TIMEOUT_MS, level });
  const write = (): Promise<void> => client.propose();
  if (client.home === undefined) world.count('remoteBursts');
  return [write, write, write, read('linearizable'), read('local'), read('local'), read('local')].map(soon);
}

async function check(world: World, { node }: Instance): Promise<void> {
  const result = await node!.check({ timeoutMs: TIMEOUT_MS });
  const differs = result.members.some(({ status }) => status === 'differs');
  world.check(!differs, () => `a check reports a difference: ${JSON.stringify(result)}`);
  if (result.members.length > 1 && result.members.every(({ reason }) => reason === undefined))
    world.count('checksCompared');
}

/** Adds bursts of calls, snapshots and checks to the faults, in which any of them may fail. */
export async function keepBursting(world: World, rng: Rng): Promise<never> {
  for (;;) {
    await world.sleep(rng.between(0, 3000));
    const clients = world.clients.filter(({ process }) => process.isRunning);
    const members = world.running.filter(({ state, process }) => state === 'ready' && process.isRunning);
    if (clients.length === 0 || members.length === 0) continue;
    for (const call of burst(world, rng, rng.pick(clients))) void mayFail(world, call);
    const member = rng.pick(members);
    await world.sleep(rng.between(0, world.profile.roundTripMs + 2 * WAIT_MS));
    if (!member.process.isRunning) continue;
    if (rng.chance(0.5)) void mayFail(world, member.node!.snapshot({ timeoutMs: TIMEOUT_MS }));
    else if (!world.isPlanned) void mayFail(world, check(world, member));
  }
}

/** Restarts a follower from a corrupt snapshot, or with a `restore` that stops early. It must not serve that state. */
export async function failRestore(world: World, rng: Rng): Promise<void> {
  const followers = world.voters.filter((one) => one !== world.leader);
  if (world.ephemeral || followers.length < 2) return;
  let victim = rng.pick(followers);
  // The previous fault may have just restarted it.
  await world.ready([victim]);
  world.note(`** the next restore of ${victim.id} fails`);
  world.excuse(Infinity);
  await victim.client!.propose();
  await victim.node!.snapshot({ timeoutMs: TIMEOUT_MS });
  victim.crash();
  if (world.careless!.shape.stopsRestoreEarly) {
    world.careless!.isNextFaulty = true;
    const faulty = (victim = world.restart(victim, victim.address));
    await world.until('the start to end', world.bounds.joinMs, () => faulty.state !== 'starting');
    // The first chunk may hold the whole snapshot.
    if (faulty.state === 'ready') await faulty.client!.app!.read(undefined, { timeoutMs: TIMEOUT_MS });
    else world.count('restoresRefused');
    faulty.crash();
  }
  victim.options.disk.durable.snapshot!.corruption = { at: rng.random(), isSeen: rng.chance(0.5) };
  world.restart(victim, victim.address);
}

/** Without faults, all clients send a burst together, during a snapshot. Every call must succeed. */
export async function demandAppProgress(world: World, rng: Rng): Promise<void> {
  const leader = world.leader!;
  await Promise.all([
    ...world.clients.flatMap((client) => burst(world, rng, client)),
    leader.node!.snapshot({ timeoutMs: TIMEOUT_MS }),
    // It is refused if an earlier check is still running.
    mayFail(world, check(world, leader)),
  ]);
  world.count('progressVerified');
}
