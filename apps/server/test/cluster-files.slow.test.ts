import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { identify, isRunning, signal } from '../src/cluster/process-identity.js';
import { dataFolder, layOut } from '../src/cluster/layout.js';
import { program, readClusterOptions } from '../src/cluster/options.js';
import type { ClusterOptions } from '../src/cluster/options.js';
import { readState, withoutProcesses, writeState } from '../src/cluster/state.js';
import { stopCluster } from '../src/cluster/stop.js';
import { readFlags } from '../src/flags/flags.js';
import { freeBasePort } from '../../../tests/support/ports.js';

let directory: string;
let basePort: number;

beforeEach(async () => {
  directory = temporaryDirectory();
  basePort = await freeBasePort();
});

async function options(...args: string[]): Promise<ClusterOptions> {
  const given = await readFlags(program, ['--data', directory, '--base-port', String(basePort), ...args], {}, '');
  if (typeof given === 'string') throw new Error(given);
  return readClusterOptions(given);
}

describe('process identity', () => {
  it('does not signal a different process with the same PID', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    try {
      const known = identify(child.pid ?? 0);
      if (known === undefined) throw new Error('the child process is not running');
      expect(isRunning(known)).toBe(true);
      expect(signal({ ...known, started: 'another time' }, 'SIGKILL')).toBe(false);
      expect(isRunning(known)).toBe(true);
      const exit = once(child, 'exit');
      expect(signal(known, 'SIGTERM')).toBe(true);
      expect(await exit).toEqual([null, 'SIGTERM']);
      expect(isRunning(known)).toBe(false);
    } finally {
      child.kill('SIGKILL');
    }
  });
});

describe('the layout of a cluster', () => {
  it('assigns ports to each node', async () => {
    const { nodes } = await layOut(await options('--nodes', '2'));
    expect(nodes).toEqual([
      { id: '1', address: `127.0.0.1:${basePort}`, http: `127.0.0.1:${basePort + 100}` },
      { id: '2', address: `127.0.0.1:${basePort + 1}`, http: `127.0.0.1:${basePort + 101}` },
    ]);
  });

  it('reports the ports that are in use', async () => {
    const server = createServer().listen(basePort + 1, '127.0.0.1');
    try {
      await once(server, 'listening');
      const { port } = server.address() as AddressInfo;
      await expect(layOut(await options())).rejects.toThrow(
        `127.0.0.1:${port} already in use; stop the process that is listening there, or choose another --base-port`,
      );
    } finally {
      server.close();
    }
  });

  it('refuses to start while a previous cluster is running', async () => {
    const state = await layOut(await options('--nodes', '1'));
    const own = identify(process.pid);
    if (own === undefined) throw new Error('cannot identify this process');
    await writeState(directory, { ...state, nodes: state.nodes.map((node) => ({ ...node, process: own })) });
    await expect(layOut(await options())).rejects.toThrow(
      `a cluster is already running in ${directory} (process ${own.pid})`,
    );
  });

  it('uses a separate data directory per cluster size, and removes only cluster files with --fresh', async () => {
    const [three, five] = [await options('--nodes', '3'), await options('--nodes', '5', '--fresh')];
    expect([dataFolder(three), dataFolder(five)]).toEqual([`3-nodes-${basePort}`, `5-nodes-${basePort}`]);
    await writeState(directory, await layOut(three));
    await mkdir(join(directory, dataFolder(three), 'node-1'), { recursive: true });
    await writeFile(join(directory, 'mine.txt'), '');
    expect((await layOut(five)).nodes).toHaveLength(5);
    expect(await readdir(directory)).toEqual(['mine.txt']);
  });

  it('refuses to wipe a directory that does not belong to a cluster', async () => {
    await writeFile(join(directory, 'mine.txt'), '');
    await expect(layOut(await options('--fresh'))).rejects.toThrow(/contains mine.txt, and cluster.json is missing/);
    expect(await readdir(directory)).toEqual(['mine.txt']);
  });

  it('rejects an invalid cluster.json', async () => {
    await writeFile(join(directory, 'cluster.json'), '{');
    await expect(layOut(await options())).rejects.toThrow(/cluster.json is not a valid cluster state file/);
  });
});

describe('cluster options', () => {
  const bad: [args: string[], message: RegExp][] = [
    [['--transport', 'inmemory'], /^--transport inmemory cannot connect separate processes; use grpc or tcp$/],
    [['--transport', 'udp'], /^invalid --transport "udp"/],
    [['--storage', 'disk'], /^invalid --storage "disk": must be inmemory, simplefile or level$/],
    [['--nodes', '10'], /^invalid --nodes "10": must be an integer from 1 to 9$/],
    [['halt'], /^unknown command "halt": expected one of start, stop$/],
  ];
  it.each(bad)('rejects %j', async (args, message) => {
    await expect(options(...args)).rejects.toThrow(message);
  });
});

describe('stopping', () => {
  it('signals only the processes that the cluster started', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    try {
      const [known, unrelated] = [identify(child.pid ?? 0), identify(other.pid ?? 0)];
      if (known === undefined || unrelated === undefined) throw new Error('the child processes are not running');
      const state = await layOut(await options('--nodes', '2'));
      const processes = [known, { ...unrelated, started: 'another time' }];
      const nodes = state.nodes.flatMap((node, at) => {
        const identity = processes[at];
        return identity === undefined ? [] : [{ ...node, process: identity }];
      });
      await writeState(directory, { ...state, nodes });
      expect(await stopCluster(directory)).toBe(`stopped the cluster in ${directory}`);
      expect([isRunning(known), isRunning(unrelated)]).toEqual([false, true]);
      expect(await readState(directory)).toEqual(withoutProcesses(state));
      expect(await stopCluster(directory)).toBe(`no cluster is running in ${directory}`);
    } finally {
      child.kill('SIGKILL');
      other.kill('SIGKILL');
    }
  });

  it('reports that no cluster was started', async () => {
    expect(await stopCluster(directory)).toBe(`no cluster was started in ${directory}`);
  });
});
