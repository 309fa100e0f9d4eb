import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { dividedVariants, runsGateCases } from '../../../tests/support/tier.js';
import { runClient } from '../src/cli.js';
import type { LoadReport } from '../src/commands/load.js';
import { connectors, ServerCluster } from '../../../tests/process/support/cluster.js';
import { pinLeader } from '../../../tests/process/support/pin-leader.js';
import { run, version } from '../../../tests/process/support/programs.js';
import type { Outcome, RunOptions } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';

let directory: string;
let servers: ServerCluster;
let used: 'tcp' | 'grpc';

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-client-'));
});
afterAll(async () => rm(directory, { recursive: true, force: true }));

async function startServers(transport: 'tcp' | 'grpc', size: number): Promise<void> {
  used = transport;
  const basePort = await freeBasePort();
  const flags = ['--heartbeat-interval', '20'];
  servers = new ServerCluster({ transport, storage: 'inmemory', directory, basePort, size, flags });
  servers.startAll();
  // Even a single server steps down if it stalls for an election timeout.
  await pinLeader(servers, connectors[transport]());
}

const unusedAddress = async (): Promise<string> => `127.0.0.1:${await freeBasePort()}`;

/** Runs the client as a subprocess, or in-process, which is about 100 times faster. */
type Call = (args: readonly string[]) => Promise<Outcome>;

const env = (): Record<string, string> => ({
  RAFT_PEERS: servers.addresses.join(','),
  RAFT_TRANSPORT: used,
  RAFT_TIMEOUT: '60s',
});

async function program(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  return run('client', args, { ...options, env: env() });
}

async function inProcess(args: readonly string[]): Promise<Outcome> {
  const written: Record<'stdout' | 'stderr', Uint8Array[]> = { stdout: [], stderr: [] };
  const code = await runClient(args, {
    env: env(),
    directory,
    stdout: (output) => void written.stdout.push(Buffer.from(output)),
    stderr: (line) => void written.stderr.push(Buffer.from(line)),
  });
  const text = (name: 'stdout' | 'stderr'): string => Buffer.concat(written[name]).toString();
  return { code, stdout: text('stdout'), stderr: text('stderr') };
}

async function asJson(call: Call, args: readonly string[]): Promise<[code: Outcome['code'], output: unknown]> {
  const { code, stdout } = await call([...args, '--output', 'json']);
  return [code, JSON.parse(stdout)];
}

describe.each(dividedVariants(['grpc', 'tcp']))('raft-client over %s', (transport) => {
  beforeAll(async () => startServers(transport, 1));
  afterAll(async () => servers.killAll());

  it('sets and gets a key with both command syntaxes', async () => {
    expect(await program(['--op', 'set', '--key', 'mykey', '--value', 'hello raft'])).toEqual({
      code: 0,
      stdout: 'ok\n',
      stderr: '',
    });
    expect(await program(['--op', 'get', '--key', 'mykey'])).toEqual({ code: 0, stdout: 'hello raft\n', stderr: '' });
    expect(await program(['get', 'mykey'])).toEqual({ code: 0, stdout: 'hello raft\n', stderr: '' });
    expect(await asJson(program, ['get', 'mykey'])).toEqual([
      0,
      {
        found: true,
        key: 'mykey',
        value: 'hello raft',
        encoding: 'utf8',
        revision: expect.any(Number) as number,
        createRevision: expect.any(Number) as number,
        version: expect.any(Number) as number,
      },
    ]);
  });

  it('shows the status of all servers, including unreachable ones', async () => {
    const [address] = servers.addresses;
    const down = await unusedAddress();
    const peers = `${address},${down}`;
    const { code, stdout } = await program(['status', '--peers', peers]);
    expect(code).toBe(0);
    const [head, first, second] = stdout.split('\n');
    expect(head).toMatch(/^ADDRESS +ID +ROLE +TERM +LEADER +COMMIT +APPLIED +LOG +SNAPSHOT +LAG +VERSION$/);
    expect(first).toMatch(
      new RegExp(
        `^${address} +1 +leader +\\d+ +1 +\\d{16} +\\d{16} +\\d{16}-\\d{16} +\\d{16} +- +${version.replaceAll('.', '\\.')}$`,
      ),
    );
    expect(second).toMatch(new RegExp(`^${down} +- +unreachable +\\S`));
    expect(await asJson(program, ['status', '--peers', peers])).toMatchObject([
      0,
      {
        nodes: [
          { address, id: '1', role: 'leader', leaderId: '1' },
          { address: down, error: expect.any(String) as string },
        ],
      },
    ]);
  });

  it('exits with 1 (not applied) when no server is reachable', async () => {
    const down = await unusedAddress();
    const args = ['set', 'k', 'v', '--peers', down, '--timeout', '300'];
    expect(await program(args)).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/^raft-client: timed out after 300 ms: .*\n$/) as string,
    });
    expect(JSON.parse((await program([...args, '--output', 'json'])).stderr)).toEqual({
      error: { code: 'RAFT_TIMEOUT', exitCode: 1, message: expect.stringMatching(/^timed out after/) as string },
    });
    expect((await program(['status', '--peers', down, '--timeout', '300'])).code).toBe(1);
  });

  it('benchmarks the cluster', async () => {
    const args = ['bench', '--clients', '10', '--value-size', '64', '--keys', '10'];
    const measure = async (seconds: number): Promise<[Outcome['code'], LoadReport]> => {
      const flags = ['--reads', '0.5', '--warm-up', '0.2', '--duration', `${seconds}`];
      const [code, report] = (await asJson(program, [...args, ...flags])) as [Outcome['code'], LoadReport];
      // A slower machine needs more time for the same amount of work.
      return report.writes > 10 || report.errors > 0 || seconds > 30 ? [code, report] : measure(seconds * 4);
    };
    const [code, report] = await measure(0.5);
    expect([code, report]).toEqual([
      0,
      {
        clients: 10,
        valueSize: 64,
        errors: 0,
        errorCodes: {},
        seconds: expect.any(Number) as number,
        writes: expect.any(Number) as number,
        writesPerSecond: expect.any(Number) as number,
        p50Ms: expect.any(Number) as number,
        p99Ms: expect.any(Number) as number,

        p999Ms: expect.any(Number) as number,
        maxMs: expect.any(Number) as number,
        reads: expect.anything() as object,
      },
    ]);
    expect(report.writes).toBeGreaterThan(10);
    // Each client writes at least once, so every key exists afterward.
    expect((await program([...args, '--warm-up', '0', '--duration', '0.3'])).stdout).toMatch(/^writes +\d/m);
    expect(await asJson(program, ['list', 'bench/'])).toMatchObject([0, { more: false, items: { length: 10 } }]);
  });
});

if (runsGateCases) {
  describe('raft-client', () => {
    beforeAll(async () => startServers('tcp', 1));
    afterAll(async () => servers.killAll());

    it('exits with 4 when the key does not exist', async () => {
      expect(await inProcess(['get', 'none'])).toEqual({
        code: 4,
        stdout: '',
        stderr: 'raft-client: key none not found\n',
      });
      expect(await asJson(inProcess, ['get', 'none'])).toEqual([4, { found: false, key: 'none', encoding: 'utf8' }]);
      expect((await inProcess(['delete', 'none'])).code).toBe(4);
    });

    it('deletes a key', async () => {
      await inProcess(['set', 'gone', 'x']);
      expect(await inProcess(['delete', 'gone'])).toMatchObject({ code: 0, stdout: 'ok\n' });
      expect((await inProcess(['get', 'gone'])).code).toBe(4);
    });

    it('performs a compare-and-set', async () => {
      const [, set] = await asJson(inProcess, ['cas', 'c', 'one', '--absent']);
      const { revision } = set as { revision: number };
      expect(set).toEqual({ done: true, revision: expect.any(Number) as number });
      expect(await inProcess(['cas', 'c', 'two', '--absent'])).toEqual({
        code: 1,
        stdout: '',
        stderr: `raft-client: not set: the key is one (revision ${revision})\n`,
      });
      expect(await asJson(inProcess, ['cas', 'c', 'two', '--expect', 'none'])).toEqual([
        1,
        { done: false, key: 'c', value: 'one', encoding: 'utf8', revision, createRevision: revision, version: 1 },
      ]);
      expect((await inProcess(['cas', 'c', 'two', '--expect', 'one'])).code).toBe(0);
      expect((await inProcess(['cas', 'c', 'three', '--expect-revision', String(revision)])).code).toBe(1);
      expect((await inProcess(['get', 'c'])).stdout).toBe('two\n');
      expect(await asJson(inProcess, ['cas', 'd', 'two', '--expect', 'x'])).toEqual([
        1,
        { done: false, key: 'd', encoding: 'utf8', revision: null },
      ]);
    });

    it('lists keys by prefix, in order and in pages', async () => {
      for (const key of ['l/b', 'l/a', 'l/c', 'm']) await inProcess(['set', key, `of ${key}`]);
      expect((await inProcess(['list', 'l/'])).stdout).toBe('l/a\tof l/a\nl/b\tof l/b\nl/c\tof l/c\n');
      expect(await asJson(inProcess, ['list', 'l/', '--limit', '2', '--after', 'l/a'])).toMatchObject([
        0,
        { items: [{ key: 'l/b', value: 'of l/b' }, { key: 'l/c' }], more: false },
      ]);
      expect(await asJson(inProcess, ['list', 'l/', '--limit', '1'])).toMatchObject([
        0,
        { items: [{ key: 'l/a' }], more: true },
      ]);
    });

    it('writes and reads binary data', async () => {
      expect((await inProcess(['set', '/wA=', 'gIGC', '--encoding', 'base64'])).code).toBe(0);
      expect((await inProcess(['get', '/wA=', '--encoding', 'base64'])).stdout).toBe('gIGC\n');
      expect(await asJson(inProcess, ['get', '/wA=', '--encoding', 'base64'])).toMatchObject([
        0,
        { key: '/wA=', value: 'gIGC', encoding: 'base64' },
      ]);
      await program(['set', 'binary', '--value-file', '-'], { input: Buffer.from([0x80, 0x0a]) });
      expect(await asJson(inProcess, ['get', 'binary'])).toMatchObject([
        0,
        { key: 'YmluYXJ5', value: 'gAo=', encoding: 'base64' },
      ]);
      expect((await inProcess(['list', 'binary'])).stdout).toBe('binary\tbase64:gAo=\n');
      await inProcess(['set', 'lines', 'a\nb']);
      expect((await inProcess(['list', 'lines'])).stdout).toBe('lines\t"a\\nb"\n');
    });

    it('enforces the key and value size limits', async () => {
      const file = join(directory, 'value');
      await writeFile(file, Buffer.alloc(2 ** 20, 'x'));
      expect(await inProcess(['set', 'large', '--value-file', file])).toMatchObject({ code: 0 });
      expect((await inProcess(['get', 'large'])).stdout).toHaveLength(2 ** 20 + 1);
      await writeFile(file, Buffer.alloc(2 ** 20 + 1));
      expect(await inProcess(['set', 'large', '--value-file', file])).toEqual({
        code: 2,
        stdout: '',
        stderr: 'raft-client: the value is too large: 1048577 bytes (the limit is 1048576)\n',
      });
      expect((await inProcess(['set', 'k'.repeat(4097), 'v'])).code).toBe(2);
      expect((await inProcess(['get', ''])).code).toBe(2);
      expect(await inProcess(['set', 'k', '--value-file', join(directory, 'none')])).toMatchObject({
        code: 2,
        stderr: `raft-client: cannot read --value-file ${join(directory, 'none')} (ENOENT)\n`,
      });
    });
  });

  describe('an unknown outcome', () => {
    beforeAll(async () => startServers('tcp', 2));
    afterAll(async () => servers.killAll());

    it('has a dedicated exit code', async () => {
      const leader = await servers.leader();
      // After this write, a new leader has no more entries to append.
      expect((await inProcess(['set', 'k', 'known'])).code).toBe(0);
      // The leader appends the command but cannot commit it.
      await servers.kill(leader === '1' ? '2' : '1');
      // Use --no-session: a session cannot be opened without a quorum, and it would make the client retry.
      const args = ['set', 'k', 'unknown', '--no-session', '--peers', servers.addresses[Number(leader) - 1]!];
      const lastIndex = async (): Promise<number> => (await servers.status(leader))!.lastIndex;
      const before = await lastIndex();
      const outcome = inProcess(args);
      await expect.poll(lastIndex).toBeGreaterThan(before);
      await servers.kill(leader);
      expect(await outcome).toMatchObject({
        code: 3,
        stdout: '',
        stderr: expect.stringMatching(
          /^raft-client: .* may or may not have been applied, so check before retrying\n$/,
        ) as string,
      });
    });
  });

  describe('usage errors', () => {
    it.each([
      [['put', 'k', 'v'], /^raft-client: unknown command "put": expected one of get, .*\n$/],
      [['get', 'k', '--transport', 'udp'], /^raft-client: invalid --transport "udp": must be grpc or tcp\n$/],
      [['set', 'k'], /^raft-client: set needs a value: .*\n$/],
    ])('%j prints one line and exits with 2', async (args, line) => {
      const { code, stdout, stderr } = await run('client', args);
      expect([code, stdout]).toEqual([2, '']);
      expect(stderr).toMatch(line);
    });

    it('shows help and version', async () => {
      const help = await run('client', ['--help']);
      expect(help).toMatchObject({ code: 0, stderr: '' });
      expect(help.stdout).toContain('--op');
      expect((await run('client', ['--version'])).stdout).toBe(`${version}\n`);
    });
  });
}
