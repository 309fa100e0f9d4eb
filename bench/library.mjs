import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { againstFlag, checkoutsOf, pairedRatios, rotated } from './harness/compare.mjs';
import { count, counts, positive, someOf, toggle } from './harness/flags.mjs';
import { buildHashicorp, startHashicorp } from './harness/hashicorp.mjs';
import { freeAddresses, importFrom, kill, startWorker, waitFor } from './harness/processes.mjs';
import { median, medianAndRange } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';
import { measure } from './table.mjs';

/** @import { Load, LoadResult } from './harness/cluster.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {{ id: string, bootstrap: Record<string, string>, directory: string }} MemberOptions */
/** @typedef {{ child: import('node:child_process').ChildProcess, isLeader(): Promise<boolean>, load(load: Load): Promise<LoadResult> }} Member */
/** @typedef {Record<'machine' | 'transport' | 'build', string>} Labels */
/** @typedef {{ labels: Labels, start(options: MemberOptions): Member | Promise<Member> }} Subject */
/** @typedef {Labels & { load: string, round: number, perSecond: number, p50Ms: number, p99Ms: number, cpuUs: number }} Result */

const hashicorp = 'hashicorp/raft';

export const description = `Measures node.propose and linearizable node.read with three processes, file storage and default options.

The callers run in the leader's or a follower's process, and the CPU time is the total of all three. A record has 256
bytes. The state machine "bytes" stores them without decoding, and the others store an object with that much JSON.
defineStateMachine keeps all records in one value, so it logs commands. defineTables logs rows, and defineObjects has its build's default.
hashicorp/raft stores bytes, with BoltDB and its largest batches. It has only writes on the leader.
The clusters alternate, and ratios are computed per round. For a first look, use --rounds 1 --seconds 1 --warm-up 1.`;

export const flags = {
  against: againstFlag,
  hashicorp: toggle("compare with hashicorp/raft from Debian's Go packages"),
  machines: someOf(['bytes', 'defineStateMachine', 'defineObjects', 'defineTables'], 'state machines'),
  transports: someOf(['tcp', 'grpc'], 'transports'),
  roles: someOf(['leader', 'follower'], 'where the callers run'),
  operations: someOf(['writes', 'reads'], 'operations'),
  callers: counts([1, 256], 'numbers of concurrent callers'),
  records: count(10_000, 'distinct records, all of which are written before measuring'),
  rounds: count(3, 'rounds, each with new clusters'),
  seconds: positive(2, 'duration of each measurement'),
  ...warmUpFlags,
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const subjects = await subjectsOf(values, directory);
  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= values.rounds; round++) {
    for (const subject of rotated(subjects, round - 1)) {
      for await (const result of sweep(subject, values, join(directory, 'data'))) {
        results.push({ ...subject.labels, round, ...result });
        const name = [...Object.values(subject.labels), result.load].join(', ');
        console.error(`round ${round} of ${values.rounds}, ${name}: ${Math.round(result.perSecond)} per second`);
      }
    }
  }
  const loads = [...new Set(results.map(({ load }) => load))];
  return { results, tables: loads.map((load) => summarize(results.filter((result) => result.load === load))) };
}

/** @type {(values: Values, directory: string) => Promise<Subject[]>} */
async function subjectsOf(values, directory) {
  const binary = values.hashicorp ? buildHashicorp(directory) : undefined;
  const checkouts = checkoutsOf(values.against, directory);
  /** @type {Subject[]} */
  const subjects = [];
  for (const transport of values.transports) {
    for (const machine of values.machines) {
      for (const [build, checkout] of checkouts) {
        if (machine !== 'bytes' && !(machine in (await importFrom('@raft/core', checkout)))) continue;
        const labels = { machine, transport, build };
        subjects.push({ labels, start: (options) => startMember({ ...options, machine, transport, checkout }) });
      }
    }
  }
  if (binary === undefined) return subjects;
  const labels = { machine: 'bytes', transport: 'tcp', build: hashicorp };
  return [...subjects, { labels, start: (options) => startHashicorp(binary, options) }];
}

/** @type {(options: object) => Promise<Member>} */
async function startMember(options) {
  /** @type {import('../scripts/child.mjs').Child<import('./workers/library-member.mjs').Commands>} */
  const { child, call } = await startWorker('library-member', options);
  return { child, isLeader: () => call('isLeader'), load: (load) => call('load', load) };
}

/**
 * @param {Subject} subject
 * @param {Values} values
 * @param {string} directory
 */
async function* sweep(subject, values, directory) {
  const { records: keys, seconds } = values;
  const bootstrap = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  const members = await Promise.all(
    Object.keys(bootstrap).map(async (id) => subject.start({ id, bootstrap, directory: join(directory, id) })),
  );
  const processes = members.map(({ child }) => child);
  const findLeader = async () => members[(await Promise.all(members.map((one) => one.isLeader()))).indexOf(true)];
  const leader = await waitFor('a leader', findLeader);
  await leader.load({ callers: 256, keys, calls: keys, seconds: 0, warmUp: 0 });
  for (const role of values.roles) {
    const member = role === 'leader' ? leader : members[(members.indexOf(leader) + 1) % members.length];
    for (const operation of values.operations) {
      if (subject.labels.build === hashicorp && (role !== 'leader' || operation !== 'writes')) continue;
      /** @param {Load} sizes */
      const load = (sizes) => member.load({ ...sizes, operation, keys });
      await warmUp(values, load);
      for (const callers of values.callers) {
        const sizes = { callers, seconds, warmUp: Math.min(0.25, seconds) };
        const { perSecond, p50Ms, p99Ms, serverCpuUs: cpuUs = Number.NaN } = await measure({ processes, load }, sizes);
        if (!(await leader.isLeader())) throw new Error('the leader changed, so the measurement is not valid');
        const name = `${operation}/s, ${callers} ${callers === 1 ? 'caller' : 'callers'}, ${role}`;
        yield { load: name, perSecond, p50Ms, p99Ms, cpuUs };
      }
    }
  }
  await kill(processes);
  rmSync(directory, { recursive: true });
}

/**
 * Returns a row for each cluster, with medians over the rounds.
 * @param {Result[]} results The results of one load.
 */
function summarize(results) {
  const reference = results.filter(({ build }) => build === hashicorp).map(({ perSecond }) => perSecond);
  return results
    .filter(({ round }) => round === 1)
    .map(({ machine, transport, build, load }) => {
      /** @param {'perSecond' | 'p50Ms' | 'p99Ms' | 'cpuUs'} figure */
      const byRound = (figure, wanted = build) =>
        results
          .filter((result) => result.machine === machine && result.transport === transport && result.build === wanted)
          .map((result) => result[figure]);
      /** @param {'perSecond' | 'cpuUs'} figure */
      const ratio = (figure) => medianAndRange(pairedRatios(byRound(figure, 'this'), byRound(figure)));
      return {
        'state machine': machine,
        transport,
        build,
        [load]: medianAndRange(byRound('perSecond')),
        'p50, ms': median(byRound('p50Ms')),
        'p99, ms': median(byRound('p99Ms')),
        'CPU, µs': median(byRound('cpuUs')),
        ...(reference.length > 0 && {
          [`ratio to ${hashicorp}`]: medianAndRange(pairedRatios(byRound('perSecond'), reference)),
        }),
        ...(build !== 'this' &&
          build !== hashicorp && { 'this / build': ratio('perSecond'), 'CPU, this / build': ratio('cpuUs') }),
      };
    });
}
