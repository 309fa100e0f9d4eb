import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { launch, run, start, version } from '../../../tests/process/support/programs.js';
import { stopAfterTest, temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';

const clientFile = fileURLToPath(new URL('../dist/main.js', import.meta.url));

async function startServer(...flags: string[]) {
  const address = `127.0.0.1:${await freeBasePort()}`;
  const place = ['--id', '1', '--peers', `1=${address}`, '--transport', 'tcp'];
  const server = stopAfterTest(start('server', [...place, '--stop-on-stdin-end', ...flags]));
  await server.says(/leader in term/);
  return { server, env: { RAFT_PEERS: address, RAFT_TRANSPORT: 'tcp' } };
}

describe('the built commands', () => {
  it.each(['client', 'server', 'cluster'] as const)('raft-%s prints its version and English help', async (name) => {
    const options = { env: { LC_ALL: 'de_DE.UTF-8' } };
    const [h, help, v, word] = await Promise.all(
      ['-h', 'help', '-v', 'version'].map(async (argument) => run(name, [argument], options)),
    );
    expect(h).toEqual({ code: 0, stdout: expect.stringContaining('Options:'), stderr: '' });
    expect(v).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
    expect([help, word]).toEqual([h, v]);
  });

  it('raft-cluster suggests commands that match how it was invoked', async () => {
    const cwd = temporaryDirectory();
    const env = {
      npm_package_name: 'raft-for-typescript',
      // The package manager was started in another directory, so the launchers of the clone do not apply.
      INIT_CWD: process.cwd(),
      npm_config_user_agent: 'pnpm/12.31.0 node/v20',
      npm_execpath: '/cache/_npx/1/pnpm.cjs',
    };
    const flags = ['--nodes', '1', '--base-port', String(await freeBasePort()), '--transport', 'tcp'];
    const cluster = stopAfterTest(start('cluster', flags, { cwd, env }));
    await cluster.says(/npx -y pnpm@12\.31\.0 raft-client /);
    expect(await run('cluster', ['stop'], { cwd })).toMatchObject({ code: 0 });
    expect((await cluster.ended).code).toBe(0);
  });

  it('raft-client suggests a fix when the server is at its client limit', async () => {
    const { env } = await startServer('--max-clients', '1');
    const { stdout } = await run('client', ['set', 'key', 'seen', '--timeout', '60s', '--output', 'json'], { env });
    const { revision } = JSON.parse(stdout) as { revision: number };
    await stopAfterTest(start('client', ['watch', 'key', '--from-revision', String(revision)], { env })).says(/seen/);
    expect(await run('client', ['get', 'key', '--timeout', '3s'], { env })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('close other clients, or start the servers with a higher --max-clients'),
    });
  });

  it('bench shows its progress on a terminal, and fails when outcomes are unknown', async (context) => {
    if (spawnSync('script', ['--version']).error !== undefined) context.skip('needs script (Debian package bsdutils)');
    const { server, env } = await startServer();
    const line = `exec '${process.execPath}' '${clientFile}' bench --clients 1 --duration 60 --warm-up 0 --timeout 500`;
    const terminal = stopAfterTest(launch('script', ['-qec', line, '/dev/null'], { env: { ...env, TERM: 'xterm' } }));
    const [, errors] = await terminal.says(/\d of 60 s: [1-9]\d* writes\/s, p99 [\d.]+ ms, (\d+) errors/);
    server.kill('SIGSTOP');
    await terminal.says(new RegExp(`ms, ${errors} errors[^]*ms, (?!${errors} )\\d+ errors`));
    terminal.child.stdin?.write('\u0003');
    expect(await terminal.ended).toMatchObject({ code: 3, stdout: expect.stringContaining('RAFT_UNKNOWN_OUTCOME') });
    const seconds = terminal.output().match(/\d+ of 60 s/g);
    expect(seconds).toEqual([...new Set(seconds)]);
  });
});
