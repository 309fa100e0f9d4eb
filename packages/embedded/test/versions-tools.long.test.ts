import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inspectBackup } from '../../../apps/client/src/backup/inspect.js';
import { joinCluster, saveBackup } from '../src/index.js';
import { definitions } from './contract/versions-machines.mjs';
import { storage } from './storage-command.js';
import { temporaryDirectory } from './support.js';

it('the offline tools inspect and recover the data of a versioned state machine', async () => {
  const root = await temporaryDirectory();
  const [directory, backup] = [join(root, 'data'), join(root, 'backup')];
  const options = { directory, logger() {} };
  {
    await using old = await joinCluster({ ...options, stateMachine: definitions.v0 });
    await old.app.propose(['add', 'a']);
  }
  await using cluster = await joinCluster({ ...options, stateMachine: definitions.v2 });
  await cluster.app.propose(['add', 'b']);
  const now = await cluster.app.propose(['now', 'a']);
  await saveBackup(cluster.kv, backup);
  await cluster.close();

  expect((await inspectBackup(backup, { output: 'text' })).output).toMatch(/commands +add, .*expire.*is intact/s);
  const dump = await storage('dump', '--data', directory);
  expect(dump).toMatch(/sessionCommand +command now: changed /m);
  expect(dump).toContain(`time ${new Date(now).toISOString()}`);
  expect(await storage('verify', '--data', directory)).toMatch(/no problems$/);
  await storage('recover', '--data', directory, '--new-cluster-id', 'new', '--apply');

  const recovered = { ...options, clusterId: 'new' };
  await expect(joinCluster({ ...recovered, stateMachine: definitions.v1 })).rejects.toMatchObject({
    code: 'RAFT_COMMAND_VERSION',
  });
  await using restarted = await joinCluster({ ...recovered, stateMachine: definitions.v2 });
  const { app } = restarted;
  expect(await app.read(['count', 'a'])).toBe(1101);
  expect(await app.propose(['now', 'a'])).toBeGreaterThanOrEqual(now);
  await app.propose(['expire', 'b', 0]);
  await expect.poll(() => app.read(['$keys'])).toEqual({ keys: ['a'] });
});
