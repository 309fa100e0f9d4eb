import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { NEWEST } from '../../versions/reminders.js';
import type { Release } from '../../versions/reminders.js';
import type { Instance } from '../instance.js';
import type { World } from '../world.js';
import { isSeed } from './groups.js';

// With a versioned application, each scenario happens in the middle of a deploy.

export const deploySituations: readonly string[] = [
  'writes',
  'migrationsTo1',
  'migrationsTo2',
  'migrationsTo3',
  'switchesAppliedInFaults',
  'faultsWithMixedReleases',
  'rollbacks',
  'rollbacksRefused',
  'alarmsFired',
  'healingsLogged',
  'autoChecks',
];

/**
 * The scenarios that remove no running instance from the cluster. In the others, the cluster could switch without an old
 * instance and then refuse it, although the scenario waits for its return. So they get a held release.
 */
const keepsMembers = new Set([
  'crashes',
  'restarts',
  'rollouts',
  'rollingDeploys',
  'rollingRestarts',
  'blueGreenDeploys',
  'crashesInARow',
  'fullRestarts',
  'majoritiesReplaced',
  'locksResume',
  'crashLoops',
]);

type Recover = (world: World) => Promise<void>;

const activeOf = (instance: Instance | undefined): number => instance?.status?.stateMachineVersion?.active ?? 0;

async function replace(world: World, old: Instance): Promise<void> {
  if (!world.ephemeral) {
    await world.stop([old], { leave: false });
    world.hasLostRoster = true;
    return world.ready([world.restart(old, old.address)]);
  }
  const successor = world.start();
  await world.ready([successor]);
  await world.stop([old]);
  if (!isSeed(world, old)) return;
  await world.ready([world.start({ address: old.address })]);
  await world.stop([successor]);
}

async function rollOut(
  world: World,
  release: Release,
  instances: readonly Instance[],
  recover: Recover,
): Promise<void> {
  world.note(`-- deploy ${JSON.stringify(release)}`);
  world.versions!.release = release;
  world.excuse(Infinity);
  for (const old of instances) if (old.app.release !== release) await replace(world, old);
  await recover(world);
}

function awaitVersion(world: World, version: number): Promise<void> {
  // The leader first has to remove the dead members, whose version it does not know.
  const timeoutMs = world.profile.removeAfterMs + world.bounds.joinMs;
  return world.until(`version ${version}`, timeoutMs, () => world.running.every((one) => activeOf(one) === version));
}

/** Deploys the next release on some or all instances. Returns the function that ends the deploy after the scenario. */
export async function beginDeploy(
  world: World,
  rng: Rng,
  scenario: string,
  recover: Recover,
): Promise<() => Promise<void>> {
  const versions = world.versions!;
  const before = versions.release;
  const isComplete = rng.chance(0.4);
  const isHeld = isComplete || !keepsMembers.has(scenario) || rng.chance(0.2);
  const next = { version: Math.min(NEWEST, before.version + 1), isHeld };
  const all = rng.shuffled(world.running);
  if (!isHeld) versions.launched = next.version;
  await rollOut(world, next, isComplete ? all : all.slice(0, rng.whole(0, all.length - 1)), recover);
  if (isComplete) world.agenda.after(rng.spread(1, 10_000), () => (versions.launched = next.version));
  else world.count('faultsWithMixedReleases');
  return async () => {
    const staysHeld = isHeld && !isComplete && next.version > before.version;
    if (staysHeld) {
      const switched = world.running.find((one) => activeOf(one) === next.version);
      must(switched === undefined, () => `${switched?.id} has switched to the held version ${next.version}`);
    }
    if (staysHeld && rng.chance(0.5)) {
      world.count('rollbacks');
      return rollOut(world, before, rng.shuffled(world.running), recover);
    }
    await rollOut(world, next, rng.shuffled(world.running), recover);
    versions.launched = next.version;
    versions.release = { ...next, isHeld: false };
    if (isHeld) await rollOut(world, versions.release, [rng.pick(world.running)], recover);
    await awaitVersion(world, next.version);
  };
}

/** The cluster must reach the newest version, refuse an older release, and fire all alarms. */
export async function finishDeploys(world: World, rng: Rng, recover: Recover): Promise<void> {
  const versions = world.versions!;
  if (versions.release.version < NEWEST) {
    versions.launched = NEWEST;
    await rollOut(world, { version: NEWEST, isHeld: false }, rng.shuffled(world.running), recover);
  }
  await awaitVersion(world, NEWEST);
  if (world.profile.platform !== 'peers' && rng.chance(0.5)) await tryRollback(world, rng);
  versions.isQuiet = true;
  const machines = world.running.map(({ app }) => app.machine);
  await world.until('all alarms to fire on equal replicas', 60_000, () => versions.isSettled(machines));
  versions.checkJournal(machines[0]!);
}

async function tryRollback(world: World, rng: Rng): Promise<void> {
  const versions = world.versions!;
  const { release } = versions;
  versions.release = { version: rng.whole(0, NEWEST - 1), isHeld: false };
  const old = world.start({ isForeign: true });
  versions.release = release;
  await world.sleep(8000);
  const hasJoined = old.state === 'ready' || world.membership?.addresses[old.id] !== undefined;
  must(!hasJoined, () => `${old.id} has joined with version ${old.app.release?.version}`);
  old.crash();
  world.count('rollbacksRefused');
}
