// The smoke test for operating systems and runtimes. It must pass on Windows: no shell, and no POSIX signals.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { get, request } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterState } from '../../apps/server/src/cluster/state.js';
import { launch } from '../process/support/programs.js';
import type { RunningProgram } from '../process/support/programs.js';
import { root } from '../repo/files.js';
import { makeFolder } from './folder.js';

const clusterProgram = 'apps/server/dist/cluster.js';
const clientProgram = 'apps/client/dist/main.js';

interface Runtime {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  /** Simulates a system that cannot report when a process started, as on Windows. */
  readonly hidesProcesses?: boolean;
}

const runtimes: readonly Runtime[] = [
  { name: 'Node.js', command: [process.execPath] },
  { name: 'Node.js without ps and /proc', command: [process.execPath], hidesProcesses: true },
  { name: 'Bun', command: ['bun'] },
  { name: 'Deno', command: ['deno', 'run', '--allow-all'] },
];

describe.for(runtimes)('$name', ({ command: [file, ...flags], hidesProcesses = false }) => {
  async function setUp(skip: (reason: string) => never) {
    const { error } = spawnSync(file, ['--version']);
    if (error !== undefined) skip(`needs ${file}`);
    if (hidesProcesses && process.platform === 'win32') skip('Windows has no ps or /proc to hide');
    const { cwd, basePort } = await makeFolder();
    const env: Record<string, string> = { DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' };
    if (hidesProcesses) {
      const preload = join(cwd, 'preload.mjs');
      writeFileSync(preload, `Object.defineProperty(process, 'platform', { value: 'freebsd' });`);
      Object.assign(env, { PATH: '', NODE_OPTIONS: `--import=${pathToFileURL(preload).href}` });
    }
    const start = (program: string, ...args: string[]): RunningProgram => {
      const running = launch(file, [...flags, join(root, program), ...args], { cwd, env, input: '' });
      onTestFinished(() => running.kill('SIGKILL'));
      return running;
    };
    const run = async (program: string, ...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await start(program, ...args).ended;
      if (code !== 0) throw new Error(`${program} exited with ${code}: ${stderr}`);
      return stdout.trim();
    };
    const read = (name: string): string => readFileSync(join(cwd, '.raft-cluster', name), 'utf8');
    const nodes = (): ClusterState['nodes'] => (JSON.parse(read('cluster.json')) as ClusterState).nodes;
    const expectStop = async (): Promise<void> => {
      expect(await run(clusterProgram, 'stop')).toMatch(/^stopped the cluster in [^;]+$/);
      for (const { id, http } of nodes()) {
        expect(read(`node-${id}.log`)).toContain('stopping: ');
        expect(await statusOf(http)).toBe('ECONNREFUSED');
      }
      expect(await run(clusterProgram, 'stop')).toMatch(/^no cluster is running/);
    };
    return { start, run, nodes, expectStop, ports: ['--base-port', String(basePort)] };
  }

  it('starts a cluster in the background, writes, reads and stops it gracefully', async ({ skip }) => {
    const { start, run, expectStop, ports, nodes } = await setUp(skip);
    // The directory lock needs to know the real platform.
    const args = [...ports, '--detach', '--tls', '--storage', hidesProcesses ? 'inmemory' : 'simplefile'];
    await run(clusterProgram, ...args);
    let pids = nodes().flatMap((node) => node.process?.pid ?? []);
    onTestFinished(() => pids.forEach((pid) => process.kill(pid, 'SIGKILL')));
    expect(await run(clientProgram, 'set', 'mykey', 'hello raft')).toBe('ok');
    expect(await run(clientProgram, 'get', 'mykey')).toBe('hello raft');
    expect((await start(clusterProgram, ...args).ended).stderr).toContain('a cluster is already running');
    await expectStop();
    pids = [];
  });

  it('pauses and resumes a node in the foreground, and stops while it is paused', async ({ skip }) => {
    const { start, expectStop, ports, nodes } = await setUp(skip);
    const storage = hidesProcesses ? 'inmemory' : 'level';
    const supervisor = start(clusterProgram, ...ports, '--nodes', '1', '--transport', 'tcp', '--storage', storage);
    const [, page] = await supervisor.says(/look: (\S+)\n/);
    for (const [action, status] of [
      ['pause', 'ABORT_ERR'],
      ['resume', 200],
      ['pause', 'ABORT_ERR'],
    ] as const) {
      await post(`${page}/node?id=1&action=${action}`);
      await expect.poll(async () => statusOf(nodes()[0]?.http, 300)).toBe(status);
    }
    await expectStop();
    expect((await supervisor.ended).code).toBe(0);
  });

  // The remaining tests do not identify processes, or need the real platform for the directory lock.
  if (hidesProcesses) return;

  it('keeps a lock through a blocked event loop with thread: true', async ({ skip }) => {
    const { run } = await setUp(skip);
    expect(await run('tests/platforms/blocking.mjs')).toBe('held');
  });

  it('leaves no paused node behind when raft-cluster is killed', async ({ skip }) => {
    const { start, ports, nodes } = await setUp(skip);
    const supervisor = start(clusterProgram, ...ports, '--nodes', '1', '--transport', 'tcp', '--storage', 'inmemory');
    const [, page] = await supervisor.says(/look: (\S+)\n/);
    const status = async () => statusOf(nodes()[0]?.http, 300);
    await post(`${page}/node?id=1&action=pause`);
    await expect.poll(status).toBe('ABORT_ERR');
    supervisor.kill('SIGKILL');
    await expect.poll(status).toBe('ECONNREFUSED');
  });

  it('runs an application with each transport and storage backend', async ({ skip }) => {
    const { run } = await setUp(skip);
    const setups = ['tcp/level/tls', 'grpc/file/tls'];
    const output = await run('tests/platforms/application.mjs', 'memory/memory', ...setups);
    expect(output.split('\n')).toEqual(['memory/memory 3 3', ...setups.map((setup) => `${setup} 3 6`)]);
  });
});

async function post(url: string): Promise<void> {
  await new Promise((resolve, reject) => {
    request(url, { method: 'POST', agent: false }, (response) => resolve(response.resume()))
      .on('error', reject)
      .end();
  });
}

/** Returns the HTTP status or the error code. Avoids `fetch`, which rejects some ports. */
async function statusOf(address: string | undefined, timeoutMs = 10_000): Promise<number | string | undefined> {
  return new Promise((resolve) => {
    get(`http://${address}/status`, { agent: false, signal: AbortSignal.timeout(timeoutMs) }, (response) =>
      resolve(response.resume().statusCode),
    ).on('error', ({ code }: NodeJS.ErrnoException) => resolve(code));
  });
}
