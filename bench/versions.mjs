import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pairedRatios } from './harness/compare.mjs';
import { count, positive, someOf } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker, waitFor } from './harness/processes.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';

/** @import { Commands, MachineName } from './workers/versions-member.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof startMember>>} Member */
/** @typedef {{ tables: import('./harness/report.mjs').Row[][], failures: string[] }} Outcome */

const hourMs = 3_600_000;
/** An election can follow a block, so a measurement continues for this long. */
const settleMs = 2000;

export const description = `Measures versions, time and alarms, with three processes, file storage and default timeouts.

  deploy      a rolling deploy under steady writes, from plain objects (migrate) and from one state that logs commands (split). A leader
              transfers leadership before it stops, which does not count as an election. A start lasts until the
              member has caught up, and is compared with a restart of the old release.
  add-field   a rolling deploy whose migrate adds a field to a table with two indexes. Half of the
              steady writes change an indexed field. The others check with an index that a name is unique, and fail
              if the result is wrong.
  alarms      an idle cluster with a pending alarm per object, next to one with plain objects, both without automatic
              checks. Then all alarms are due in the same millisecond, under steady writes.

Fails if there is an election, a write fails, pending alarms append an entry, or an alarm does not run exactly once.`;

export const flags = {
  scenarios: someOf(['deploy', 'add-field', 'alarms'], 'the scenarios to run'),
  objects: count(100_000, 'the number of objects'),
  rows: count(1_000_000, 'the number of rows in add-field'),
  rate: count(300, 'steady writes per second in total'),
  'idle-seconds': positive(5, 'how long the idle clusters are measured'),
};

/** @type {Record<string, (values: Values, directory: string) => Promise<Outcome>>} */
const scenarios = { deploy, 'add-field': addField, alarms };

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const outcomes = [];
  for (const name of values.scenarios) outcomes.push(await scenarios[name](values, directory));
  const tables = outcomes.flatMap((outcome) => outcome.tables);
  return { results: tables.flat(), tables, failures: outcomes.flatMap((outcome) => outcome.failures) };
}

/** @param {{ machine: MachineName }} options */
async function startMember(options) {
  /** @type {import('../scripts/child.mjs').Child<Commands>} */
  const worker = await startWorker('versions-member', options);
  return { ...worker, options };
}

/**
 * @param {{ machine: MachineName, objects?: number, autoCheck?: boolean }} options
 * @param {string} parent
 */
async function startCluster(options, parent) {
  const bootstrap = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  const all = Object.keys(bootstrap).map((id) => ({
    ...options,
    id,
    bootstrap,
    directory: mkdtempSync(join(parent, 'node-')),
  }));
  return Promise.all(all.map(startMember));
}

/** @param {Member[]} members */
const stopCluster = (members) => kill(members.map(({ child }) => child));

/** @param {Member[]} members */
const statusesOf = (members) => Promise.all(members.map(({ call }) => call('status')));

/** @param {Member[]} members */
const termOf = async (members) => Math.max(...(await statusesOf(members)).map(({ term }) => term));

/** @param {Awaited<ReturnType<Commands['measure']>>[]} samples */
const worstOf = (samples) => ({
  blockMs: Math.max(...samples.map(({ blockMs }) => blockMs)),
  waitMs: Math.max(...samples.map(({ waitMs }) => waitMs)),
  peakMiB: Math.max(...samples.map(({ peakMiB }) => peakMiB)),
  failed: sum(samples.map(({ failed }) => failed)),
});

/**
 * Covers the time since the previous call.
 * @param {Member[]} members
 */
const measure = async (members) => worstOf(await Promise.all(members.map(({ call }) => call('measure'))));

/** @type {(values: Values, directory: string) => Promise<Outcome>} */
async function deploy(values, directory) {
  const migrate = await rollOut('plain objects', 'migrated objects', values, directory);
  const split = await rollOut('all accounts', 'split accounts', values, directory);
  const figures = /** @type {(keyof typeof migrate)[]} */ (Object.keys(migrate));
  return {
    tables: [figures.map((figure) => ({ 'rolling deploy': figure, migrate: migrate[figure], split: split[figure] }))],
    failures: failuresOf({
      'there was an election during a deploy': migrate.elections + split.elections > 0,
      'a write failed during a deploy': migrate['failed writes'] + split['failed writes'] > 0,
    }),
  };
}

/**
 * Starts a filled cluster under steady writes.
 * @param {{ machine: MachineName, objects: number }} release
 * @param {number} rate
 * @param {string} directory
 */
async function startDeploy(release, rate, directory) {
  const members = await startCluster(release, directory);
  await members[0].call('fill', Date.now() + hourMs);
  const load = { rate: rate / members.length };
  await Promise.all(members.map(({ call }) => call('startWriting', load)));
  let expectedTerm = await termOf(members);
  /** @type {ReturnType<typeof worstOf>[]} */
  const beforeSwitch = [];

  /** @type {(at: number, machine: MachineName) => Promise<number>} Returns the start time in seconds. */
  async function replace(at, machine) {
    const { call, child, options } = members[at];
    await call('stopWriting');
    if ((await call('status')).role === 'leader') {
      await call('transferLeadership');
      expectedTerm++;
    }
    beforeSwitch.push(await measure(members));
    await call('stop');
    await kill([child]);
    members[at] = await startMember({ ...options, machine });
    await members[at].call('startWriting', load);
    return (await members[at].call('status')).startMs / 1000;
  }

  return { members, beforeSwitch, replace, elections: async () => (await termOf(members)) - expectedTerm };
}

/**
 * @param {MachineName} old
 * @param {MachineName} next
 * @param {Values} values
 * @param {string} directory
 */
async function rollOut(old, next, { objects, rate }, directory) {
  const { members, beforeSwitch, replace, elections } = await startDeploy({ machine: old, objects }, rate, directory);
  const restarts = [];
  for (const at of members.keys()) restarts.push(await replace(at, old));
  const oldRelease = worstOf([...beforeSwitch.splice(0), await measure(members)]);
  const starts = [];
  for (const at of members.keys()) starts.push(await replace(at, next));
  await waitFor('the switch', async () => (await statusesOf(members)).every(({ version }) => version === 1));
  await sleep(settleMs);
  const atSwitch = await measure(members);
  // This snapshot migrates the objects that no command has used yet.
  for (const { call } of members) await call('snapshot');
  await sleep(settleMs);
  const atSnapshot = await measure(members);
  const unplanned = await elections();
  await stopCluster(members);

  return {
    elections: unplanned,
    'failed writes': worstOf([oldRelease, ...beforeSwitch, atSwitch, atSnapshot]).failed,
    'start of the old release, s': median(restarts),
    'start of the new release, s': median(starts),
    'ratio of the starts': median(pairedRatios(starts, restarts)),
    'longest block while the old release restarts, ms': oldRelease.blockMs,
    'longest block before the switch, ms': worstOf(beforeSwitch).blockMs,
    'longest block at the switch, ms': atSwitch.blockMs,
    'longest block in the next snapshot, ms': atSnapshot.blockMs,
    'longest write while the old release restarts, ms': oldRelease.waitMs,
    'longest write at the switch, ms': atSwitch.waitMs,
  };
}

/** @type {(values: Values, directory: string) => Promise<Outcome>} */
async function addField({ rows, rate }, directory) {
  const release = /** @type {const} */ ({ machine: 'users', objects: rows });
  const { members, beforeSwitch, replace, elections } = await startDeploy(release, rate, directory);
  const startedAt = performance.now();
  const starts = [];
  for (const at of members.keys()) {
    console.error(`replacing member ${at + 1}`);
    starts.push(await replace(at, 'users with plans'));
  }
  const hasSwitched = async () => (await statusesOf(members)).every(({ version }) => version === 2);
  await waitFor('the switch', hasSwitched, 300_000);
  const seconds = (performance.now() - startedAt) / 1000;
  await sleep(settleMs);
  const atSwitch = await measure(members);
  // These snapshots migrate the rows that no command has used yet.
  await Promise.all(members.map(({ call }) => call('snapshot')));
  await sleep(settleMs);
  const phases = {
    'before the switch': worstOf(beforeSwitch),
    'at the switch': atSwitch,
    'in the next snapshot': await measure(members),
  };
  const { failed } = worstOf(Object.values(phases));
  const summary = {
    rows,
    elections: await elections(),
    'failed writes': failed,
    'start of the new release, s': median(starts),
    'whole deploy, s': seconds,
  };
  await stopCluster(members);

  const byPhase = Object.entries(phases).map(([phase, { waitMs, blockMs, peakMiB }]) => ({
    'adding a field': phase,
    'longest write, ms': waitMs,
    'longest block, ms': blockMs,
    'peak RSS so far, MiB': peakMiB,
  }));
  return {
    tables: [[summary], byPhase],
    failures: failuresOf({
      'there was an election while a field was added': summary.elections > 0,
      'a write failed while a field was added': failed > 0,
    }),
  };
}

/** @type {(values: Values, directory: string) => Promise<Outcome>} */
async function alarms(values, directory) {
  const plain = await startFilled('plain objects', values, directory);
  const versioned = await startFilled('versioned objects', values, directory);
  await sleep(settleMs);
  const [without, pending] = await Promise.all(
    [plain, versioned].map(({ members }) => measureIdle(members, values['idle-seconds'])),
  );
  await stopCluster(plain.members);
  const idle = [
    { 'idle cluster': 'entries appended', plain: without.entries, 'pending alarms': pending.entries },
    {
      'idle cluster': 'CPU time of all members, ms/s',
      plain: without.cpuMsPerSecond,
      'pending alarms': pending.cpuMsPerSecond,
      ratio: pending.cpuMsPerSecond / without.cpuMsPerSecond,
    },
  ];

  const { members, fillMs } = versioned;
  const dueAt = Date.now() + 2 * fillMs + settleMs;
  await members[0].call('fill', dueAt);
  // The writes have their own object, because they would move an alarm.
  await Promise.all(
    members.map(({ call }) => call('startWriting', { rate: values.rate / members.length, key: 'other' })),
  );
  const isLate = Date.now() > dueAt;
  const term = await termOf(members);
  await sleep(Math.max(0, dueAt - Date.now()));
  await waitFor('the alarms', async () =>
    (await statusesOf(members)).every((one) => one.alarms.runs >= values.objects),
  );
  await sleep(settleMs);
  const { blockMs, waitMs, failed } = await measure(members);
  const ran = (await statusesOf(members)).map((status) => status.alarms);
  const seconds = (Math.max(...ran.map(({ lastRunAt }) => lastRunAt)) - dueAt) / 1000;
  const due = {
    'alarms due together': values.objects,
    'all run, s': seconds,
    'alarms/s': values.objects / seconds,
    'longest block, ms': blockMs,
    'longest write, ms': waitMs,
    elections: (await termOf(members)) - term,
  };
  await stopCluster(members);

  return {
    tables: [idle, [due]],
    failures: failuresOf({
      'pending alarms appended an entry': pending.entries > 0,
      'the deadline passed before all alarms were set': isLate,
      // The leader also tries each alarm on a copy.
      'an alarm did not run exactly once': sum(ran.map(({ runs }) => runs)) !== (ran.length + 1) * values.objects,
      'there was an election while the alarms ran': due.elections > 0,
      'a write failed while the alarms ran': failed > 0,
    }),
  };
}

/**
 * @param {MachineName} machine
 * @param {Values} values
 * @param {string} directory
 */
async function startFilled(machine, { objects }, directory) {
  const members = await startCluster({ machine, objects, autoCheck: false }, directory);
  const startedAt = Date.now();
  await members[0].call('fill', startedAt + hourMs);
  const fillMs = Date.now() - startedAt;
  // Otherwise, an automatic snapshot could fall into the idle time.
  for (const { call } of members) await call('snapshot');
  return { members, fillMs };
}

/**
 * @param {Member[]} members
 * @param {number} seconds
 */
async function measureIdle(members, seconds) {
  const before = await statusesOf(members);
  await sleep(1000 * seconds);
  const after = await statusesOf(members);
  return {
    entries: Math.max(...after.map(({ lastIndex }, at) => lastIndex - before[at].lastIndex)),
    cpuMsPerSecond: sum(after.map(({ cpuMs }, at) => cpuMs - before[at].cpuMs)) / seconds,
  };
}
