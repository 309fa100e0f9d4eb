import { on } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { againstFlag, checkoutsOf, comparisonOf, pairedRatios, rotated } from './harness/compare.mjs';
import { count, positive } from './harness/flags.mjs';
import { cpuMs, freeAddresses, kill, residentMiB, start, waitFor, workerProgram } from './harness/processes.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @import { Operation, Tasks } from './workers/embedded-instance.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof startInstance>>} Instance */
/** @typedef {(figure: string, value: number) => void} Note Records one sample of a figure. */

/** @type {Operation[]} */
const operations = ['set', 'get', 'withLock', 'once, new', 'once, done'];
const hashes = 32;
const heldTtlMs = 4000;

/** The commit that the targets for ratios refer to. */
const baseline = '1eaaa8ee';
const importTime = 'import, ms';
const firstWrite = 'first write, single node, ms';
const handoffs = 'lock handoffs/s between followers';
const overlaps = 'overlapping lock holders';
const elections = 'saturated pool: elections';
const lostLocks = 'saturated pool: lost locks';

export const description = `Measures three processes that call joinCluster, from inside those processes. Latencies are for one
caller. The first write is timed from the call of joinCluster, with empty directories. Idle CPU time and resident memory
are per instance, before any load, and require /proc. A handoff is a change of the lock's holder. Finally, each instance
holds a lock with a TTL of ${heldTtlMs} ms, keeps ${hashes} pbkdf2 calls in flight, and runs all operations side by side.

Figures are medians over the rounds. Cold latencies are measured once, before the warm-up, in which each instance
divides its calls among the operations. With --against, the builds alternate, and a ratio is the median of the rounds'
ratios. For a first look, use --rounds 1 --seconds 0.2 --warm-up 1 --idle 1 --saturated 1.

Fails if a follower's set takes over twice as long as the leader's, two contenders hold the lock together, or the
saturated pool causes an election or a lost lock. Against ${baseline}, it also fails if the ratio is over 0.4 for the
import, over 0.15 for a single node's first write, or under 2 for handoffs.`;

export const flags = {
  against: againstFlag,
  rounds: count(5, 'measurements of each start-up time, latency and handoff rate'),
  seconds: positive(0.4, 'duration of each latency measurement; handoffs are measured for four times as long'),
  ...warmUpFlags,
  contenders: count(1, 'concurrent contenders for the lock on each follower'),
  idle: positive(5, 'duration of the idle measurement in seconds'),
  saturated: positive(10, 'seconds with a saturated thread pool'),
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const { against, rounds } = values;
  const builds = [...checkoutsOf(against, directory)].map(([name, checkout]) => ({ name, ...newBuild(checkout) }));

  console.error('start-up');
  for (let round = 0; round < rounds; round++) {
    for (const { entry, note } of builds) await measureStart(entry, directory, note);
  }

  console.error('idle');
  const clusters = [];
  for (const { entry, note } of builds) clusters.push({ note, ...(await startInstances(entry, directory, 3)) });
  await Promise.all(clusters.map(({ instances, note }) => measureIdle(instances, values.idle, note)));

  console.error('warm-up');
  for (const { instances, note } of clusters) await measureColdAndWarmUp(instances, values, note);
  for (let round = 0; round < rounds; round++) {
    console.error(`round ${round + 1} of ${rounds}`);
    for (const { instances, note } of rotated(clusters, round)) {
      await measureCalls(instances, values, note);
    }
  }

  // Use one new cluster at a time, because the hashing takes the CPU from all other processes.
  console.error('saturated thread pool');
  for (const { stop } of clusters) await stop();
  for (const { entry, note } of builds) {
    const { instances, stop } = await startInstances(entry, directory, 3);
    await measureSaturated(instances, values.saturated, note);
    await stop();
  }
  return report(builds);
}

/** @param {{ name: string, samples: Record<string, number[]> }[]} builds */
function report(builds) {
  const own = builds[0].samples;
  const results = Object.keys(own).map((figure) => ({
    figure,
    ...comparisonOf(Object.fromEntries(builds.map(({ name, samples }) => [name, samples[figure]]))),
  }));
  const other = builds.find(({ name }) => basename(name).startsWith(baseline) || baseline.startsWith(name))?.samples;
  /** @param {string} figure */
  const ratioOf = (figure) => (other ? median(pairedRatios(own[figure], other[figure])) : Number.NaN);
  const failures = failuresOf({
    "a follower's set took over twice as long as the leader's":
      median(pairedRatios(own['set on a follower, p50, ms'], own['set on the leader, p50, ms'])) > 2,
    'two contenders held the lock together': sum(own[overlaps]) > 0,
    'the saturated thread pool caused an election': sum(own[elections]) > 0,
    'the saturated thread pool caused a lost lock': sum(own[lostLocks]) > 0,
    [`the import took over 0.4 times as long as in ${baseline}`]: ratioOf(importTime) > 0.4,
    [`a single node's first write took over 0.15 times as long as in ${baseline}`]: ratioOf(firstWrite) > 0.15,
    [`lock handoffs were under twice as frequent as in ${baseline}`]: ratioOf(handoffs) < 2,
  });
  return { results, failures };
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

/** @param {string} entry */
export async function startInstance(entry) {
  const child = start(
    process.execPath,
    [workerProgram('embedded-instance'), entry],
    ['ignore', 'ignore', 'inherit', 'ipc'],
  );
  const inbox = on(child, 'message', { close: ['exit'] });
  async function response() {
    const { done, value } = await inbox.next();
    if (done) throw new Error('an instance exited; see its log above');
    return value[0].result;
  }
  return {
    child,
    /** @type {number} */
    importMs: await response(),
    /** @type {<Task extends keyof Tasks>(task: Task, ...argument: Parameters<Tasks[Task]>) => Promise<Awaited<ReturnType<Tasks[Task]>>>} */
    run(task, ...[argument]) {
      child.send({ task, argument });
      return response();
    },
  };
}

/**
 * Starts a new cluster, whose instances join at the same moment, and resolves when each has written a key.
 * @param {string} entry
 * @param {string} parent
 * @param {number} size
 */
async function startInstances(entry, parent, size) {
  const directory = mkdtempSync(join(parent, 'data-'));
  const instances = await Promise.all(Array.from({ length: size }, () => startInstance(entry)));
  const peers = size === 1 ? undefined : Object.fromEntries((await freeAddresses(size)).map((to, at) => [at + 1, to]));
  const writes = instances.map((instance, at) =>
    instance.run('join', { id: String(at + 1), peers, directory: join(directory, String(at)) }),
  );
  return {
    instances,
    firstWriteMs: Math.min(...(await Promise.all(writes))),
    stop: async () => {
      await kill(instances.map(({ child }) => child));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** @param {Instance[]} instances */
const statusesOf = (instances) => Promise.all(instances.map((instance) => instance.run('status')));

/** @param {Instance[]} instances */
export const leaderFirst = (instances) =>
  waitFor('a leader', async () => {
    const at = (await statusesOf(instances)).findIndex(({ role }) => role === 'leader');
    return at >= 0 && [instances[at], ...instances.toSpliced(at, 1)];
  });

/** The names of the first two instances of {@link leaderFirst}. */
const roles = ['the leader', 'a follower'];

/** @type {(entry: string, directory: string, note: Note) => Promise<void>} */
async function measureStart(entry, directory, note) {
  const single = await startInstances(entry, directory, 1);
  await single.stop();
  const three = await startInstances(entry, directory, 3);
  await three.stop();
  note(importTime, single.instances[0].importMs);
  note(firstWrite, single.firstWriteMs);
  note('first write, three nodes, ms', three.firstWriteMs);
}

/** @type {(instances: Instance[], seconds: number, note: Note) => Promise<void>} */
async function measureIdle(instances, seconds, note) {
  // Let the work of starting, such as the preallocation of the log, finish first.
  await sleep(400 * seconds);
  const children = (await leaderFirst(instances)).map(({ child }) => child);
  const before = children.map(cpuMs);
  await sleep(1000 * seconds);
  for (const [at, role] of roles.entries()) {
    note(`idle CPU of ${role}, %`, (cpuMs(children[at]) - before[at]) / (10 * seconds));
    note(`idle RSS of ${role}, MiB`, process.platform === 'linux' ? residentMiB(children[at]) : Number.NaN);
  }
}

/** @type {(instances: Instance[], values: Values, note: Note) => Promise<void>} */
async function measureColdAndWarmUp(instances, values, note) {
  const { contenders, seconds } = values;
  const ordered = await leaderFirst(instances);
  for (const operation of operations) {
    for (const [at, role] of roles.entries())
      note(`cold: ${operation} on ${role}, p50, ms`, (await ordered[at].run('latency', { operation, seconds })).p50Ms);
  }
  await warmUp(values, (load) =>
    Promise.all(instances.map((instance) => instance.run('warmUp', { ...load, names: operations }))),
  );
  await Promise.all(instances.map((instance) => instance.run('contend', { contenders, seconds: 4 * seconds })));
}

/** @type {(instances: Instance[], values: Values, note: Note) => Promise<void>} */
async function measureCalls(instances, { contenders, seconds }, note) {
  const ordered = await leaderFirst(instances);
  for (const operation of operations) {
    for (const [at, role] of roles.entries()) {
      const { p50Ms, p99Ms } = await ordered[at].run('latency', { operation, seconds });
      note(`${operation} on ${role}, p50, ms`, p50Ms);
      note(`${operation} on ${role}, p99, ms`, p99Ms);
    }
  }
  const contending = ordered.slice(1).map((follower) => follower.run('contend', { contenders, seconds: 4 * seconds }));
  const holds = (await Promise.all(contending)).flat().toSorted((a, b) => a.from - b.from);
  const changes = holds.slice(1).filter(({ holder }, at) => holder !== holds[at].holder).length;
  note(handoffs, (1000 * changes) / (holds[holds.length - 1].to - holds[0].from));
  note(overlaps, holds.slice(1).filter(({ from }, at) => from < holds[at].to).length);
}

/** @type {(instances: Instance[], seconds: number, note: Note) => Promise<void>} */
async function measureSaturated(instances, seconds, note) {
  const ordered = await leaderFirst(instances);
  const term = async () => Math.max(...(await statusesOf(ordered)).map((status) => status.term));
  await Promise.all(ordered.map((instance) => instance.run('holdLock', { ttlMs: heldTtlMs })));
  const termBefore = await term();
  const outcomes = await Promise.all(ordered.map((instance) => instance.run('saturate', { hashes, seconds })));
  note(elections, (await term()) - termBefore);
  note(lostLocks, outcomes.filter(({ isLockLost }) => isLockLost).length);
  note('saturated pool: failed calls', sum(outcomes.flatMap(({ latencies }) => latencies.map(({ errors }) => errors))));
  for (const [at, role] of roles.entries()) {
    for (const { operation, perSecond, p50Ms } of outcomes[at].latencies) {
      if (perSecond > 0) note(`saturated pool: ${operation} on ${role}, p50, ms`, p50Ms);
    }
  }
}
