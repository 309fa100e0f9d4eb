import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { againstFlag, checkoutsOf, comparisonOf, rotated } from './harness/compare.mjs';
import { count, delays, positive, someOf } from './harness/flags.mjs';
import { startNetwork } from './harness/network.mjs';
import { cpuMs, freeAddresses, kill, residentMiB, startWorker, waitFor } from './harness/processes.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @import { Commands, Operation } from './workers/embedded-instance.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof startInstance>>} Instance */
/** @typedef {(figure: string, value: number) => void} Note Records one sample of a figure. */

/** The first two instances of {@link leaderFirst}. */
const roles = ['leader', 'follower'];

export const description = `Measures three processes that call joinCluster, from inside those processes. The rows:

  start    the import, and the time from joinCluster to the first write, with empty directories
  idle     CPU time and resident memory per instance, before any load; requires /proc
  latency  one caller's latency at each round-trip time; 0 is plain loopback, and the others use proxies that add a delay

Figures are medians over the rounds. With --against, the builds alternate, and a ratio is the median of the rounds'
ratios. For a first look, use --rounds 1 --warm-up 1 --idle 1.`;

export const flags = {
  against: againstFlag,
  rows: someOf(['start', 'idle', 'latency'], 'the rows to measure'),
  operations: someOf(['get', 'set', 'withLock', 'once-new', 'once-done'], 'the operations whose latency is measured'),
  roles: someOf(roles, 'the instances whose latency is measured'),
  'round-trips': delays([0, 1, 20], 'round-trip times between instances in milliseconds'),
  rounds: count(5, 'measurements of each startup time and latency'),
  seconds: positive(0.4, 'duration of each latency measurement, which lasts at least 20 round trips'),
  ...warmUpFlags,
  idle: positive(5, 'duration of the idle measurement in seconds'),
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const { against, rounds, rows } = values;
  const builds = [...checkoutsOf(against, directory)].map(([name, checkout]) => ({ name, ...newBuild(checkout) }));

  for (let round = 0; rows.includes('start') && round < rounds; round++) {
    for (const { entry, note } of rotated(builds, round)) await measureStart(entry, directory, note);
  }
  if (rows.includes('idle'))
    await Promise.all(builds.map(({ entry, note }) => measureIdle(entry, directory, values.idle, note)));
  if (rows.includes('latency'))
    for (const roundTripMs of values['round-trips']) await measureLatency(builds, roundTripMs, values, directory);

  const results = Object.keys(builds[0].samples).map((figure) => ({
    figure,
    ...comparisonOf(Object.fromEntries(builds.map(({ name, samples }) => [name, samples[figure]]))),
  }));
  return { results };
}

/** @param {string} checkout */
function newBuild(checkout) {
  /** @type {Record<string, number[]>} */
  const samples = {};
  /** @type {Note} */
  const note = (figure, value) => void (samples[figure] ??= []).push(value);
  const manifest = join(checkout, 'packages/embedded/package.json');
  return { entry: pathToFileURL(createRequire(manifest).resolve('@raft/embedded')).href, samples, note };
}

/** @type {(entry: string) => ReturnType<typeof startWorker<Commands>>} */
export const startInstance = (entry) => startWorker('embedded-instance', { entry });

/**
 * Starts a new cluster, whose instances join at the same moment, and resolves when each has written a key.
 * @param {string} entry
 * @param {string} parent
 * @param {number} size
 */
async function startInstances(entry, parent, size, hasProxies = false) {
  const directory = mkdtempSync(join(parent, 'data-'));
  const instances = await Promise.all(Array.from({ length: size }, () => startInstance(entry)));
  const listeners =
    size === 1 ? undefined : Object.fromEntries((await freeAddresses(size)).map((to, at) => [at + 1, to]));
  const network = hasProxies && listeners ? await startNetwork(listeners, 0) : undefined;
  const peers = network?.peers ?? listeners;
  const writes = instances.map((instance, at) =>
    instance.call('join', {
      id: String(at + 1),
      peers,
      listen: listeners?.[at + 1],
      directory: join(directory, String(at)),
    }),
  );
  return {
    instances,
    network,
    firstWriteMs: Math.min(...(await Promise.all(writes))),
    stop: async () => {
      await kill(instances.map(({ child }) => child));
      network?.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** @param {Instance[]} instances */
const statusesOf = (instances) => Promise.all(instances.map((instance) => instance.call('status')));

/** @param {Instance[]} instances */
export const leaderFirst = (instances) =>
  waitFor('a leader', async () => {
    const at = (await statusesOf(instances)).findIndex(({ role }) => role === 'leader');
    return at >= 0 && [instances[at], ...instances.toSpliced(at, 1)];
  });

/** @type {(entry: string, directory: string, note: Note) => Promise<void>} */
async function measureStart(entry, directory, note) {
  const single = await startInstances(entry, directory, 1);
  note('import, ms', await single.instances[0].call('importMs'));
  await single.stop();
  const three = await startInstances(entry, directory, 3);
  await three.stop();
  note('first write, single node, ms', single.firstWriteMs);
  note('first write, three nodes, ms', three.firstWriteMs);
}

/** @type {(entry: string, directory: string, seconds: number, note: Note) => Promise<void>} */
async function measureIdle(entry, directory, seconds, note) {
  const { instances, stop } = await startInstances(entry, directory, 3);
  // Let the work of starting, such as the preallocation of the log, finish first.
  await sleep(400 * seconds);
  const children = (await leaderFirst(instances)).map(({ child }) => child);
  const before = children.map(cpuMs);
  await sleep(1000 * seconds);
  for (const [at, role] of roles.entries()) {
    note(`idle CPU, ${role}, %`, (cpuMs(children[at]) - before[at]) / (10 * seconds));
    note(`idle RSS, ${role}, MiB`, process.platform === 'linux' ? residentMiB(children[at]) : Number.NaN);
  }
  await stop();
}

/** @type {(builds: ReturnType<typeof newBuild>[], roundTripMs: number, values: Values, directory: string) => Promise<void>} */
async function measureLatency(builds, roundTripMs, values, directory) {
  console.error(`round trip of ${roundTripMs} ms`);
  const names = /** @type {Operation[]} */ (values.operations);
  const seconds = Math.max(values.seconds, (20 * roundTripMs) / 1000);
  const clusters = [];
  for (const { entry, note } of builds) {
    const { instances, network, stop } = await startInstances(entry, directory, 3, roundTripMs > 0);
    // Add the delay after the warm-up, which would otherwise take minutes.
    await warmUp(values, (load) => Promise.all(instances.map(({ call }) => call('warmUp', { ...load, names }))));
    network?.setRoundTrip(roundTripMs);
    clusters.push({ instances, note, stop });
  }
  for (let round = 0; round < values.rounds; round++) {
    for (const { instances, note } of rotated(clusters, round)) {
      const ordered = await leaderFirst(instances);
      for (const role of values.roles) {
        for (const operation of names) {
          const { p50Ms } = await ordered[roles.indexOf(role)].call('latency', { operation, seconds });
          note(`${operation}, ${role}, ${roundTripMs} ms round trip, p50, ms`, p50Ms);
        }
      }
    }
  }
  for (const { stop } of clusters) await stop();
}
