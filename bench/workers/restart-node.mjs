// The node of the restart benchmark.
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { defineUsers } from './users.mjs';

/** @type {{ checkout: string, records: number, logsCommands: boolean, directory: string }} */
const { checkout, records, logsCommands, directory } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const core = await importFrom('@raft/core', checkout);
/** @type {typeof import('@raft/storage-file')} */
const { fileStorage } = await importFrom('@raft/storage-file', checkout);
/** @type {typeof import('@raft/transport-memory')} */
const { memoryNetwork } = await importFrom('@raft/transport-memory', checkout);

const patient = { timeoutMs: 600_000 };
const BATCH = 500;

const node = await core.startNode({
  id: '1',
  bootstrap: { 1: 'alone' },
  stateMachine: defineUsers(core, logsCommands),
  storage: fileStorage({ directory }),
  transport: memoryNetwork().transport,
  // The benchmark decides how long the log gets.
  snapshotThresholdEntries: 1e9,
  snapshotThresholdBytes: 1e12,
  logger() {},
});
await node.read(['first'], patient);

/** @typedef {typeof commands} Commands */
const commands = {
  /** Returns the size of the snapshot. */
  async fill() {
    for (let from = 0; from < records; from += BATCH)
      await node.propose(['add', from, Math.min(records, from + BATCH)], patient);
    await node.snapshot(patient);
    let bytes = 0;
    for await (const chunk of node.backup()) bytes += chunk.length;
    return bytes;
  },
  /** @param {number} count */
  async write(count) {
    const visit = () => node.propose(['visit', Math.floor(Math.random() * records)], patient);
    for (let left = count; left > 0; left -= BATCH)
      await Promise.all(Array.from({ length: Math.min(left, BATCH) }, visit));
  },
  stop: () => node.stop(),
  async report() {
    const { appliedIndex, snapshotIndex } = node.status();
    const { user, system } = process.cpuUsage();
    return {
      'CPU time of the restart, s': (user + system) / 1e6,
      'replayed entries': appliedIndex - snapshotIndex,
      'peak RSS, MiB': process.resourceUsage().maxRSS / 1024,
    };
  },
};

serve(commands);
