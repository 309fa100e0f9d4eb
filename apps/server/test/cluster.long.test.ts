import { closeSync, existsSync, openSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { isRunning } from '../src/cluster/process-identity.js';
import type { ProcessIdentity } from '../src/cluster/process-identity.js';
import type { ClusterState } from '../src/cluster/state.js';
import { run, start } from '../../../tests/process/support/programs.js';
import type { Outcome, RunningProgram } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';

let cwd: string;
let basePort: number;
let program: RunningProgram | undefined;

beforeEach(async () => {
  cwd = temporaryDirectory();
  basePort = await freeBasePort();
  program = undefined;
});
afterEach(async () => {
  program?.kill('SIGKILL');
  await program?.ended;
  // Most tests have already stopped their cluster, so skip the cost of spawning the command.
  if ((await processes().catch(() => [])).some(isRunning)) await cluster('stop');
});

const flags = (): string[] => ['--base-port', String(basePort), '--heartbeat-interval', '50'];

async function cluster(...args: string[]): Promise<Outcome> {
  return run('cluster', args, { cwd });
}

function inForeground(...args: string[]): RunningProgram {
  program = start('cluster', [...flags(), ...args], { cwd });
  return program;
}

async function client(...args: string[]): Promise<[code: Outcome['code'], output: string]> {
  const { code, stdout, stderr } = await run('client', args, { cwd });
  // Concurrent tests may run servers on the default ports, which makes the client print a notice.
  const note = /^raft-client: using the cluster at \.raft-cluster.*; another is running at .*\n/;
  return [code, stdout + stderr.replace(note, '')];
}

async function processes(): Promise<ProcessIdentity[]> {
  const state = JSON.parse(await readFile(join(cwd, '.raft-cluster', 'cluster.json'), 'utf8')) as ClusterState;
  return state.nodes.flatMap(({ process }) => process ?? []);
}

describe('raft-cluster', () => {
  it('shows the leader, serves a client without flags, reports a killed node, and stops on Ctrl-C', async () => {
    const running = inForeground('--transport', 'tcp');
    const [, leader] = await running.says(
      /node (\d) is the leader in term \d+; a test key was written in .* ms and read in .* ms/,
    );
    await running.says(/stop with Ctrl-C, or with: .*\/raft-cluster stop/);
    expect(running.output()).toMatch(new RegExp(`node ${leader} +127.0.0.1:\\d+ +leader +process \\d+ +http://`));
    const nodes = await processes();
    expect(nodes.map(isRunning)).toEqual([true, true, true]);
    expect(await client('--op', 'set', '--key', 'mykey', '--value', 'hello raft')).toEqual([0, 'ok\n']);
    expect(await client('--op', 'get', '--key', 'mykey')).toEqual([0, 'hello raft\n']);

    process.kill(nodes[0]?.pid ?? 0, 'SIGKILL');
    await running.says(/node 1 \(process \d+\) exited with SIGKILL; see .*node-1\.log/);
    expect(await client('get', 'mykey')).toEqual([0, 'hello raft\n']);

    running.kill('SIGINT');
    const { code, stdout } = await running.ended;
    expect([code, stdout.trimEnd().split('\n').slice(-2)]).toEqual([0, ['stopping', 'stopped']]);
    expect(nodes.map(isRunning)).toEqual([false, false, false]);
    expect(await processes()).toEqual([]);
  });

  it('encrypts all traffic with generated certificates, which the client finds automatically', async () => {
    const running = inForeground('--tls', '--transport', 'tcp', '--nodes', '1');
    await running.says(/1 node, transport tcp with TLS, /);
    expect(await client('set', 'mykey', 'hello raft')).toEqual([0, 'ok\n']);
    const place = ['--transport', 'tcp', '--peers', `127.0.0.1:${basePort}`];
    expect(await client('get', 'mykey', ...place)).toEqual([
      1,
      `raft-client: 127.0.0.1:${basePort} uses TLS: add --tls-ca, or --tls for a public CA\n`,
    ]);
    const file = (name: string): string => join('.raft-cluster', 'certs', name);
    const files = ['--tls-ca', file('ca.pem'), '--tls-cert', file('client.pem'), '--tls-key', file('client.key')];
    expect(await client('get', 'mykey', ...place, ...files)).toEqual([0, 'hello raft\n']);
  });

  it('keeps its data across restarts unless --fresh is passed', async () => {
    expect(await cluster(...flags(), '--nodes', '1', '--transport', 'tcp', '--detach')).toMatchObject({ code: 0 });
    await client('set', 'k', 'v');
    expect((await cluster('stop')).code).toBe(0);
    expect((await cluster(...flags(), '--nodes', '1', '--transport', 'tcp', '--detach')).code).toBe(0);
    expect(await client('get', 'k')).toEqual([0, 'v\n']);
    await cluster('stop');
    expect((await cluster(...flags(), '--nodes', '1', '--transport', 'tcp', '--detach', '--fresh')).code).toBe(0);
    expect((await client('get', 'k'))[0]).toBe(4);
  });

  it('reports that stdout cannot be written and keeps running', async (context) => {
    if (!existsSync('/dev/full')) context.skip('needs /dev/full');
    const stdout = openSync('/dev/full', 'w');
    try {
      const args = [...flags(), '--nodes', '1', '--transport', 'tcp', '--storage', 'inmemory', '--detach'];
      const { code, stderr } = await run('cluster', args, { cwd, stdout });
      expect(stderr).toMatch(
        /^raft-cluster: cannot write output \(ENOSPC\)\nraft-cluster: the cluster is still running .*\n$/,
      );
      expect(code).toBe(1);
      expect((await processes()).map(isRunning)).toEqual([true]);
    } finally {
      closeSync(stdout);
    }
  });

  it('leaves no server behind when it is killed', async () => {
    const running = inForeground('--storage', 'inmemory', '--transport', 'tcp');
    await running.says(/stop with Ctrl-C/);
    const nodes = await processes();
    running.kill('SIGKILL');
    await running.ended;
    expect(nodes).toHaveLength(3);
    await expect.poll(() => nodes.filter(isRunning)).toEqual([]);
  });

  it('runs in the background until stopped, and rejects a second start', async () => {
    const started = await cluster(...flags(), '--storage', 'inmemory', '--detach');
    expect(started).toMatchObject({ code: 0, stderr: '' });
    expect(started.stdout).toMatch(/stop with: .*\/raft-cluster stop\n$/);
    const nodes = await processes();
    expect(nodes.map(isRunning)).toEqual([true, true, true]);
    expect(await client('set', 'k', 'v')).toEqual([0, 'ok\n']);

    const again = await cluster(...flags(), '--storage', 'inmemory');
    expect([again.code, again.stderr]).toEqual([
      2,
      expect.stringMatching(/^raft-cluster: a cluster is already running in .*\n$/),
    ]);

    const stopped = await cluster('stop');
    expect([stopped.code, stopped.stdout]).toEqual([0, expect.stringMatching(/^stopped the cluster in .*\n$/)]);
    expect(nodes.map(isRunning)).toEqual([false, false, false]);
  });

  it('can be stopped from another terminal while in the foreground', async () => {
    const running = inForeground('--storage', 'inmemory', '--transport', 'tcp', '--nodes', '1');
    await running.says(/stop with Ctrl-C/);
    const nodes = await processes();
    expect((await cluster('stop')).code).toBe(0);
    expect((await running.ended).code).toBe(0);
    expect(nodes.map(isRunning)).toEqual([false]);
  });

  it('reports why a node failed to start, and leaves nothing running', async () => {
    const { code, stderr } = await cluster('--base-port', String(basePort), '--election-timeout', '5ms-1ms');
    expect(stderr).toMatch(
      /^raft-cluster: node \d exited with exit code 2: raft-server: invalid --election-timeout "5ms-1ms": must be .*\n$/,
    );
    expect(code).toBe(1);
    expect(await processes()).toEqual([]);
  });

  it('exits when all nodes have exited', async () => {
    const running = inForeground('--storage', 'inmemory', '--transport', 'tcp', '--nodes', '2');
    await running.says(/stop with Ctrl-C/);
    for (const { pid } of await processes()) process.kill(pid, 'SIGKILL');
    expect(await running.ended).toMatchObject({ code: 1, stderr: 'raft-cluster: all nodes have exited\n' });
  });
});
