import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, chown, cp, mkdir, readdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { startedByPs } from '../src/cluster/process-identity.js';
import { httpPortOffset } from '../src/cluster/options.js';
import { hasData } from '../src/node/earlier-data.js';
import { run, startLine } from '../../../tests/process/support/programs.js';
import type { Outcome, RunningProgram, RunOptions } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';

let directory: string;
let port: number;
let running: RunningProgram[] = [];

beforeEach(async () => {
  directory = temporaryDirectory();
  port = await freeBasePort();
});
afterEach(async () => {
  for (const program of running) program.kill('SIGKILL');
  await Promise.all(running.map(async ({ ended }) => ended));
  running = [];
});

/** Runs in the test's own directory, which is also the home directory. */
function typed(line: string, options: RunOptions = {}): RunningProgram {
  const program = startLine(line, { cwd: directory, ...options, env: { HOME: directory, ...options.env } });
  running.push(program);
  return program;
}

async function stop(program: RunningProgram): Promise<Outcome> {
  program.kill('SIGTERM');
  return program.ended;
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', () => resolve(false)).listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

describe('documented command lines', () => {
  it('start a single in-memory node with an arbitrary address', async () => {
    const program = typed('raft-server --id 1 --peers "1=local-test" --transport inmemory --storage inmemory');
    await program.says(/leader in term/);
    expect((await stop(program)).code).toBe(0);
  });
});

describe('a data directory', () => {
  const server = (): string => `raft-server --id 1 --peers 1=127.0.0.1:${port} --transport inmemory`;

  it('expands ~, but uses the literal path if only that one has data', async () => {
    const first = typed(`${server()} --storage simplefile --data=~/raft`);
    await first.says(/leader in term/);
    await stop(first);
    expect(await readdir(directory)).toEqual(['raft']);

    // Recreate the directory that an earlier version made for the same command line.
    await mkdir(join(directory, '~'));
    expect(spawnSync('mv', ['raft', '~/raft'], { cwd: directory }).status).toBe(0);
    const second = typed(`${server()} --storage simplefile --data=~/raft`);
    await second.says(/leader in term/);
    expect(second.output()).toContain(
      `--data resolves to ${directory}/raft, but the data is in the literal path \\"${directory}/~/raft\\", which is used instead`,
    );
    await stop(second);
    expect(await readdir(directory)).toEqual(['~']);

    await cp(`${directory}/~/raft`, `${directory}/raft`, { recursive: true });
    expect((await typed(`${server()} --storage simplefile --data=~/raft`).ended).stderr).toMatch(
      /^raft-server: --data: found data in both .* and the literal path .*; move the outdated directory away\n$/,
    );
  });

  it('is not created if its path contains an unexpanded variable', async () => {
    const { code, stderr } = await typed(`${server()} --storage simplefile --data='$HOME/raft'`).ended;
    expect([code, stderr]).toEqual([
      2,
      'raft-server: --data: $HOME/raft contains $HOME, which was not expanded; use the full path\n',
    ]);
    expect(await readdir(directory)).toEqual([]);
  });

  it.for(['simplefile', 'level'])('may be inside a directory that is not readable: %s', async (storage, context) => {
    const [above, data] = [join(directory, 'above'), join(directory, 'above', 'data')];
    await mkdir(data, { recursive: true });
    // Root can read everything, so run the server as another user in that case.
    const other = process.getuid?.() === 0 ? { uid: 65_534 } : {};
    if (other.uid !== undefined) {
      if ((await run('server', ['-v'], other)).code !== 0)
        context.skip('other users cannot run the commands on this machine');
      await chown(data, other.uid, other.uid);
      await chmod(directory, 0o711);
    }
    await chmod(above, other.uid === undefined ? 0o300 : 0o711);
    try {
      const program = typed(`${server()} --storage ${storage} --data data`, { cwd: above, ...other });
      await program.says(/leader in term/);
      await stop(program);
    } finally {
      await chmod(above, 0o700);
    }
    expect(await hasData(data)).toBe(true);
  });
});

describe('a node with existing data', () => {
  const line = (rest: string): string => `raft-server --id 1 --transport tcp --storage simplefile --data data ${rest}`;

  it('rejects --join if it bootstrapped a cluster', async () => {
    const peers = `1=127.0.0.1:${port}`;
    const founder = typed(line(`--peers ${peers}`));
    await founder.says(/leader in term/);
    await stop(founder);
    const join = line(`--join --listen 127.0.0.1:${port}`);
    expect(await typed(join).ended).toMatchObject({
      code: 2,
      stderr:
        `raft-server: cannot use --join: data contains the data of node 1 of cluster raft, which was bootstrapped with --peers ${peers}; ` +
        'use --peers to resume in that cluster, or an empty directory to join another\n',
    });
    // Data from earlier versions has no marker file, so the node resumes as it did before.
    await rm(`${directory}/data/FOUNDED`);
    const old = typed(join);
    await old.says(/leader in term/);
    await stop(old);
  });

  it('can restart with --join if it was added to a cluster', async () => {
    const alone = line(`--peers 1=127.0.0.1:${port}`);
    const first = typed(alone);
    await first.says(/leader in term/);
    await stop(first);
    const both = `1=127.0.0.1:${port},2=127.0.0.1:${port + 1}`;
    const founder = typed(line(`--peers ${both}`));
    const [, fields] = await founder.says(/\{([^{}]*)"msg":"--peers differs from the stored membership/);
    expect(fields).toContain(`"membership":"1=127.0.0.1:${port}","peers":"${both}"`);
    const second = `raft-server --id 2 --join --listen 127.0.0.1:${port + 1} --transport tcp --storage level --data other`;
    const joined = typed(second);
    await joined.says(/up, on/);
    const to = ['--transport', 'tcp', '--peers', `127.0.0.1:${port}`];
    expect(await run('client', [...to, 'members', 'add', `2=127.0.0.1:${port + 1}`])).toMatchObject({ code: 0 });
    await stop(joined);
    const again = typed(second);
    await again.says(/--join: resuming in the cluster that the stored data belongs to/);
    // The node finds a leader or is elected itself.
    await again.says(/"leaderId":"[12]"/);
    await stop(founder);
    const refused = typed(alone);
    await refused.says(/cannot start node 1, whose cluster has other voters \(2\): .* list all members in --peers/);
    expect((await refused.ended).code).toBe(2);
  });
});

describe('command output', () => {
  it.each(['storage', 'certs', 'token'])('`help %s` prints the help of that subcommand', async (command) => {
    const [before, after] = await Promise.all([run('server', ['help', command]), run('server', [command, 'help'])]);
    expect(after.stdout).toMatch(new RegExp(`^raft-server ${command} `));
    expect([before.code, before.stdout]).toEqual([0, after.stdout]);
  });

  it('warns about unknown variables and about priority 0', async () => {
    const program = typed('raft-server --id 1 --peers 1=a:1 --transport inmemory --priority 0', {
      env: { RAFT_ELCTION_TIMEOUT: '5-9', RAFT_CLUSTER_NODES: '3' },
    });
    await program.says(
      /"msg":"unknown environment variable: RAFT_ELCTION_TIMEOUT \(did you mean RAFT_ELECTION_TIMEOUT\?\)"/,
    );
    await program.says(/--priority 0: this node campaigns only after four election timeouts without a leader/);
    await stop(program);
    expect((await typed('raft-server --id 1', { env: { RAFT_PEER: '1=a:1' } }).ended).stderr).toMatch(
      /^raft-server: --peers is required: .*; unknown environment variable: RAFT_PEER \(did you mean RAFT_PEERS\?\)\n$/,
    );
  });

  it('reports a failed write to stdout, but stays silent if the reader closed the pipe', async (context) => {
    if (!existsSync('/dev/full')) context.skip('needs /dev/full');
    const storage = fileStorage({ directory: join(directory, 'data') });
    await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'default' });
    await storage.close();
    expect((await typed('(raft-server storage dump --data data; echo $? >&2) > /dev/full').ended).stderr).toBe(
      'raft-server storage: cannot write output (ENOSPC)\n1\n',
    );
    for (const name of ['raft-server', 'raft-cluster']) {
      expect((await typed(`(${name} completion bash; echo $? >&2) > /dev/full`).ended).stderr).toBe(
        `${name}: cannot write output (ENOSPC)\n1\n`,
      );
    }
    // The reader exits before anything is written.
    expect((await typed('(sleep 0.1; raft-server storage dump --data data; echo $? >&2) | true').ended).stderr).toBe(
      '1\n',
    );
    expect((await typed('(sleep 0.1; raft-cluster -h; echo $? >&2) | true').ended).stderr).toBe('1\n');
  });
});

describe('raft-cluster', () => {
  it('finds the leader on ports that fetch blocks, and suggests npx commands when installed', async (context) => {
    // `fetch` blocks all of these ports.
    for (const httpPort of [6666, 6667, 6668, 6669, 10080]) {
      const basePort = httpPort - httpPortOffset;
      if (!(await isFree(httpPort)) || !(await isFree(basePort))) continue;
      const cluster = typed(`raft-cluster --nodes 1 --base-port ${basePort} --transport tcp`, {
        env: {
          // The package manager was started in another directory, so the launchers of the clone do not apply.
          INIT_CWD: process.cwd(),
          npm_config_user_agent: 'npm/10.8.2 node/v20',
        },
      });
      await cluster.says(/npx raft-client /);
      await expect(fetch(`http://127.0.0.1:${httpPort}`)).rejects.toMatchObject({ cause: { message: 'bad port' } });
      expect(await stop(cluster)).toMatchObject({ code: 0, stdout: expect.not.stringContaining('pnpm') });
      return;
    }
    context.skip('all of these ports are in use');
  });

  it('identifies a process regardless of the time zone', async (context) => {
    if (spawnSync('ps', ['-o', 'lstart=', '-p', String(process.pid)]).status !== 0) context.skip('needs ps');
    const { TZ } = process.env;
    try {
      const seen = ['Asia/Tokyo', 'America/New_York'].map((zone) => {
        process.env['TZ'] = zone;
        return startedByPs(process.pid);
      });
      expect(seen[0]).toMatch(/\d\d:\d\d:\d\d \d{4} UTC$/);
      expect(seen[1]).toBe(seen[0]);
    } finally {
      if (TZ === undefined) delete process.env['TZ'];
      else process.env['TZ'] = TZ;
    }
  });
});
