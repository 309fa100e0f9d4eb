import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { againstWithoutControlFlag, checkoutsOf, rotated } from './harness/compare.mjs';
import { count, counts, positive, someOf } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker } from './harness/processes.mjs';
import { medianAndRange, sum } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {import('./workers/viewers-member.mjs').Commands} Commands */
/** @typedef {import('../scripts/child.mjs').Child<Commands>} Member */
/** @typedef {{ queries: string, viewers: number }} Audience */

export const description = `Measures ticket sales while viewers subscribe to the row that each sale changes. Each build runs defineTables on three
processes with file storage and default options. Each process has its own viewers and buyers, and a buyer pauses for
100 ms after each sale. The viewers have "one" query, or "personal" queries that differ in an argument.

A query blocks the event loop by sleeping, so the figures apply to members that have a core each for their queries.
The builds take turns in each round. Fails if a viewer does not get the latest result after the sales have ended.`;

export const flags = {
  against: againstWithoutControlFlag,
  viewers: counts([1000], 'subscriptions per member'),
  queries: someOf(['one', 'personal'], 'what the viewers subscribe to'),
  work: positive(1, 'duration of a query, in milliseconds'),
  buyers: count(8, 'concurrent buyers per member'),
  seconds: positive(4, 'duration of a measurement'),
  rounds: count(5, 'measurements of each build and kind of viewers'),
  ...warmUpFlags,
};

const pauseMs = 100;

/** @type {(values: Values, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run(values, directory) {
  /** @type {Audience[]} */
  const audiences = [
    { queries: 'none', viewers: 0 },
    ...values.queries.flatMap((queries) => values.viewers.map((viewers) => ({ queries, viewers }))),
  ];
  /** @type {{ build: string, members: Member[] }[]} */
  const clusters = [];
  for (const [build, checkout] of checkoutsOf(values.against, directory, { control: false }))
    clusters.push({ build, members: await startCluster(checkout, directory, values.work) });
  console.error('warming up');
  for (const { members } of clusters) {
    await warmUp(values, (load) =>
      Promise.all(members.map(({ call }) => call('warmUp', { ...load, calls: Math.ceil(load.calls / 3) }))),
    );
    for (const audience of audiences) await measure(members, audience, { ...values, seconds: values.seconds / 4 });
  }

  /** @type {({ build: string } & Audience & Awaited<ReturnType<typeof measure>>)[]} */
  const results = [];
  for (let round = 0; round < values.rounds; round++)
    for (const audience of audiences)
      for (const { build, members } of rotated(clusters, round))
        results.push({ build, ...audience, ...(await measure(members, audience, values)) });
  await kill(clusters.flatMap(({ members }) => members.map(({ child }) => child)));

  const table = audiences.flatMap(({ queries, viewers }) =>
    clusters.map(({ build }) => {
      const rounds = results.filter((one) => one.build === build && one.queries === queries && one.viewers === viewers);
      return {
        'viewers per member': viewers,
        queries,
        ...(clusters.length > 1 && { build }),
        'sales/s': medianAndRange(rounds.map(({ perSecond }) => perSecond)),
        'failed sales': sum(rounds.map(({ failed }) => failed)),
        'new terms': sum(rounds.map(({ newTerms }) => newTerms)),
        'longest block, ms': medianAndRange(rounds.map(({ blockMs }) => blockMs)),
        'stalest viewer, ms': viewers === 0 ? undefined : medianAndRange(rounds.map(({ stalestMs }) => stalestMs)),
      };
    }),
  );
  const notes = [
    'Failed sales and new terms are totals. The other figures are the median and the range of the rounds.',
  ];
  return { results, tables: [table], notes };
}

/** @type {(checkout: string, parent: string, queryMs: number) => Promise<Member[]>} */
async function startCluster(checkout, parent, queryMs) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @type {import('../scripts/child.mjs').Child<Commands>[]} */
  const members = await Promise.all(
    Object.keys(peers).map((id) =>
      startWorker('viewers-member', { checkout, id, peers, queryMs, directory: mkdtempSync(join(parent, 'node-')) }),
    ),
  );
  return members;
}

/**
 * @param {Member[]} members
 * @param {Audience} audience
 * @param {Values} values
 */
async function measure(members, { queries, viewers }, { buyers, seconds }) {
  const term = async () => Math.max(...(await Promise.all(members.map(({ call }) => call('term')))));
  await Promise.all(members.map(({ call }) => call('watch', { count: viewers, isPersonal: queries === 'personal' })));
  const firstTerm = await term();
  const reports = await Promise.all(members.map(({ call }) => call('sell', { buyers, pauseMs, seconds })));
  await Promise.all(members.map(({ call }) => call('catchUp')));
  const sales = reports.flatMap((report) => report.sales).toSorted((a, b) => a.at - b.at);
  // A result is stale from the moment that any buyer has learned of a later sale.
  const staleMs = reports
    .flatMap(({ shownUntil }) => shownUntil)
    .map(([shown, until]) => until - (sales.find(({ sold }) => sold > shown)?.at ?? until));
  return {
    perSecond: sales.length / seconds,
    failed: sum(reports.map(({ failed }) => failed)),
    newTerms: (await term()) - firstTerm,
    blockMs: Math.max(...reports.map(({ blockMs }) => blockMs)),
    stalestMs: staleMs.reduce((a, b) => Math.max(a, b), 0),
  };
}
