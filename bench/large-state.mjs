import { join } from 'node:path';
import { againstWithoutControlFlag, checkoutsOf } from './harness/compare.mjs';
import { count, someOf, toggle } from './harness/flags.mjs';
import { freeAddresses, importFrom, kill, startWorker } from './harness/processes.mjs';
import { failuresOf } from './harness/report.mjs';

/** @typedef {import('./workers/large-state-member.mjs').Commands} Commands */

export const description = `Measures a large state in joinCluster, with three processes, directories and default election timeouts.
defineStateMachine keeps all records in one value, and logs commands. defineObjects has an object for each, and defineTables has
a row for each, with two indexes.

Every process proposes commands steadily. The leader takes a snapshot, streams a backup and runs a check. A fourth process
then joins, is killed, and restarts. Each of its starts lasts until it has completed a write. The longest block of an event
loop, the longest wait of a command and the peak memory so far are measured in the first three.
With tables, commands have the default timeout. The others have a long one, so that the whole wait is measured.

Fails if this build has an election, or if one of its commands or operations fails.`;

export const flags = {
  against: againstWithoutControlFlag,
  machines: someOf(['defineStateMachine', 'defineObjects', 'defineTables'], 'state machines'),
  records: count(300_000, 'records of about 80 bytes'),
  commands: toggle('tables log commands, instead of rows'),
  rate: count(60, 'commands per second in total'),
};

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const results = [];
  const checkouts = checkoutsOf(values.against, directory, { control: false });
  for (const [at, [build, checkout]] of [...checkouts].entries()) {
    for (const machine of values.machines) {
      if (!(machine in (await importFrom('@raft/core', checkout)))) continue;
      const rows = await measureCluster(values, { checkout, machine }, join(directory, `${machine}-${at}`));
      results.push(...rows.map((row) => ({ build, machine, ...row })));
    }
  }
  const own = results.filter(({ build }) => build === 'this');
  const failures = failuresOf({
    'there was an election': own.some(({ elections }) => elections > 0),
    'a command or an operation failed': own.some(({ failed }) => failed > 0),
  });
  return { results, failures };
}

/**
 * @param {Values} values
 * @param {{ checkout: string, machine: string }} subject
 * @param {string} directory
 */
async function measureCluster({ commands, records, rate }, subject, directory) {
  const addresses = await freeAddresses(4);
  const discover = addresses.slice(0, 3);
  /** @type {(at: number) => ReturnType<typeof startWorker<Commands>>} */
  const start = (at) =>
    startWorker('large-state-member', {
      ...subject,
      records,
      logsCommands: commands,
      discover,
      listen: addresses[at],
      directory: join(directory, String(at)),
    });
  const members = await Promise.all([0, 1, 2].map(start));
  const children = members.map(({ child }) => child);
  const measure = () => Promise.all(members.map(({ call }) => call('measure')));
  await members[0].call('fill');
  await Promise.all(members.map(({ call }) => call('startWriting', rate / members.length)));
  const rows = [];
  for (const operation of /** @type {const} */ (['snapshot', 'backup', 'check', 'new member', 'restart'])) {
    const before = await measure();
    const leader = members.find((_, at) => before[at].role === 'leader') ?? members[0];
    if (operation === 'restart') await kill(children.slice(members.length));
    const startedAt = performance.now();
    let failed = 0;
    try {
      if (operation === 'new member' || operation === 'restart') children.push((await start(3)).child);
      else await leader.call(operation);
    } catch (error) {
      console.error(String(error));
      failed++;
    }
    const seconds = (performance.now() - startedAt) / 1000;
    const after = await measure();
    rows.push({
      operation,
      'time, s': seconds,
      'longest block, ms': Math.max(...after.map(({ blockMs }) => blockMs)),
      'longest wait, ms': Math.max(...after.map(({ waitMs }) => waitMs)),
      'peak RSS, MiB': Math.max(...after.map(({ peakMiB }) => peakMiB)),
      elections: after[0].term - before[0].term,
      failed: after.reduce((sum, member) => sum + member.failed, failed),
    });
  }
  await kill(children);
  return rows;
}
