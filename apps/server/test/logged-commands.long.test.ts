import { exec } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { plainEnv, run, start } from '../../../tests/process/support/programs.js';

test('the logged command that adds a node works as printed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft logged-'));
  const port = await freeBasePort();
  const [first, second] = [`1=127.0.0.1:${port}`, `2=127.0.0.1:${port + 1}`];
  expect((await run('server', ['certs', '--peers', `${first},${second}`, '--out', directory])).code).toBe(0);
  const startNode = (id: string, peers: string) => {
    const files = { ca: 'ca.pem', cert: `node-${id}.pem`, key: `node-${id}.key` };
    const tls = Object.entries(files).flatMap(([part, file]) => [`--tls-${part}`, join(directory, file)]);
    const flags = ['--transport', 'tcp', '--cluster-id', 'other', '--log-format', 'text', '--session-timeout', '86400'];
    const server = start('server', ['--id', id, '--peers', peers, ...flags, ...tls]);
    onTestFinished(async () => {
      server.kill('SIGKILL');
      await server.ended;
    });
    return server;
  };
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  await startNode('1', first).says(/--session-timeout 86400 means[^]*leader in term/);
  const newcomer = startNode('2', `${first},${second}`);
  const [, command] = await newcomer.says(/ run "(.* members add .*?)"/);
  const env = { ...plainEnv(), RAFT_TIMEOUT: '60s' };
  expect((await promisify(exec)(command!, { env })).stdout).toMatch(/^2 +voter /m);
});
