// The cases that start a process: `raft-client`, and an application up to its first write.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeAddresses, workerProgram } from '../harness/processes.mjs';
import { order, range } from './inputs.mjs';
import { definitionUrl, remoteApp, remoteKv } from './interfaces.mjs';

/** @import { Survey } from './measuring.mjs' */

/** @type {(survey: Survey, transport: string, isFull?: boolean) => Promise<void>} */
export async function clientCases(survey, transport, isFull = false) {
  const [tables, store] = [await remoteApp(survey, transport), await remoteKv(survey, transport)];
  const program = join(survey.checkout, 'apps/client/dist/main.js');
  const flags = ['--transport', transport, '--timeout', '2m'];
  /** @type {(server: { address: string }, args: string[]) => string[]} */
  const client = ({ address }, args) => [program, ...args, '--peers', address, ...flags];
  await store.kv.set('k', 'v');
  await survey.measureProcess('get', 1, { ours: client(store, ['get', 'k']), baseline: ['--eval', '0'] });

  const file = join(survey.scratch(), 'lines.jsonl');
  for (const size of isFull ? [500, 50_000] : []) {
    /** @type {(name: string, server: { address: string }, ...args: string[]) => Promise<void>} */
    const measure = (name, server, ...args) =>
      survey.measureProcess(name, size, { ours: client(server, args), baseline: [workerProgram('survey-copy'), file] });
    /** @param {(at: number) => object} each */
    const writeLines = (each) => writeFileSync(file, range(size, (at) => `${JSON.stringify(each(at))}\n`).join(''));

    for (let at = 0; at < size; at += 500)
      await tables.app.propose(['setMany', 'rows', range(500, (n) => [`order-${at + n}`, order(at + n)])]);
    writeLines((at) => ({ key: `order-${at}`, row: order(at) }));
    await measure('rows --all of N rows', tables, 'rows', 'rows', '--all');
    await measure('rows --all --csv of N rows', tables, 'rows', 'rows', '--all', '--csv');
    await measure('rows --limit N', tables, 'rows', 'rows', '--limit', String(size));
    writeLines((at) => ({ key: `key-${at}`, value: JSON.stringify(order(at)) }));
    await measure('import of N keys', store, 'import', file);
    for (let at = 0; at < size; at += 500)
      await Promise.all(range(500, (n) => store.kv.set(`key-${at + n}`, JSON.stringify(order(at + n)))));
    await measure('export of N keys', store, 'export');
    await measure('list of N keys', store, 'list', 'key-');
  }
}

/** @param {Survey} survey */
export async function startupCases(survey) {
  const { checkout } = survey;
  /** @param {object} options */
  const start = (options) => [
    workerProgram('survey-start'),
    JSON.stringify({ checkout, directory: survey.scratch(), ...options }),
  ];
  /** @type {(name: string, options: object) => Promise<void>} */
  const measure = (name, options) =>
    survey.measureProcess(`${name}, to the first write`, 1, { ours: start(options), baseline: start({}) });
  for (const [storage, transport] of [
    ['file', 'tcp'],
    ['level', 'tcp'],
    ['file', 'grpc'],
  ]) {
    const node = { storage, transport, address: (await freeAddresses(1))[0], definition: definitionUrl(survey) };
    await measure(`startNode with ${storage} and ${transport}`, { node });
  }
  await measure('joinCluster', { cluster: {} });
  for (const option of ['thread', 'shared'])
    await measure(`joinCluster with ${option}`, { cluster: { [option]: true } });
}
