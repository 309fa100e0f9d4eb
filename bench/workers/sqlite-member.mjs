// One process of the sqlite benchmark, with the example's database. It runs the commands that its parent sends.
import { createReadStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { constants, monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks';
import { pathToFileURL } from 'node:url';
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';

/**
 * @typedef {object} MemberOptions
 * @property {string} checkout
 * @property {string} id
 * @property {string} listen
 * @property {string} directory
 * @property {Record<string, string> | undefined} bootstrap
 * @property {string | undefined} backup
 */

/** @type {MemberOptions} */
const { checkout, id, listen, directory, bootstrap, backup } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const { startNode } = await importFrom('@raft/core', checkout);
/** @type {typeof import('@raft/service')} */
const { nodeService } = await importFrom('@raft/service', checkout);
/** @type {typeof import('@raft/storage-file')} */
const { fileStorage } = await importFrom('@raft/storage-file', checkout);
/** @type {typeof import('@raft/transport-tcp')} */
const { tcpTransport } = await importFrom('@raft/transport-tcp', checkout);
/** @type {typeof import('../../examples/sqlite/database.ts')} */
const { Database } = await import(pathToFileURL(join(checkout, 'examples/sqlite/database.ts')).href);

const patient = { timeoutMs: 180_000 };
const delay = monitorEventLoopDelay({ resolution: 1 });
delay.enable();
let fullGCs = 0;
new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) {
    const { kind } = /** @type {{ kind: number }} */ (Reflect.get(entry, 'detail'));
    if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) fullGCs++;
  }
}).observe({ entryTypes: ['gc'] });

const database = new Database(join(directory, 'database.sqlite'));
const sync = database.sync.bind(database);
let syncedAt = 0;
database.sync = () => {
  syncedAt = performance.now();
  return sync();
};

const node = await startNode({
  id,
  listen,
  bootstrap,
  restoreFrom: backup === undefined ? undefined : () => createReadStream(backup, { highWaterMark: 2 ** 20 }),
  transport: tcpTransport,
  storage: fileStorage({ directory: join(directory, 'log') }),
  stateMachine: database,
  service: nodeService,
});
node.on('fatal', () => process.exit(1));

/** @type {number[]} */
let compactionsMs = [];
node.on('snapshot', () => compactionsMs.push(performance.now() - syncedAt));
/** The terms in which this member became the leader. @type {number[]} */
let elections = [];
node.on('role', ({ role, term }) => role === 'leader' && elections.push(term));

/** @typedef {typeof commands} Commands */
const commands = {
  barrier: () => node.barrier(patient),
  isEqual: async () => (await node.check(patient)).ok,
  /** @param {Record<string, string>} addresses */
  add: (addresses) => node.changeMembership({ add: Object.keys(addresses), addresses }, patient),
  usage: () => ({ compactionsMs, fullGCs, elections: elections.length, pauseMs: delay.max / 1e6 }),
  reset() {
    compactionsMs = [];
    elections = [];
    fullGCs = 0;
    delay.reset();
    // Resets the peak resident set size.
    writeFileSync('/proc/self/clear_refs', '5');
  },
};

serve(commands);
