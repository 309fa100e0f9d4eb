import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { againstFlag, checkoutsOf, rotated } from './harness/compare.mjs';
import { count, someOf, toggle } from './harness/flags.mjs';
import { freeAddresses, kill, killAll, start, startWorker, waitFor } from './harness/processes.mjs';
import { median, medianAndRange, sum } from './harness/report.mjs';

/** @import { ChildProcess } from 'node:child_process' */
/** @import { Child } from '../scripts/child.mjs' */
/** @import { Outage, WriterCommands } from './workers/steady-writer.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Record<'cluster' | 'transport' | 'build', string>} Labels */
/** @typedef {Labels & Outage & { fault: string, round: number }} Result */

/**
 * Three running members, which are identified by their index.
 * @typedef {object} Target
 * @property {() => Promise<number>} leader
 * @property {(member: number) => ChildProcess} processOf
 * @property {(leader: number) => Promise<Pick<Child<WriterCommands>, 'call'>>} startWriting
 * @property {(member: number) => Promise<unknown>} restart Resolves when the member has caught up.
 */

/** `maxRatio` is the target for the ratio to etcd. @type {Record<string, { signal: NodeJS.Signals, maxRatio?: number }>} */
const faults = {
  killed: { signal: 'SIGKILL', maxRatio: 0.15 },
  paused: { signal: 'SIGSTOP', maxRatio: 0.75 },
  stopped: { signal: 'SIGTERM' },
};

const etcdNote = "etcd's client is connected to a survivor, and resends a pending write every 20 ms.";

export const description = `Measures how long a caller waits for its next write after the leader is killed (SIGKILL), paused
(SIGSTOP) or stopped (SIGTERM), with three processes, file storage and default settings.

The client of raft-server knows all three addresses, and is connected to the leader. With joinCluster, which has only
the TCP transport, the caller runs in a follower. ${etcdNote}
With --etcd, the run fails if the ratio of the medians exceeds ${faults.killed.maxRatio} for a killed leader, or ${faults.paused.maxRatio} for a paused one.`;

export const flags = {
  against: { ...againstFlag, description: 'compare with commits or built checkouts' },
  etcd: toggle('compare with the etcd on the PATH'),
  faults: someOf(Object.keys(faults), 'what happens to the leader'),
  rounds: count(5, 'faults of each kind in each cluster'),
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  if (values.etcd) requireEtcd();
  const subjects = await startSubjects(values, directory);
  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= values.rounds; round++) {
    for (const fault of values.faults) {
      for (const { labels, target } of rotated(subjects, round - 1)) {
        const outage = await measure(target, faults[fault].signal);
        results.push({ ...labels, fault, round, ...outage });
        const name = [nameOf(labels), fault].join(', ');
        console.error(`round ${round} of ${values.rounds}, ${name}: ${Math.round(outage.waitMs)} ms`);
      }
    }
  }
  killAll();
  const summaries = values.faults.map((fault) => summarize(fault, results));
  return {
    results,
    tables: summaries.map(({ rows }) => rows),
    notes: values.etcd ? [etcdNote] : [],
    failures: summaries.flatMap(({ failures }) => failures),
  };
}

/** @param {Labels} labels */
const nameOf = ({ cluster, transport, build }) => [cluster, transport, build].filter(Boolean).join(', ');

/**
 * The clusters run side by side, and are idle between their measurements.
 * @param {Values} values
 * @param {string} directory
 */
async function startSubjects({ against, etcd }, directory) {
  /** @type {{ labels: Labels, target: Target }[]} */
  const subjects = [];
  const nextDirectory = () => join(directory, `data-${subjects.length}`);
  for (const [build, checkout] of checkoutsOf(against, directory)) {
    if (build === 'control') continue;
    for (const transport of ['tcp', 'grpc']) {
      const target = await serverTarget(nextDirectory(), checkout, transport);
      subjects.push({ labels: { cluster: 'raft-server', transport, build }, target });
    }
    const target = await embeddedTarget(nextDirectory(), checkout);
    subjects.push({ labels: { cluster: 'joinCluster', transport: 'tcp', build }, target });
  }
  if (etcd)
    subjects.push({ labels: { cluster: 'etcd', transport: '', build: '' }, target: await etcdTarget(nextDirectory()) });
  return subjects;
}

/** @type {(target: Target, signal: NodeJS.Signals) => Promise<Outage>} */
async function measure(target, signal) {
  for (let attempt = 1; attempt <= 3; attempt++) {
    const leader = await target.leader();
    const writer = await target.startWriting(leader);
    // A restarted member does not vote for an election timeout. The random part varies the time since the last tick.
    await sleep(1000 + 100 * Math.random());
    if ((await target.leader()) !== leader) {
      await writer.call('stopWriting');
      continue;
    }
    const child = target.processOf(leader);
    await writer.call('startMeasuring');
    child.kill(signal);
    if (signal !== 'SIGSTOP') await once(child, 'exit', { signal: AbortSignal.timeout(60_000) });
    const outage = await writer.call('stopWriting');
    await kill([child]);
    await target.restart(leader);
    return outage;
  }
  throw new Error('the leader keeps changing without a fault; the machine is too busy for this benchmark');
}

/** @type {(directory: string, checkout: string, transport: string) => Promise<Target>} */
async function serverTarget(directory, checkout, transport) {
  const cluster = await startCluster({ directory, checkout, transport, storage: 'simplefile' });
  const { addresses, httpAddresses, processes } = cluster;
  /** @type {Child<WriterCommands>} */
  const writer = await startWorker('kv-load', { transport, checkout });
  return {
    leader: async () => addresses.indexOf(await cluster.leader()),
    processOf: (member) => processes[member],
    startWriting: (leader) => writer.call('startWriting', rotated(addresses, leader)).then(() => writer),
    restart: (member) => restart(processes, member, `http://${httpAddresses[member]}/readyz`),
  };
}

/** @type {(directory: string) => Promise<Target>} */
async function etcdTarget(directory) {
  const { clientUrls, processes, leader: leaderUrl } = await startEtcd(directory);
  /** @type {Child<WriterCommands>} */
  const writer = await startWorker('etcd-load', {});
  const read = { method: 'POST', body: '{"key":"aw=="}' };
  return {
    leader: async () => clientUrls.indexOf(await leaderUrl()),
    processOf: (member) => processes[member],
    startWriting: (leader) => writer.call('startWriting', [clientUrls[(leader + 1) % 3]]).then(() => writer),
    restart: (member) => restart(processes, member, `${clientUrls[member]}/v3/kv/range`, read),
  };
}

/**
 * Starts a server again, and waits until a request that needs a linearizable read succeeds.
 * @type {(processes: ChildProcess[], member: number, url: string, request?: RequestInit) => Promise<unknown>}
 */
function restart(processes, member, url, request) {
  const [program, ...args] = processes[member].spawnargs;
  processes[member] = start(program, args);
  const serves = async () => {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(10_000) }).catch(() => undefined);
    return response?.ok;
  };
  return waitFor('the restarted member', serves);
}

/** @type {(directory: string, checkout: string) => Promise<Target>} */
async function embeddedTarget(directory, checkout) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @param {number} member */
  async function startMember(member) {
    const id = String(member + 1);
    /** @type {Child<import('./workers/failover-member.mjs').Commands>} */
    const worker = await startWorker('failover-member', { id, peers, checkout, directory: join(directory, id) });
    await worker.call('ready');
    return worker;
  }
  const members = await Promise.all([0, 1, 2].map(startMember));
  const findLeader = async () =>
    members[(await Promise.all(members.map(({ call }) => call('isLeader')))).indexOf(true)];
  return {
    leader: async () => members.indexOf(await waitFor('a leader', findLeader)),
    processOf: (member) => members[member].child,
    async startWriting(leader) {
      const follower = members[(leader + 1) % 3];
      await follower.call('startWriting', []);
      return follower;
    },
    restart: async (member) => (members[member] = await startMember(member)),
  };
}

/**
 * Returns a row for each cluster. Election timeouts are random, so pairing the rounds would only add noise to a ratio.
 * @param {string} fault
 * @param {Result[]} all
 */
function summarize(fault, all) {
  const results = all.filter((result) => result.fault === fault);
  const etcdWaits = results.filter(({ cluster }) => cluster === 'etcd').map(({ waitMs }) => waitMs);
  const { maxRatio = Infinity } = faults[fault];
  /** @type {string[]} */
  const failures = [];
  const rows = results
    .filter(({ round }) => round === 1)
    .map((labels) => {
      const { cluster, transport, build } = labels;
      const own = results.filter((result) => nameOf(result) === nameOf(labels));
      const waits = own.map(({ waitMs }) => waitMs);
      const ratio = median(waits) / median(etcdWaits);
      if (build === 'this' && ratio > maxRatio)
        failures.push(`${cluster}, ${transport}, ${fault}: ${ratio.toFixed(3)} of etcd's wait exceeds ${maxRatio}`);
      return {
        cluster,
        transport,
        build,
        [`wait after the leader is ${fault}, ms`]: medianAndRange(waits),
        ...(etcdWaits.length > 0 && { 'ratio to etcd': ratio }),
        'failed writes': sum(own.map(({ failedWrites }) => failedWrites)),
      };
    });
  return { rows, failures };
}
