import { againstFlag, checkoutsOf, comparisonOf, rotated } from './harness/compare.mjs';
import { count, counts, positive, someOf } from './harness/flags.mjs';
import { kill, startWorker } from './harness/processes.mjs';
import { median } from './harness/report.mjs';

/** @typedef {import('./workers/value-node.mjs').Commands} Commands */

export const description = `Measures the CPU time of a command of defineStateMachine or defineObjects, on one node with memory storage.
Each build uses its default for replicate. The last column is the time of a command in this build, divided by the time of
JSON.stringify for the same records in the same process.

  counter     adds 1 to a number
  objects     adds 1 to a number in one of 10,000 objects
  array       changes one record in an array
  dictionary  changes one record in an object
  bare        changes one record in an object from Object.create(null)
  map         changes one record in a Map, with structuredCodec()
  custom      changes one record in an array, with v8.serialize as the codec`;

export const flags = {
  against: againstFlag,
  shapes: someOf(['counter', 'objects', 'array', 'dictionary', 'bare', 'map', 'custom'], 'shapes of the state'),
  records: counts([1000], 'numbers of records of 100 bytes'),
  callers: counts([1, 64], 'numbers of concurrent callers'),
  rounds: count(5, 'measurements of each build'),
  seconds: positive(0.3, 'CPU time of each measurement'),
  'warm-up': positive(5, 'seconds of CPU time before the first round, which the optimizer needs'),
};

/** @type {(values: import('./harness/flags.mjs').Values<typeof flags>, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run(values, directory) {
  const checkouts = [...checkoutsOf(values.against, directory)];
  const results = [];
  for (const shape of values.shapes) {
    for (const records of shape === 'counter' || shape === 'objects' ? [undefined] : values.records) {
      const nodes = await Promise.all(checkouts.map(([name, checkout]) => start(name, { checkout, shape, records })));
      for (const callers of values.callers) {
        /** @type {Record<string, number[]>} */
        const micros = {};
        const ratios = [];
        for (const { call } of nodes) await call('propose', { callers, seconds: values['warm-up'] });
        for (let round = 0; round < values.rounds; round++) {
          for (const { call, name } of rotated(nodes, round)) {
            const perCommand = await call('propose', { callers, seconds: values.seconds });
            (micros[name] ??= []).push(perCommand);
            if (name === 'this' && records) ratios.push(perCommand / (await call('stringify', values.seconds / 3)));
          }
        }
        results.push({ shape, records, callers, ...comparisonOf(micros), '/ stringify': records && median(ratios) });
      }
      await kill(nodes.map(({ child }) => child));
    }
  }
  return { results, notes: ['Times are microseconds of CPU time per command, in all threads.'] };
}

/** @type {(name: string, options: object) => Promise<import('../scripts/child.mjs').Child<Commands> & { name: string }>} */
async function start(name, options) {
  /** @type {import('../scripts/child.mjs').Child<Commands>} */
  const worker = await startWorker('value-node', options);
  return { name, ...worker };
}
