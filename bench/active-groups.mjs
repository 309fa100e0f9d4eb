import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { againstFlag, checkoutsOf, comparisonOf, rotated } from './harness/compare.mjs';
import { count, counts, positive, someOf, toggle } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker, waitFor } from './harness/processes.mjs';
import { sum } from './harness/report.mjs';
import { warmUpCallers } from './harness/warm-up.mjs';

/** @import { ActiveMemberOptions, Commands } from './workers/active-member.mjs' */
/** @typedef {import('../scripts/child.mjs').Child<Commands>} Member */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof measure>>} Figures */
/** @typedef {Figures & { build: string, transport: string, groups: number, round: number }} Result */

export const description = `Spreads durable 256-byte writes over many Raft groups in three processes, each with one transport and one
LevelDB database. The groups have quiesce: true and the default timeouts, and callers run in the leader's process.
CPU time and messages cover all three processes. Elections (new terms) and failed writes are totals of all rounds,
and the other figures are medians. For a first look, use --rounds 1.`;

export const flags = {
  against: againstFlag,
  transports: someOf(['tcp', 'grpc'], 'transports'),
  groups: counts([1, 16, 256, 1000], 'numbers of groups'),
  callers: count(256, 'concurrent callers, divided among the processes by the groups that they lead'),
  'callers-per-group': toggle(
    'give each group that many callers instead; use it with few groups, such as --groups 1,16',
  ),
  rounds: count(2, 'rounds, each with new processes'),
  seconds: positive(2, 'duration of each measurement'),
  'warm-up-calls': count(40_000, 'writes before each measurement, multiplied for groups with more than 32 callers'),
};

const concurrentStarts = 256;

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const checkouts = checkoutsOf(values.against, directory);
  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= values.rounds; round++) {
    for (const transport of values.transports) {
      for (const [build, checkout] of rotated([...checkouts], round - 1)) {
        for await (const result of sweep({ checkout, transport }, join(directory, 'data'), values)) {
          results.push({ build, transport, round, ...result });
          const rate = `${Math.round(result.perSecond)} writes per second`;
          console.error(`round ${round} of ${values.rounds}, ${build}, ${transport}, ${result.groups} groups: ${rate}`);
        }
      }
    }
  }
  return { results, tables: summarize(results, [...checkouts.keys()]) };
}

/**
 * Adds groups to the same processes between measurements, and warms them up again, because more groups run other code.
 * @param {{ checkout: string, transport: string }} subject
 * @param {string} directory
 * @param {Values} values
 */
async function* sweep(subject, directory, values) {
  const bootstrap = Object.fromEntries((await freeAddresses(3)).map((address, index) => [index + 1, address]));
  const members = await Promise.all(
    Object.keys(bootstrap).map((id) => startMember({ ...subject, id, bootstrap, directory: join(directory, id) })),
  );
  let started = 0;
  for (const groups of values.groups.toSorted((a, b) => a - b)) {
    while (started < groups) {
      const length = Math.min(concurrentStarts, groups - started);
      await Promise.all(members.map(({ call }) => call('addGroups', length)));
      started += length;
    }
    const callers = values.callers * (values['callers-per-group'] ? groups : 1);
    // Most code runs once per batch, and the callers of a group share one.
    const warmUpCalls = values['warm-up-calls'] * Math.max(1, callers / groups / warmUpCallers);
    yield { groups, ...(await measure(members, warmUpCalls, { ...values, callers })) };
  }
  await kill(members.map(({ child }) => child));
  rmSync(directory, { recursive: true });
}

/**
 * @param {Member[]} members
 * @param {number} warmUpCalls
 * @param {Values} values
 */
async function measure(members, warmUpCalls, { callers, seconds }) {
  const elected = await waitFor('a leader in every group', async () => {
    const groups = await groupsOf(members);
    return groups.every(({ leader }) => leader >= 0) && groups;
  });
  for (const [index, { call }] of members.entries()) {
    const groups = elected.flatMap(({ leader }, group) => (leader === index ? [group] : []));
    // Round up, so that every process that leads a group has a caller.
    await call('startLoad', { groups, callers: Math.ceil((callers * groups.length) / elected.length) });
  }
  const usage = () => Promise.all(members.map(({ call }) => call('usage')));
  const warmedUp = async () => {
    const all = await usage();
    return sum(all.map(({ writes }) => writes)) >= warmUpCalls && all;
  };
  const before = await waitFor('the warm-up', warmedUp, 600_000);
  await sleep(1000 * seconds);
  const after = await usage();
  /** @param {'writes' | 'messages' | 'cpuUs'} counter */
  const rate = (counter) =>
    sum(after.map((end, at) => (end[counter] - before[at][counter]) / (end.seconds - before[at].seconds)));
  const failedWrites = sum(await Promise.all(members.map(({ call }) => call('stopLoad'))));
  const elections = sum((await groupsOf(members)).map(({ term }, group) => term - elected[group].term));
  const perSecond = rate('writes');
  return {
    perSecond,
    cpuUs: rate('cpuUs') / perSecond,
    messages: rate('messages') / perSecond,
    elections,
    failedWrites,
  };
}

/**
 * Returns each group's highest term, and the index of the member that leads in that term, or -1.
 * @param {Member[]} members
 */
async function groupsOf(members) {
  const statuses = await Promise.all(members.map(({ call }) => call('statuses')));
  return statuses[0].map((_, group) => {
    const nodes = statuses.map((all) => all[group]);
    const term = Math.max(...nodes.map((node) => node.term));
    return { term, leader: nodes.findIndex((node) => node.role === 'leader' && node.term === term) };
  });
}

/**
 * Returns a table for each figure, with a column for each build.
 * @param {Result[]} results
 * @param {string[]} builds
 */
function summarize(results, builds) {
  const cases = results.filter(({ build, round }) => build === 'this' && round === 1);
  /** @type {(figure: string, field: keyof Figures, columnsOf: typeof comparisonOf) => import('./harness/report.mjs').Row[]} */
  const table = (figure, field, columnsOf) =>
    cases.map(({ transport, groups }) => {
      const rows = results.filter((row) => row.transport === transport && row.groups === groups);
      const samples = builds.map((name) => [name, rows.filter(({ build }) => build === name).map((row) => row[field])]);
      return { figure, transport, groups, ...columnsOf(Object.fromEntries(samples)) };
    });
  /** @type {typeof comparisonOf} */
  const totalsOf = (samples) => Object.fromEntries(builds.map((build) => [build, sum(samples[build] ?? [])]));
  return [
    table('writes/s', 'perSecond', comparisonOf),
    table('CPU µs per write', 'cpuUs', comparisonOf),
    table('messages per write', 'messages', comparisonOf),
    table('elections', 'elections', totalsOf),
    table('failed writes', 'failedWrites', totalsOf),
  ];
}

/** @type {(options: ActiveMemberOptions) => ReturnType<typeof startWorker<Commands>>} */
const startMember = (options) => startWorker('active-member', options);
