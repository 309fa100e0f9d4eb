// An instance that proposes each command that its parent sends, and responds with the result or the error.
import { joinCluster } from '@raft/embedded';

/** @param {unknown} message */
const send = (message) => process.send?.(String(message));
const stateMachine = new URL('deploy-machine.mjs', import.meta.url);
process.once('disconnect', () => process.exit());
try {
  const cluster = await joinCluster({ ...JSON.parse(process.argv[2] ?? ''), stateMachine, logger() {} });
  const { app } = /** @type {any} */ (cluster);
  process.once('SIGTERM', () => void cluster.close().then(() => process.exit()));
  process.on('message', (name) => app.propose([name], { timeoutMs: 30_000 }).then(send, send));
  await cluster.ready();
  send('ready');
} catch (error) {
  send(error);
}
