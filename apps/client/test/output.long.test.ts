import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { UnknownOutcomeError } from '@raft/core';
import type { KvItem } from '@raft/kv';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ServerCluster } from '../../../tests/process/support/cluster.js';
import { plainEnv, start } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { bench } from '../src/commands/bench.js';
import { runClient } from '../src/cli.js';
import { list } from '../src/commands/list.js';
import type { CommonOptions } from '../src/flags/options.js';

const clientProgram = fileURLToPath(new URL('../dist/main.js', import.meta.url));

const options: CommonOptions = {
  addresses: ['h:1'],
  transport: 'grpc',
  timeoutMs: 5000,
  isTimeoutGiven: false,
  encoding: 'utf8',
  output: 'json',
};

describe('list', () => {
  const bytes = (text: string): Uint8Array => Buffer.from(text);
  const request = { command: 'list', prefix: bytes(''), after: undefined, level: undefined } as const;

  async function* items(count: number, taken: { count: number }): AsyncGenerator<KvItem, void, void> {
    while (taken.count < count) {
      const revision = ++taken.count;
      yield { key: bytes(`key-${revision}`), value: bytes('v'.repeat(100)), revision };
    }
  }

  it.each([
    [0, 5],
    [5, 5],
    [2001, 2000],
  ])('streams %i items with a limit of %i as one JSON document', async (there, limit) => {
    const taken = { count: 0 };
    const parts: string[] = [];
    const print = async (part: string): Promise<void> => {
      const { count } = taken;
      await sleep(1);
      // A slow reader applies backpressure.
      expect([taken.count, count < there]).toEqual([count, true]);
      parts.push(part);
    };
    const client = { list: () => items(there, taken) };
    const { output, exitCode } = await list({ ...request, limit }, client, options, print);
    const document = JSON.parse(parts.join('') + String(output)) as { items: { key: string }[]; more: boolean };
    const shown = Math.min(there, limit);
    expect([exitCode, document.items.length, document.more]).toEqual([0, shown, there > limit]);
    expect(document.items.map(({ key }) => key)).toEqual(Array.from({ length: shown }, (_, at) => `key-${at + 1}`));
    expect(parts.length).toBe(there > 1000 ? 4 : 0);
  });
});

describe('bench', () => {
  const request = {
    command: 'bench',
    clients: 2,
    valueSize: 8,
    durationMs: 60_000,
    warmUpMs: 0,
    keys: 3,
    reads: 0,
  } as const;

  it('prints progress every second, and reports partial results when interrupted', async () => {
    const ended = new AbortController();
    const lines: string[] = [];
    const client = {
      get: async () => undefined,
      set: async () => sleep(1, { revision: 1 }),
    };
    const { output, exitCode } = await bench(request, client, options, {
      interrupted: () => ended.signal,
      progress(line) {
        lines.push(line);
        ended.abort();
      },
    });
    expect(lines).toEqual([expect.stringMatching(/^\d+ of 60 s: [1-9]\d* writes\/s, p99 /)]);
    const report = JSON.parse(String(output)) as { seconds: number; writes: number };
    expect([exitCode, report.seconds < 60, report.writes > 0]).toEqual([0, true, true]);
  });

  it('does not print the same second twice after the process stalls', async () => {
    const ended = new AbortController();
    const seconds: number[] = [];
    const client = { get: async () => undefined, set: async () => sleep(1, { revision: 1 }) };
    // Block from 0.9 s to 1.6 s, which is closer to the time of the second progress line than the first.
    setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700), 900);
    await bench(request, client, options, {
      interrupted: () => ended.signal,
      progress: (line) => void (seconds.push(Number.parseInt(line)) === 2 && ended.abort()),
    });
    expect(seconds[1]).toBeGreaterThan(seconds[0]!);
  });

  it('counts writes that are still in flight after an interrupt as unknown outcomes', async () => {
    const client = { get: async () => undefined, set: () => new Promise<never>(() => {}) };
    const { output, exitCode } = await bench(request, client, options, { interrupted: () => AbortSignal.abort() });
    expect([exitCode, JSON.parse(String(output))]).toMatchObject([3, { errorCodes: { RAFT_UNKNOWN_OUTCOME: 2 } }]);
  });

  it('exits with 3 if any write has an unknown outcome', async () => {
    let writes = 0;
    const ended = new AbortController();
    const client = {
      get: async () => undefined,
      async set() {
        await sleep(1);
        if (writes === 10) ended.abort();
        if (++writes % 3 === 0) throw new UnknownOutcomeError('lost');
        return { revision: 1 };
      },
    };
    const { output, exitCode } = await bench(request, client, options, { interrupted: () => ended.signal });
    expect([exitCode, JSON.parse(String(output))]).toMatchObject([
      3,
      { errorCodes: { RAFT_UNKNOWN_OUTCOME: expect.any(Number) as number } },
    ]);
  });
});

describe.concurrent('command output', () => {
  let directory: string;
  let server: ServerCluster;
  let env: Record<string, string>;
  const value = 'v'.repeat(500_000);

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-output-'));
    server = new ServerCluster({
      transport: 'tcp',
      storage: 'inmemory',
      directory,
      size: 1,
      basePort: await freeBasePort(),
    });
    server.startAll();
    await server.leader();
    env = { RAFT_PEERS: server.addresses.join(), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '60000' };
    const around = { env, directory, stdout: () => {}, stderr: () => {} };
    await runClient(['set', 'large', value], around);
  });
  afterAll(async () => {
    await server.killAll();
    await rm(directory, { recursive: true, force: true });
  });

  it('exits with 6 if the disk is full', async (context) => {
    if (!existsSync('/dev/full')) context.skip('this system has no /dev/full');
    const full = await open('/dev/full', 'w');
    try {
      const { code, stderr } = await start('client', ['get', 'large'], { env, input: '', stdout: full.fd }).ended;
      expect([code, stderr]).toEqual([6, 'raft-client: cannot write output (ENOSPC)\n']);
    } finally {
      await full.close();
    }
  });

  it('reports an error instead of silently truncating if the disk fills up during a write', async (context) => {
    if (process.platform === 'win32') context.skip('needs a shell with ulimit');
    const file = join(directory, 'part');
    // A write past this limit (in blocks) is partial, as on a disk that fills up.
    const command = `ulimit -f 100; exec "$0" "$1" get large > "$2"`;
    const child = spawn('sh', ['-c', command, process.execPath, clientProgram, file], {
      env: { ...plainEnv(), ...env },
    });
    let stderr = '';
    child.stderr.on('data', (text) => (stderr += String(text)));
    const [code] = (await once(child, 'close')) as [number];
    expect([code, stderr]).toEqual([6, 'raft-client: cannot write output (EFBIG)\n']);
  });

  it("prints a benchmark's partial results after Ctrl-C", async ({ expect }) => {
    const program = start('client', ['bench', '--duration', '600', '--warm-up', '0', '--clients', '1'], { env });
    const around = { env, directory, stdout: () => {}, stderr: () => {} };
    await expect.poll(async () => runClient(['get', 'bench/00000001'], around)).toBe(0);
    program.child.kill('SIGINT');
    const { code, stdout } = await program.ended;
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^writes {2}[\d.]+\/s/m)]);
  });

  it('lists the servers that a benchmark tried if none is reachable', async () => {
    const address = `127.0.0.1:${await freeBasePort()}`;
    const args = ['bench', '--peers', address, '--duration', '0.3', '--warm-up', '0', '--timeout', '3s'];
    const { code, stderr } = await start('client', args, { env }).ended;
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining(`over tcp: ${address} (connection refused); check that`),
    ]);
  });

  it('lists the servers that a watch tried after the default timeout, and keeps trying', async () => {
    const address = `127.0.0.1:${await freeBasePort()}`;
    const interrupt = new AbortController();
    const lines: string[] = [];
    const code = await runClient(['watch', 'k', '--peers', address, '--transport', 'tcp'], {
      env: {},
      directory: tmpdir(),
      stdout: () => {},
      interrupted: () => interrupt.signal,
      stderr: (line) => interrupt.abort(lines.push(line)),
    });
    expect([code, lines]).toEqual([
      0,
      [expect.stringMatching(/\(connection refused\); check that .*; still trying\n$/)],
    ]);
  });

  it('exits silently with 6 if the reader closes the pipe, as head does', async () => {
    const program = start('client', ['get', 'large'], { env, input: '' });
    program.child.stdout?.once('data', () => program.child.stdout?.destroy());
    expect(await program.ended).toMatchObject({ code: 6, stderr: '' });
  });
});
