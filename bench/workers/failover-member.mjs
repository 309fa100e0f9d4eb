// One instance of an application that calls `joinCluster` with the default options, and closes it on SIGTERM.
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { value } from './closed-loop.mjs';
import { steadyWriter } from './steady-writer.mjs';

/** @type {{ peers: Record<string, string> } & Record<'id' | 'directory' | 'checkout', string>} */
const { checkout, ...options } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/embedded')} */
const { joinCluster } = await importFrom('@raft/embedded', checkout);
const cluster = await joinCluster({
  ...options,
  logger: (level, message) => void (level === 'error' && console.error(message)),
});
process.on('SIGTERM', () => void cluster.close().then(() => process.exit()));

/** @typedef {typeof commands} Commands */
const commands = {
  ready: () => cluster.ready({ timeoutMs: 60_000 }),
  isLeader: () => cluster.node.status().role === 'leader',
  ...steadyWriter(() => ({ write: (key) => cluster.kv.set(key, value) })),
};

serve(commands);
