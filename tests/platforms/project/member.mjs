// The cluster member that scripts/platforms/scenario.mjs controls. Election and heartbeat timeouts are the defaults.
import assert from 'node:assert/strict';
import { joinCluster, saveBackup } from '@raft/embedded';
import machine from './machine.mjs';

const { DISCOVER: discover, LISTEN: listen, DATA_DIR: directory, BACKUP: restoreFrom } = process.env;
const options = { timeoutMs: 60_000 };
const entriesOf = (batch) =>
  Array.from({ length: 50 }, (_, index) => [`${batch}/${index}`, 'é'.repeat(index === 0 ? 300_000 : index)]);

export async function startMember(overrides) {
  // Do not outlive a scenario that was killed.
  setTimeout(() => process.exit(1), 600_000).unref();
  const cluster = await joinCluster({
    discover,
    listen,
    directory,
    restoreFrom,
    stateMachine: machine,
    ...overrides,
  }).catch((error) => {
    console.error(error.code, error);
    process.exit(1);
  });
  const { app, kv } = cluster;
  const commands = {
    ready: () => cluster.ready(options),
    role: async () => (await kv.status('local')).role,
    write: (batch) => Promise.all(entriesOf(batch).map((entry) => app.propose(['put', ...entry], options))),
    async verify(batch) {
      for (const [key, text] of entriesOf(batch))
        assert.ok((await app.read(['text', key], options)) === text, `lost ${key}`);
    },
    snapshot: () => kv.snapshot('local', options),
    backup: (path) => saveBackup(kv, path),
    check: async () => (await kv.check(options)).ok,
  };
  return { cluster, commands };
}
