// An instance that proposes each command that its parent sends, and responds with the result or the error.
import { joinCluster } from '@raft/embedded';
import { serve } from '../../../scripts/child.mjs';

const stateMachine = new URL('deploy-machine.mjs', import.meta.url);
/** @type {any} */
let cluster;

serve({
  async join() {
    cluster = await joinCluster({ ...JSON.parse(process.argv[2] ?? ''), stateMachine, logger() {} });
    process.once('SIGTERM', () => void cluster.close().then(() => process.exit()));
    await cluster.ready();
  },
  propose: (name) => cluster.app.propose([name], { timeoutMs: 30_000 }),
});
