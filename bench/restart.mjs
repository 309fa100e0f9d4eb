import { join } from 'node:path';
import { againstWithoutControlFlag, checkoutsOf } from './harness/compare.mjs';
import { count, toggle } from './harness/flags.mjs';
import { kill, startWorker } from './harness/processes.mjs';

/** @typedef {import('./workers/restart-node.mjs').Commands} Commands */

export const description = `Measures how long one node with large tables takes to stop and to restart, until its first list.
The table has two indexes, the node has file storage, and each command updates a random row.

The node is killed right after a snapshot, just before an early snapshot is due, and just before the default threshold.
A replay gets as long as the last one only if the application has set a threshold, which limits or turns off early snapshots.
After each replay, the node also stops cleanly, which takes a snapshot unless that exceeds its time limit.`;

export const flags = {
  against: againstWithoutControlFlag,
  records: count(1_000_000, 'rows of about 80 bytes'),
  commands: toggle('tables log commands, instead of rows'),
};

/** The bytes of a snapshot that allow one more command before the next snapshot (docs/library/storage.md#snapshots). */
const bytesPerCommand = { 'crash before an early snapshot': 1024, 'crash before the threshold': 128 };

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ against, commands, records }, directory) {
  const results = [];
  for (const [at, [build, checkout]] of [...checkoutsOf(against, directory, { control: false })].entries()) {
    const rows = await measure({ checkout, records, logsCommands: commands, directory: join(directory, `node-${at}`) });
    results.push(...rows.map((row) => ({ build, ...row })));
  }
  return { results, failures: [] };
}

/** @param {{ checkout: string, records: number, logsCommands: boolean, directory: string }} options */
async function measure(options) {
  /** @type {() => ReturnType<typeof startWorker<Commands>>} */
  const start = () => startWorker('restart-node', options);
  let node = await start();
  /** @param {string} after */
  async function restart(after, stopSeconds = 0) {
    await kill([node.child]);
    const startedAt = performance.now();
    node = await start();
    const seconds = (performance.now() - startedAt) / 1000;
    return { after, 'stop, s': stopSeconds, 'restart, s': seconds, ...(await node.call('report')) };
  }
  async function stopAndRestart() {
    const startedAt = performance.now();
    await node.call('stop');
    return restart('clean stop', (performance.now() - startedAt) / 1000);
  }

  const snapshotBytes = await node.call('fill');
  const rows = [await restart('snapshot')];
  for (const [after, bytes] of Object.entries(bytesPerCommand)) {
    await node.call('write', Math.round(snapshotBytes / bytes));
    rows.push(await restart(after), await stopAndRestart());
  }
  await kill([node.child]);
  return rows;
}
