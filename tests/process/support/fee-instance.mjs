// node fee-instance.mjs OPTIONS
// An application without a logger. It runs `fee-machine.mjs` unless MACHINE is `store`.
import { joinCluster } from '@raft/embedded';
import { serve } from '../../../scripts/child.mjs';
import machine from './fee-machine.mjs';

const options = JSON.parse(process.argv[2]);
const hasApp = process.env.MACHINE !== 'store';
if (hasApp) options.stateMachine = options.thread ? new URL('fee-machine.mjs', import.meta.url) : machine;
// An election aborts a repair, and many clusters share the machine.
const cluster = await joinCluster({ ...options, electionTimeoutMs: { min: 2000, max: 3000 } });
const limits = { timeoutMs: 60_000 };
await cluster.ready(limits);

serve({
  charge: () => cluster.app.propose(['charge', 'a'], limits),
  write: () =>
    Promise.all([cluster.kv.increment('count', 1, limits), hasApp && cluster.app.propose(['add', 'a'], limits)]),
  read: async () => ({
    ...(await cluster.app.read(['all', 'a'], limits)),
    stored: (await cluster.kv.increment('count', 0, limits)).value,
  }),
  repair: () => cluster.kv.check({ repair: true }),
});
