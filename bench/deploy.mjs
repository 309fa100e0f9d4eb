import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from './harness/cluster.mjs';
import { againstFlag, checkoutsOf, comparisonOf, rotated } from './harness/compare.mjs';
import { count, positive, someOf } from './harness/flags.mjs';
import { freeAddresses, kill, listenSilently, startWorker, waitFor } from './harness/processes.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @import { Commands } from './workers/deploy-instance.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof startInstances>>[number]} Instance */
/** @typedef {{ name: string, checkout: string, note: (figure: keyof typeof figures, value: number) => void }} Build */

/** @satisfies {Record<string, { title: string, max?: number }>} */
const figures = {
  form: { title: 'first write of three discovered instances, ms', max: 1500 },
  join: { title: 'a new member is ready after a long log, ms' },
  replace: { title: 'a learner replaces a crashed voter, ms', max: 2500 },
  reconnect: { title: "an idle client's call after all addresses changed, ms", max: 1000 },
  'lock, same name': { title: 'lock without awaiting release, same name, in writes', max: 1.8 },
  'lock, different names': { title: 'lock without awaiting release, different names, in writes', max: 1.8 },
  withLock: { title: 'withLock, in writes' },
  idle: { title: 'idle CPU of the leader, %' },
  quiet: { title: 'idle CPU of the leader with a 2.5 s election timeout, %' },
};
const lockOperations = /** @type {const} */ (['lock, same name', 'lock, different names', 'withLock']);
const memberRows = ['form', 'join', 'replace', 'reconnect'];

export const description = `Measures how long users wait during a deploy, what a lock costs, and what an idle member costs. The rows:

  form       three ephemeral instances with discover, from joinCluster to the first write
  join       a fourth instance, from joinCluster until it is ready and has read a key, after many writes to 100 keys
  replace    from the crash of a follower until that fourth instance has its vote
  reconnect  the first call of an idle connectCluster client after a rollout; the old addresses never respond
  lock       one caller's writes per second divided by its locks per second, on three warm servers
  idle       the CPU time of an embedded leader, with the default election timeout and with 2.5 to 5 s

Figures are medians. Fails if this build exceeds a maximum.`;

export const flags = {
  against: againstFlag,
  rows: someOf([...memberRows, 'lock', 'idle'], 'the rows to measure'),
  rounds: count(2, 'rounds with new clusters, for all rows but lock and idle'),
  samples: count(4, 'measurements of lock and idle on the same cluster'),
  writes: count(90_000, 'writes before the fourth instance joins'),
  seconds: positive(0.4, 'duration of each lock measurement'),
  idle: positive(2, 'duration of each idle measurement in seconds'),
  ...warmUpFlags,
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const { rows, rounds } = values;
  /** @type {Record<string, Record<string, number[]>>} */
  const samples = {};
  /** @type {Build[]} */
  const builds = [...checkoutsOf(values.against, directory)].map(([name, checkout]) => ({
    name,
    checkout,
    note(figure, value) {
      ((samples[figure] ??= {})[name] ??= []).push(value);
      console.error(`${name}, ${figures[figure].title}: ${value.toFixed(2)}`);
    },
  }));

  for (let round = 0; round < rounds; round++) {
    for (const build of rotated(builds, round)) {
      if (rows.some((row) => memberRows.includes(row))) await measureMembers(build, values);
    }
  }
  if (rows.includes('lock')) for (const build of builds) await measureLocks(build, values, directory);
  if (rows.includes('idle')) {
    await measureIdle(builds, 'idle', undefined, values, directory);
    await measureIdle(builds, 'quiet', { min: 2500, max: 5000 }, values, directory);
  }

  /** @type {[string, { title: string, max?: number }][]} */
  const measured = Object.entries(figures).filter(([figure]) => figure in samples);
  /** @type {string[]} */
  const failures = [];
  const results = measured.map(([figure, { title, max }]) => {
    const columns = comparisonOf(samples[figure]);
    if (max !== undefined && Number(columns.this) > max) failures.push(`${title}: over the target of ${max}`);
    return { figure: title, target: max === undefined ? undefined : `≤ ${max}`, ...columns };
  });
  return { results, tables: [results], failures };
}

/**
 * Starts processes that have imported the library, each with a free address.
 * @param {string} checkout
 * @param {number} size
 */
async function startInstances(checkout, size) {
  /** @type {() => ReturnType<typeof startWorker<Commands>>} */
  const startOne = () => startWorker('deploy-instance', { checkout });
  const workers = await Promise.all(Array.from({ length: size }, startOne));
  const addresses = await freeAddresses(size);
  return workers.map((worker, at) => ({ ...worker, address: addresses[at] }));
}

/** @param {Instance[]} members */
const leaderOf = (members) =>
  waitFor('a leader', async () => {
    const statuses = await Promise.all(members.map(({ call }) => call('status')));
    return members[statuses.findIndex(({ role }) => role === 'leader')];
  });

/**
 * Takes one ephemeral cluster through the selected moments of a deploy.
 * @type {(build: Build, values: Values) => Promise<void>}
 */
async function measureMembers({ checkout, note }, { rows, writes }) {
  const [client, learner, ...founders] = await startInstances(checkout, 5);
  const successors = rows.includes('reconnect') ? await startInstances(checkout, 3) : [];
  const all = [client, learner, ...founders, ...successors];
  /** @type {Instance[]} */
  let members = [];
  /** @param {Instance[]} listed */
  const publish = (listed) => {
    members = listed;
    const addresses = listed.map(({ address }) => address);
    return Promise.all(all.filter(({ child }) => !child.killed).map(({ call }) => call('discover', addresses)));
  };

  await publish(founders);
  const firstWrites = founders.map(({ call, address }) => call('firstWrite', { listen: address, ephemeral: true }));
  const formMs = Math.min(...(await Promise.all(firstWrites)));
  if (rows.includes('form')) note('form', formMs);
  const leader = await leaderOf(founders);

  if (rows.includes('join'))
    await leader.call('write', { callers: 256, calls: writes, keys: 100, seconds: 0, warmUp: 0 });
  if (rows.includes('join') || rows.includes('replace')) {
    await publish([...members, learner]);
    const joinMs = await learner.call('join', learner.address);
    if (rows.includes('join')) note('join', joinMs);
  }

  if (rows.includes('replace')) {
    const { id } = await learner.call('status');
    const current = await leaderOf(founders);
    const crashed = founders[(founders.indexOf(current) + 1) % founders.length];
    const [replaceMs] = await Promise.all([current.call('untilVoter', id), kill([crashed.child])]);
    note('replace', replaceMs);
    await publish(members.filter((member) => member !== crashed));
  }

  if (rows.includes('reconnect')) {
    await client.call('connect');
    const old = members;
    await publish([...old, ...successors]);
    await Promise.all(successors.map(({ call, address }) => call('join', address)));
    const listeners = [];
    for (const member of old) {
      await member.call('close');
      await kill([member.child]);
      listeners.push(listenSilently(member.address));
      await publish(members.filter((other) => other !== member));
    }
    await leaderOf(successors);
    note('reconnect', await client.call('clientWrite'));
    for (const stop of listeners) stop();
  }
  await kill(all.map(({ child }) => child));
}

/** @type {(checkout: string, directory: string) => ReturnType<typeof startCluster>} */
const startServers = (checkout, directory) =>
  startCluster({ directory: join(directory, 'data'), transport: 'tcp', storage: 'simplefile', checkout });

/** @type {(build: Build, values: Values, directory: string) => Promise<void>} */
async function measureLocks({ checkout, note }, values, directory) {
  const cluster = await startServers(checkout, directory);
  const operations = ['writes', ...lockOperations];
  const callsPerPass = 1 + 2 * lockOperations.length;
  await warmUp(values, async (load) => {
    const share = { calls: Math.ceil(load.calls / callsPerPass), seconds: load.seconds / operations.length };
    for (const operation of operations) await cluster.libraryLoad({ ...load, ...share, operation });
  });
  /** @param {string} operation */
  const rateOf = async (operation) =>
    (await cluster.libraryLoad({ operation, callers: 1, seconds: values.seconds, warmUp: 0 })).perSecond;
  for (let sample = 0; sample < values.samples; sample++) {
    const writes = await rateOf('writes');
    for (const operation of lockOperations) note(operation, writes / (await rateOf(operation)));
  }
  await cluster.stop();
}

/**
 * The builds idle side by side, so that they see the same machine.
 * @param {Build[]} builds
 * @param {'idle' | 'quiet'} figure
 * @param {{ min: number, max: number } | undefined} electionTimeoutMs
 * @param {Values} values
 * @param {string} parent
 */
async function measureIdle(builds, figure, electionTimeoutMs, { samples, idle }, parent) {
  const clusters = [];
  for (const { checkout, note } of builds) clusters.push({ note, members: await startInstances(checkout, 3) });
  const joins = clusters.flatMap(({ members }) => {
    const peers = Object.fromEntries(members.map(({ address }, at) => [at + 1, address]));
    return members.map(({ call }, at) =>
      call('firstWrite', { id: at + 1, peers, electionTimeoutMs, directory: mkdtempSync(join(parent, 'node-')) }),
    );
  });
  await Promise.all(joins);
  // Let the work of starting, such as the preallocation of the log, finish first.
  await sleep(1000 * idle);
  const measurements = clusters.map(async ({ members, note }) => {
    const leader = await leaderOf(members);
    for (let sample = 0; sample < samples; sample++) note(figure, await leader.call('cpuPercent', idle));
  });
  await Promise.all(measurements);
  await kill(clusters.flatMap(({ members }) => members.map(({ child }) => child)));
}
