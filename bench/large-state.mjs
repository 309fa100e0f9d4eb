import { join } from 'node:path';
import { againstFlag, checkoutsOf } from './harness/compare.mjs';
import { count } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker } from './harness/processes.mjs';
import { failuresOf } from './harness/report.mjs';

/** @typedef {import('./workers/large-state-member.mjs').Commands} Commands */

export const description = `Measures a large defineStateMachine in joinCluster, with three processes, directories and default election timeouts.

Every process proposes commands steadily. The leader takes a snapshot, streams a backup and runs a check, and then a
fourth process joins. The longest block of an event loop and the longest wait of a command are measured in the first three.
Commands have a long timeout, so that the whole wait is measured.

Fails if this build has an election, or if one of its commands or operations fails.`;

export const flags = {
  against: againstFlag,
  records: count(300_000, 'records of about 80 bytes, in one object'),
  rate: count(60, 'commands per second in total'),
};

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const results = [];
  for (const [at, [build, checkout]] of [...checkoutsOf(values.against, directory)].entries()) {
    for (const row of await measureBuild(values, checkout, join(directory, `data-${at}`)))
      results.push({ build, ...row });
  }
  const own = results.filter(({ build }) => build === 'this' || build === 'control');
  const failures = failuresOf({
    'there was an election': own.some(({ elections }) => elections > 0),
    'a command or an operation failed': own.some(({ failed }) => failed > 0),
  });
  return { results, failures };
}

/**
 * @param {Values} values
 * @param {string} checkout
 * @param {string} directory
 */
async function measureBuild({ records, rate }, checkout, directory) {
  const addresses = await freeAddresses(4);
  const discover = addresses.slice(0, 3);
  /** @type {(at: number) => ReturnType<typeof startWorker<Commands>>} */
  const start = (at) =>
    startWorker('large-state-member', {
      checkout,
      discover,
      listen: addresses[at],
      directory: join(directory, String(at)),
    });
  const members = await Promise.all([0, 1, 2].map(start));
  const children = members.map(({ child }) => child);
  const measure = () => Promise.all(members.map(({ call }) => call('measure')));
  await members[0].call('fill', records);
  await Promise.all(members.map(({ call }) => call('startWriting', rate / members.length)));
  const rows = [];
  for (const operation of /** @type {const} */ (['snapshot', 'backup', 'check', 'new member'])) {
    const before = await measure();
    const leader = members.find((_, at) => before[at].role === 'leader') ?? members[0];
    let failed = 0;
    try {
      if (operation === 'new member') children.push((await start(3)).child);
      else await leader.call(operation);
    } catch (error) {
      console.error(String(error));
      failed++;
    }
    const after = await measure();
    rows.push({
      operation,
      'longest block, ms': Math.max(...after.map(({ blockMs }) => blockMs)),
      'longest wait, ms': Math.max(...after.map(({ waitMs }) => waitMs)),
      elections: after[0].term - before[0].term,
      failed: after.reduce((sum, member) => sum + member.failed, failed),
    });
  }
  await kill(children);
  return rows;
}
