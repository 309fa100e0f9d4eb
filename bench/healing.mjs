import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@raft/core';
import { Deployment, maxBackoffMs, restartDelayMs } from './harness/deployment.mjs';
import { count, someOf, toggle } from './harness/flags.mjs';
import { now, waitFor } from './harness/processes.mjs';
import { longestGap, steadySince } from './harness/recovery-time.mjs';
import { failuresOf } from './harness/report.mjs';

/** @import { Pod, Release, StorageKind } from './harness/deployment.mjs' */
/** @import { Work } from './workers/pod.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

/**
 * @typedef {object} Scenario
 * @property {(deployment: Deployment, values: Values) => Promise<boolean>} fault Resolves at the end of the fault, with
 *   false if a rollout is stuck.
 * @property {number} targetMs
 * @property {number} [replicas]
 * @property {Release} [release] The release that runs before the fault.
 * @property {boolean} [keepsCrashing] The outage may last as long as the fault, so only the recovery has a target.
 * @property {StorageKind} [storage] Default: memory.
 * @property {boolean} [keepsWrites] No acknowledged write may be lost.
 * @property {boolean} [resumes] The history must continue, and writes must return within `resumeMs`.
 */

const sameAddressesMs = 20_000;
const newAddressesMs = 45_000;
const resumeMs = 5000;
const badReleaseMs = 20_000;
/** Enough for each of three pods to wait out its 30 s before it is ready. */
const rolloutMs = 120_000;
/** Work has recovered once it has succeeded for `steadyMs` without a gap of more than `slowMs`. */
const steadyMs = 3000;
const slowMs = 2000;
const works = /** @type {const} */ (['writes', 'lock', 'cron']);

/** @type {Record<string, Scenario>} */
const inMemory = {
  restart: {
    targetMs: sameAddressesMs,
    async fault(deployment) {
      for (const pod of await leaderAndFollower(deployment)) deployment.crash(pod);
      await sleep(restartDelayMs);
      return true;
    },
  },
  replace: {
    targetMs: newAddressesMs,
    async fault(deployment) {
      await Promise.all((await leaderAndFollower(deployment)).map((pod) => deployment.destroy(pod)));
      await deployment.add({}, 2);
      return true;
    },
  },
  sigkill: { targetMs: newAddressesMs, release: { ignoresSigterm: true }, fault: rollOutGoodRelease },
  'crash-1': { targetMs: newAddressesMs, replicas: 1, keepsCrashing: true, fault: fixCrashLoop },
  'crash-2': { targetMs: newAddressesMs, replicas: 2, keepsCrashing: true, fault: fixCrashLoop },
  'crash-3': { targetMs: newAddressesMs, replicas: 3, keepsCrashing: true, fault: fixCrashLoop },
  first: { targetMs: newAddressesMs, release: { lacksLibrary: true }, fault: rollOutGoodRelease },
};

/** @type {Record<string, Scenario>} */
const scenarios = {
  ...inMemory,
  'scratch-restart': { ...inMemory['restart'], storage: 'scratch', keepsWrites: true, resumes: true },
  'scratch-replace': { ...inMemory['replace'], storage: 'scratch' },
  'scratch-crash-1': { ...inMemory['crash-1'], storage: 'scratch' },
  'scratch-crash-2': { ...inMemory['crash-2'], storage: 'scratch' },
  'scratch-crash-3': { ...inMemory['crash-3'], storage: 'scratch' },
  'permanent-crash-1': { ...inMemory['crash-1'], storage: 'permanent', keepsWrites: true },
  'permanent-crash-2': { ...inMemory['crash-2'], storage: 'permanent', keepsWrites: true },
  'permanent-crash-3': { ...inMemory['crash-3'], storage: 'permanent', keepsWrites: true },
};

export const description = `Measures how a cluster recovers from crashes and deploys without an operator. Each instance is a
process that follows docs/operations/deploying-an-application.md. It writes unique keys and acquires a shared lock at fixed rates, and runs cron
jobs every second. A supervisor models a Kubernetes Deployment with maxSurge 1 and without minReadySeconds. Discovery
lists every pod that exists, a crashed process restarts after ${restartDelayMs / 1000} s, and a deleted pod's address stops responding.

  restart  kills two of three, including the leader, which restart at the same addresses
  replace  kills two of three, including the leader, and replaces them at new addresses
  sigkill  a rolling deploy in which each old instance gets SIGKILL as soon as its successor is ready
  crash-N  all N replicas crash 3 to 8 s after each start, and restart out of phase with Kubernetes' backoff, which
           doubles from 10 s to ${maxBackoffMs / 1000} s; the rollout of the fix begins after ${badReleaseMs / 1000} s
  first    adds the library to a Deployment of three

These keep their data in memory. With the prefix scratch-, each pod has a scratch directory, like an emptyDir. With
permanent-, the pods are not ephemeral, and a StatefulSet replaces them one at a time on the same directories.
Scenarios that differ only in N run concurrently.

The fault ends when the new processes start, or when the good release has replaced the last old pod. An outage is the
longest time in which no instance succeeded, so it is at least the interval between calls. Recovery is the time from
the end of the fault until every instance succeeds and keeps succeeding. A lost write was acknowledged, but is missing
at the end.

Fails if an outage or a recovery takes ${sameAddressesMs / 1000} s at the same addresses or ${newAddressesMs / 1000} s at new ones, if a fencing token falls, or if
a process exits on its own. In crash-N, outages have no target, because all instances can be down. Also fails if
permanent-crash-N loses a write, or if scratch-restart loses a write, begins a new history or pauses writes for ${resumeMs / 1000} s.`;

export const flags = {
  scenarios: someOf(Object.keys(scenarios), 'the scenarios to run'),
  rate: count(20, 'writes per second of each instance'),
  backoff: count(maxBackoffMs / 1000, 'seconds of backoff that a crash loop has reached; 10 for a new one'),
  seed: count(1, 'determines when the bad release crashes'),
  verbose: toggle('print the logs of the supervisor and the instances'),
};

/** @param {Values} values */
export async function run(values) {
  const results = [];
  for (const group of new Set(values.scenarios.map(groupOf))) {
    const runs = values.scenarios.filter((name) => groupOf(name) === group).map((name) => runScenario(name, values));
    // Let every run clean up, even if one fails.
    await Promise.allSettled(runs);
    results.push(...(await Promise.all(runs)));
  }
  return { results: results.map(({ row }) => row), failures: results.flatMap(({ failures }) => failures) };
}

/** Crash loops mostly wait, so those with the same storage run together. @param {string} name */
const groupOf = (name) => name.replace(/-\d$/, '');

/**
 * @param {string} name
 * @param {Values} values
 */
async function runScenario(name, values) {
  const { keepsCrashing, replicas = 3, storage = 'memory' } = scenarios[name];
  console.error(keepsCrashing ? `${name}, seed ${values.seed}` : name);
  const root = await mkdtemp(join(tmpdir(), 'raft-healing-'));
  const deployment = new Deployment({ ...values, replicas, root, storage });
  try {
    return await measure(name, deployment, values);
  } finally {
    await deployment.stop();
    await rm(root, { recursive: true, force: true });
  }
}

/** @param {Deployment} deployment */
async function leaderAndFollower({ pods }) {
  const leader = await waitFor('a leader', async () => pods.find(({ isLeader }) => isLeader));
  return [leader, pods[0] === leader ? pods[1] : pods[0]];
}

/** @param {Deployment} deployment */
function rollOutGoodRelease(deployment) {
  return deployment.rollOut({}, rolloutMs);
}

/** @type {Scenario['fault']} */
async function fixCrashLoop(deployment, { backoff, seed }) {
  const random = seededRandom(seed);
  deployment.startCrashLoop(() => 3000 + 5000 * random(), 1000 * backoff);
  await sleep(badReleaseMs);
  return rollOutGoodRelease(deployment);
}

/**
 * @param {string} name
 * @param {Deployment} deployment
 * @param {Values} values
 */
async function measure(name, deployment, values) {
  const { release = {}, fault, targetMs, keepsCrashing, keepsWrites = false, resumes = false } = scenarios[name];
  const createdAt = now();
  await deployment.rollOut(release, rolloutMs);
  if (!release.lacksLibrary && !(await becomesSteady(deployment, createdAt, newAddressesMs))) {
    throw new Error(`${name}: the cluster did not start; run again with --verbose`);
  }

  const beganAt = now();
  const isRolledOut = await fault(deployment, values);
  const endedAt = now();
  deployment.log('the fault has ended');
  // Observe beyond the target, to report by how much it was missed.
  const hasRecovered = await becomesSteady(deployment, endedAt, targetMs + 15_000);
  const observation = { from: beganAt, until: now() };
  const outages = works.map((work) => longestGap(timesOf(deployment, work), observation));
  const recoveries = works.map((work) => recoveredAt(deployment, work, endedAt) - endedAt);
  const written = successesOf(deployment, 'writes').map(({ key = '' }) => key);
  const lost = hasRecovered ? await countMissing(deployment.pods, written) : 'unknown';
  const hasTokenFallen = works.some((work) => hasFallingToken(deployment, work));
  const hasNewHistory = deployment.historyBeganAt > beganAt;

  const row = {
    scenario: name,
    'fault, s': seconds(endedAt - beganAt),
    ...Object.fromEntries(works.map((work, at) => [`${work} outage, s`, seconds(outages[at])])),
    ...Object.fromEntries(works.map((work, at) => [`${work} recovery, s`, seconds(recoveries[at])])),
    'acknowledged writes': written.length,
    'writes before the new history': hasNewHistory
      ? timesOf(deployment, 'writes').filter((at) => at < deployment.historyBeganAt).length
      : '',
    'lost writes': lost,
    'new history': hasNewHistory ? 'yes' : 'no',
    'token fell': hasTokenFallen ? 'yes' : 'no',
  };
  const target = `the target is under ${seconds(targetMs)} s`;
  const [outage, recovery] = [Math.max(...outages), Math.max(...recoveries)];
  const lastErrors = new Set(deployment.pods.map(({ lastError = 'none' }) => lastError));
  const failures = failuresOf({
    [`the rollout did not finish in ${seconds(rolloutMs)} s`]: !isRolledOut,
    [`did not recover; last errors: ${[...lastErrors].join('; ')}`]: !hasRecovered,
    [`recovery took ${seconds(recovery)} s (${target})`]: hasRecovered && recovery >= targetMs,
    [`an outage lasted ${seconds(outage)} s (${target})`]: !keepsCrashing && outage >= targetMs,
    'a fencing token fell': hasTokenFallen,
    [`${lost} writes were lost`]: keepsWrites && hasRecovered && lost !== 0,
    'a new history began': resumes && hasNewHistory,
    [`writes paused for ${seconds(outages[0])} s (the target is under ${seconds(resumeMs)} s)`]:
      resumes && outages[0] >= resumeMs,
  });
  return { row, failures: [...failures, ...deployment.unexpectedExits].map((failure) => `${name}: ${failure}`) };
}

/** @param {number} ms */
const seconds = (ms) => (ms === Infinity ? 'never' : Math.round(ms / 100) / 10);

/** @type {(deployment: Deployment, work: Work) => Deployment['successes']} */
const successesOf = ({ successes }, work) =>
  successes.filter((success) => success.work === work).toSorted((a, b) => a.at - b.at);

/** @type {(deployment: Deployment, work: Work, pod?: Pod) => number[]} */
const timesOf = (deployment, work, pod) =>
  successesOf(deployment, work).flatMap((success) => (pod === undefined || success.pod === pod ? success.at : []));

/** @type {(deployment: Deployment, work: Work, from: number) => number} */
function recoveredAt(deployment, work, from) {
  const series = deployment.pods.map((pod) => timesOf(deployment, work === 'cron' ? 'own cron' : work, pod));
  const observation = { from, until: now(), slowMs };
  return Math.max(...[...series, timesOf(deployment, work)].map((times) => steadySince(times, observation)));
}

/** @type {(deployment: Deployment, from: number, timeoutMs: number) => Promise<boolean>} */
async function becomesSteady(deployment, from, timeoutMs) {
  for (; now() < from + timeoutMs; await sleep(250)) {
    if (works.every((work) => recoveredAt(deployment, work, from) + steadyMs < now())) return true;
  }
  return false;
}

/**
 * Consecutive runs of a cron job can share a token, but each acquisition of a lock needs a higher one.
 * @type {(deployment: Deployment, work: Work) => boolean}
 */
function hasFallingToken(deployment, work) {
  const tokens = successesOf(deployment, work).flatMap(({ token }) => token ?? []);
  return tokens.slice(1).some((token, at) => (work === 'cron' ? token < tokens[at] : token <= tokens[at]));
}

/**
 * Asks every instance, so that writes to a second cluster count as missing too.
 * @type {(pods: Pod[], written: string[]) => Promise<number>}
 */
async function countMissing(pods, written) {
  const stored = await Promise.all(pods.map(listKeys));
  return written.filter((key) => stored.some((keys) => !keys.has(key))).length;
}

/** @param {Pod} pod */
async function listKeys({ worker, address }) {
  if (!worker) throw new Error(`cannot list the keys: ${address} has exited`);
  return new Set(await worker.call('listKeys'));
}
