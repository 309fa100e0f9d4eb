import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { prepareDirectory } from '../src/node/data-directory.js';
import { run, start, version } from '../../../tests/process/support/programs.js';
import type { Outcome, RunningProgram, RunOptions } from '../../../tests/process/support/programs.js';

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

/** Starts a single node. */
function single(args: readonly string[], options: RunOptions = {}, httpHost = '127.0.0.1'): RunningProgram {
  const own = ['--id', '1', '--peers', `1=127.0.0.1:${port}`, '--http', `${httpHost}:${port + 100}`];
  const program = start('server', [...own, ...args], options);
  running.push(program);
  return program;
}

/**
 * Waits until the node is the leader and has nothing left to write. The first leader appends a second entry to record
 * the cluster UUID.
 */
async function waitForLeader(): Promise<Record<string, unknown>> {
  return vi.waitFor(async () => {
    const response = await fetch(`http://127.0.0.1:${port + 100}/status`).catch(() => undefined);
    const status = (await response?.json()) as Record<string, unknown> | undefined;
    if (status?.['role'] === 'leader' && status['clusterUuid'] !== '' && status['appliedIndex'] === status['lastIndex'])
      return status;
    throw new Error(`the node did not become leader: ${running.map((program) => program.output()).join('\n')}`);
  });
}

/** Runs the client against the node, over TCP. */
async function client(...args: string[]): Promise<Outcome> {
  return run('client', [...args, '--peers', `127.0.0.1:${port}`, '--transport', 'tcp', '--timeout', '60s']);
}

/** The server does not recognize this form of the address as loopback. */
const networkHost = '[::ffff:127.0.0.1]';

describe('a single node', () => {
  it('runs entirely in memory, without a port', async () => {
    const program = single(['--transport', 'inmemory', '--storage', 'inmemory']);
    await program.says(/up, without a port: inmemory stays in this process/);
    expect(await waitForLeader()).toMatchObject({
      id: '1',
      clusterId: 'raft',
      leaderId: '1',
      peers: [],
      version,
      membership: { voters: ['1'], learners: [], outgoing: [] },
    });
    program.kill('SIGTERM');
    const { code, stdout, stderr } = await program.ended;
    expect([code, stdout]).toEqual([0, '']);
    for (const line of stderr.trimEnd().split('\n'))
      expect(JSON.parse(line)).toMatchObject({ node: '1', cluster: 'raft' });
  });

  it('exits with 2 if its port would be open to unauthenticated clients', async () => {
    const { code, stderr } = await single(['--listen', `${networkHost}:${port}`]).ended;
    expect([code, stderr]).toEqual([2, expect.stringContaining('add --auth-tokens and --cluster-token-file')]);
  });

  it.each([
    ['warns once if its --http port is open to unauthenticated clients', [], 1],
    ['does not warn with --insecure', ['--insecure'], 0],
  ])('%s', async (_, flags, warnings) => {
    const program = single(flags, {}, networkHost);
    await waitForLeader();
    program.kill('SIGTERM');
    const { stderr } = await program.ended;
    expect(stderr.match(/"level":"warn".*ANYONE who can reach/g) ?? []).toHaveLength(warnings);
  });

  it.each(['simplefile', 'level'])(
    'stops cleanly on SIGINT and when stdin closes, and keeps its term: %s',
    async (storage) => {
      const durable = ['--transport', 'tcp', '--storage', storage, '--data', join(directory, 'new', 'data')];
      const first = single([...durable]);
      const { term } = await waitForLeader();
      first.kill('SIGINT');
      expect(await first.ended).toMatchObject({ code: 0 });
      const second = single([...durable, '--stop-on-stdin-end']);
      expect((await waitForLeader())['term']).toBeGreaterThan(Number(term));
      second.child.stdin?.end();
      expect(await second.ended).toMatchObject({ code: 0 });
    },
  );

  it('runs and stops while its stderr is a full pipe', async () => {
    const fifo = join(directory, 'stderr');
    expect(spawnSync('mkfifo', [fifo]).status).toBe(0);
    const pipe = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK);
    try {
      expect(() => {
        for (;;) writeSync(pipe, Buffer.alloc(4096));
      }).toThrow(/EAGAIN/);
      const program = single(['--transport', 'inmemory', '--log-level', 'debug'], { stderr: pipe });
      await waitForLeader();
      program.kill('SIGTERM');
      expect((await program.ended).code).toBe(0);
    } finally {
      closeSync(pipe);
    }
  });

  it('keeps running when stderr is closed', async () => {
    const program = single(['--transport', 'inmemory', '--log-level', 'debug']);
    program.child.stdout?.destroy();
    await waitForLeader();
    program.child.stderr?.destroy();
    await sleep(50);
    await waitForLeader();
    program.kill('SIGTERM');
    expect(await program.ended).toMatchObject({ code: 0 });
  });
});

describe('a node whose disk fails', () => {
  it.for([
    ['simplefile', '/\\d+\\.log at offset \\d+: EFBIG'],
    // Either LevelDB's log or the raft-level file fails, depending on which is written first.
    ['level', '(: .*\\.log: File too large|/raft-level: EFBIG)'],
  ])(
    'exits without waiting for the shutdown timeout, with the file and the cause in its last log line: %s',
    async ([storage = '', cause], context) => {
      const data = join(directory, 'data');
      const durable = ['--transport', 'tcp', '--storage', storage, '--data', data];
      const program = single(durable);
      await waitForLeader();
      // On a busy machine, a stall could start a new election, and writing the vote would fail before the
      // client's command does.
      expect((await client('configure', '--all', 'election-timeout=20s-30s')).code).toBe(0);
      await waitForLeader();
      // Limit the file size to one byte, so that every further write fails.
      const limited = spawnSync('prlimit', ['--pid', String(program.pid), '--fsize=1:1']);
      if (limited.error !== undefined) return context.skip('needs prlimit (Debian package util-linux)');
      expect((await client('set', 'k', 'v', '--no-session')).code).toBe(3);
      const { code, stderr } = await program.ended;
      // After the shutdown timeout, the process would kill itself instead.
      expect(code).toBe(1);
      expect(stderr.trimEnd().split('\n').at(-1)).toMatch(
        new RegExp(`^raft-server: node 1 stopped: the storage failed: cannot write ${data}${cause}`),
      );
      // The failed write corrupted nothing, so the storage opens again.
      const again = single(durable);
      await waitForLeader();
      again.kill('SIGTERM');
      expect((await again.ended).code).toBe(0);
    },
  );

  it('refuses to start with a corrupt log, and reports the file and offset', async () => {
    const data = join(directory, 'data');
    const durable = ['--transport', 'tcp', '--storage', 'simplefile', '--data', data];
    const program = single(durable);
    await waitForLeader();
    program.kill('SIGTERM');
    await program.ended;
    const name = (await readdir(data)).find((file) => file.endsWith('.log'));
    const file = join(data, name ?? '');
    const bytes = await readFile(file);
    // Corrupt the first record, which is followed by intact ones.
    bytes.writeUInt8(bytes.readUInt8(90) ^ 1, 90);
    await writeFile(file, bytes);
    const { code, stderr } = await single(durable).ended;
    expect(code).toBe(1);
    expect(stderr.trimEnd().split('\n').at(-1)).toMatch(new RegExp(`^raft-server: ${file} is corrupt at offset \\d+`));
  });
});

test('a data directory path may go through a directory that does not exist yet', async () => {
  const data = `${directory}/missing/../data`;
  await prepareDirectory(data, 'simplefile');
  expect(await readdir(data)).toEqual([]);
});

describe('refuses to start with', () => {
  /** Expects a one-line error without a stack trace, and exit code 2. */
  async function expectUsageError(args: readonly string[], line: string | RegExp): Promise<void> {
    const { code, stdout, stderr } = await run('server', args);
    expect(stdout).toBe('');
    if (typeof line === 'string') expect(stderr).toBe(`raft-server: ${line}\n`);
    else expect(stderr).toMatch(line);
    expect(
      stderr
        .trimEnd()
        .split('\n')
        .filter((text) => !text.startsWith('{')),
    ).toHaveLength(1);
    expect(code).toBe(2);
  }
  const peers = (): string => `1=127.0.0.1:${port},2=127.0.0.1:${port + 1}`;

  it('an ID that is not in --peers', async () => {
    await expectUsageError(
      ['--id', '3', '--peers', peers()],
      '--id 3 is not in --peers (IDs: 1, 2); use a listed ID or add this node',
    );
  });

  it('an unknown flag', async () => {
    await expectUsageError(['--id', '3', '--peer', peers()], 'unknown flag --peer: did you mean --peers?');
  });

  it('simplefile without --data', async () => {
    await expectUsageError(
      ['--id', '1', '--peers', peers(), '--storage', 'simplefile'],
      '--storage simplefile requires a data directory; add --data DIR',
    );
  });

  it.each([
    ['simplefile', 'level'],
    ['level', 'simplefile'],
  ])('a %s directory and --storage %s', async (before, after) => {
    const data = join(directory, 'data');
    const program = single(['--transport', 'tcp', '--storage', before, '--data', data]);
    await waitForLeader();
    program.kill('SIGTERM');
    await program.ended;
    await expectUsageError(
      ['--id', '1', '--peers', peers(), '--transport', 'tcp', '--storage', after, '--data', data],
      `--data ${data} contains data for --storage ${before}, not ${after}; use that backend, or another directory`,
    );
  });

  it.each(['tcp', 'grpc'])('a port in use, with %s, and leaves no data behind', async (transport) => {
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
      await expectUsageError(
        [
          '--id',
          '1',
          '--peers',
          peers(),
          '--transport',
          transport,
          '--storage',
          'simplefile',
          '--data',
          join(directory, 'data'),
        ],
        `--listen 127.0.0.1:${port} is already in use; stop the process that is listening there, or choose another port`,
      );
      expect(await readdir(join(directory, 'data'))).toEqual([]);
    } finally {
      server.close();
    }
  });

  it('except for an address that this machine does not have, which may appear later', async () => {
    const { code, stderr } = await run('server', [
      '--id',
      '1',
      '--peers',
      peers(),
      '--listen',
      '192.0.2.1:7001',
      '--insecure',
    ]);
    expect(stderr).toMatch(/^raft-server: --listen: cannot listen on 192\.0\.2\.1:7001: .*EADDRNOTAVAIL.*\n$/);
    expect(code).toBe(1);
  });

  it('an --http port that is in use', async () => {
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
      await expectUsageError(
        ['--id', '1', '--peers', `1=127.0.0.1:${port}`, '--transport', 'inmemory', '--http', `127.0.0.1:${port}`],
        `--http 127.0.0.1:${port} is already in use; choose another port`,
      );
    } finally {
      server.close();
    }
  });

  it('a data directory that is a file or cannot be created', async () => {
    const file = join(directory, 'file');
    await writeFile(file, '');
    const args = ['--id', '1', '--peers', peers(), '--storage', 'simplefile', '--data'];
    await expectUsageError([...args, file], `--data ${file} is a file, not a directory`);
    await expectUsageError(
      [...args, join(file, 'data')],
      `--data ${join(file, 'data')} cannot be created (ENOTDIR); create it manually, or choose another directory`,
    );
  });

  it('a data directory that is not writable', async () => {
    // Even root cannot write to /proc/1.
    const target = process.getuid?.() === 0 ? '/proc/1' : '/usr';
    await expectUsageError(
      ['--id', '1', '--peers', peers(), '--storage', 'simplefile', '--data', join(target, 'raft-data')],
      new RegExp(
        `^raft-server: --data ${target}/raft-data cannot be created \\(E\\w+\\); create it manually, or choose another directory\\n$`,
      ),
    );
  });

  it('a data directory that is in use or belongs to another node or cluster', async () => {
    const data = join(directory, 'data');
    const durable = ['--storage', 'simplefile', '--data', data, '--transport', 'tcp', '--peers', peers()];
    const owner = single(['--storage', 'simplefile', '--data', data, '--transport', 'tcp']);
    await waitForLeader();
    await expectUsageError(
      ['--id', '2', ...durable],
      `--data: ${data} is in use by this or another process; stop the node that is using it, or use a different directory`,
    );
    owner.kill('SIGTERM');
    await owner.ended;
    await expectUsageError(
      ['--id', '2', ...durable],
      `--data: ${data} belongs to node 1, not to node 2; use a separate directory for each node`,
    );
    await expectUsageError(
      ['--id', '1', ...durable, '--cluster-id', 'other'],
      `--data: ${data} belongs to cluster raft, not to cluster other; use a separate directory for each cluster`,
    );
  });
});

describe('the commands', () => {
  it('print their version when run with node', () => {
    const { status, stdout } = spawnSync(process.execPath, ['apps/server/dist/main.js', '--version'], {
      encoding: 'utf8',
    });
    expect([status, stdout]).toEqual([0, `${version}\n`]);
  });

  it('show their help', async () => {
    expect(await run('server', ['--help'])).toMatchObject({ code: 0, stderr: '' });
    expect(await run('cluster', ['--help'])).toMatchObject({ code: 0, stderr: '' });
  });
});
