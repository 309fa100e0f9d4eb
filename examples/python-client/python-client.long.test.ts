import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startEtcdServers } from '../../tests/process/support/etcd.js';
import { launch } from '../../tests/process/support/programs.js';

// Debian's packages are installed for the system Python, which may not be first on the PATH.
const python = ['python3', '/usr/bin/python3'].find((file) => spawnSync(file, ['-c', 'import etcd3']).status === 0);

test('the Python client registers, lists and watches through any server', { timeout: 300_000 }, async (context) => {
  if (python === undefined) return context.skip('needs python3-etcd3');
  const servers = await startEtcdServers();
  onTestFinished(async () => servers.close());
  for (const endpoint of servers.endpoints) {
    const client = launch(python, [join(import.meta.dirname, 'client.py'), endpoint], {});
    onTestFinished(() => client.kill('SIGKILL'));
    const stdout = 'found services/web/1 10.0.0.1:8080\ngone services/web/1\n';
    expect(await client.ended).toEqual({ code: 0, stdout, stderr: '' });
  }
});
