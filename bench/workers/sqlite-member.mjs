// One process of the sqlite benchmark, with the example's database. It runs the commands that its parent sends.
import { createReadStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { startNode } from '@raft/core';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { Database } from '../../examples/sqlite/database.ts';
import { serve } from '../../scripts/child.mjs';

/**
 * @typedef {object} MemberOptions
 * @property {string} id
 * @property {string} listen
 * @property {string} directory
 * @property {Record<string, string> | undefined} bootstrap
 * @property {string | undefined} backup
 */

/** @type {MemberOptions} */
const { id, listen, directory, bootstrap, backup } = JSON.parse(process.argv[2]);
const patient = { timeoutMs: 180_000 };
const delay = monitorEventLoopDelay({ resolution: 1 });
delay.enable();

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
  restoreFrom: backup === undefined ? undefined : () => createReadStream(backup),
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
  usage: () => ({ compactionsMs, elections: elections.length, pauseMs: delay.max / 1e6 }),
  reset() {
    compactionsMs = [];
    elections = [];
    delay.reset();
    // Resets the peak resident set size.
    writeFileSync('/proc/self/clear_refs', '5');
  },
};

serve(commands);
