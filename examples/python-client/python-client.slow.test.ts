import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { launch } from '../../tests/process/support/programs.js';
import { startServers } from '../../tests/support/examples.js';

// Debian's packages are installed for the system Python, which may not be first on the PATH.
const python = ['python3', '/usr/bin/python3'].find(
  (file) => spawnSync(file, ['-c', 'import grpc, google.protobuf']).status === 0,
);

test('the Python client writes and reads, even with one server down', { timeout: 300_000 }, async (context) => {
  if (python === undefined || spawnSync('protoc', ['--version']).status !== 0)
    return context.skip('needs python3-grpcio and protobuf-compiler');
  const generated = await mkdtemp(join(tmpdir(), 'raft-python-'));
  onTestFinished(() => rm(generated, { recursive: true }));
  const proto = join(import.meta.dirname, '../../proto');
  const compiled = await launch('protoc', ['-I', proto, `--python_out=${generated}`, 'kv/v1/kv.proto'], {}).ended;
  expect(compiled).toEqual({ code: 0, stdout: '', stderr: '' });

  const { cluster, token } = await startServers();
  const args = [join(import.meta.dirname, 'client.py'), ...cluster.addresses];
  const client = () => launch(python, args, { env: { PYTHONPATH: generated, RAFT_TOKEN: token } }).ended;
  const greeted = { code: 0, stdout: 'hello from Python\nNone\n', stderr: '' };
  expect(await client()).toEqual(greeted);
  await cluster.kill('1');
  expect(await client()).toEqual(greeted);
});
