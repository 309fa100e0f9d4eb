import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { makeToken } from '../../apps/server/src/auth/tokens.js';
import { startEtcdServers } from '../../tests/process/support/etcd.js';
import { launch } from '../../tests/process/support/programs.js';
import { temporaryDirectory } from '../../tests/support/cleanup.js';

// Debian's packages form a GOPATH, so nothing is downloaded.
const sources = [...(process.env['GOPATH']?.split(delimiter) ?? []), '/usr/share/gocode'].find((path) =>
  existsSync(join(path, 'src/go.etcd.io/etcd/clientv3')),
);

test('Go clients take turns with a lock, even with one server down', { timeout: 600_000 }, async (context) => {
  if (sources === undefined || spawnSync('go', ['version']).status !== 0)
    return context.skip('needs golang-go and golang-etcd-server-dev');
  const directory = temporaryDirectory();
  const program = join(directory, 'client');
  const build = { cwd: import.meta.dirname, env: { GO111MODULE: 'off', GOPATH: sources } };
  const built = await launch('go', ['build', '-p=1', '-o', program, 'main.go'], build).ended;
  expect(built).toEqual({ code: 0, stdout: '', stderr: '' });

  const token = makeToken();
  const servers = await startEtcdServers({ token });
  onTestFinished(async () => servers.close());
  const visit = async (): Promise<string> => {
    const { code, stdout, stderr } = await launch(program, servers.endpoints, { env: { RAFT_TOKEN: token } }).ended;
    return code === 0 ? stdout : stderr;
  };
  const together = await Promise.all([visit(), visit(), visit()]);
  expect(together.toSorted()).toEqual(['visits: 1\n', 'visits: 2\n', 'visits: 3\n']);
  await servers.cluster.kill((await servers.cluster.leader()) === '1' ? '2' : '1');
  expect(await visit()).toBe('visits: 4\n');
});
