import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { start } from '../../../tests/process/support/programs.js';
import type { RunningProgram } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';

const value = Buffer.alloc(100_000, 'v');

it('a server that runs out of memory warns, rejects writes, still serves reads and deletes, and keeps its data on restart', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-memory-'));
  const address = `127.0.0.1:${await freeBasePort()}`;
  let program: RunningProgram | undefined;
  const client = new KvClient({ peers: [address], connector: tcpConnector(), timeoutMs: 60_000 });
  onTestFinished(async () => {
    client.close();
    program?.kill('SIGKILL');
    await program?.ended;
    await rm(directory, { recursive: true, force: true });
  });
  const serve = (): RunningProgram =>
    start('server', [
      ...['--id', '1', '--peers', `1=${address}`, '--transport', 'tcp', '--max-memory', '128'],
      ...['--storage', 'simplefile', '--data', directory],
    ]);

  program = serve();
  const written = new Set<string>();
  let rejection: unknown;
  for (let n = 0; rejection === undefined && n < 2000; n += 8) {
    const keys = Array.from({ length: 8 }, (_, place) => `k${n + place}`);
    const writing = keys.map(async (key) => client.set(key, value).then(() => written.add(key)));
    for (const outcome of await Promise.allSettled(writing)) {
      if (outcome.status === 'rejected') rejection = outcome.reason;
    }
  }
  expect(rejection).toMatchObject({
    code: 'RAFT_MEMORY_FULL',
    message: expect.stringMatching(
      /of 128 MiB\); delete keys, or restart the nodes with more memory: --max-memory/,
    ) as string,
  });
  expect(program.output()).toMatch(/"level":"warn".*memory usage is above 75%/);
  expect(written.size).toBeGreaterThan(950);

  expect((await client.get('k0'))?.value.length).toBe(value.length);
  expect(await client.delete('k0')).toMatchObject({ existed: true });
  written.delete('k0');
  program.kill('SIGTERM');
  expect((await program.ended).code).toBe(0);

  program = serve();
  const found = new Set<string>();
  for await (const { key } of client.list('k')) found.add(Buffer.from(key).toString());
  expect(found).toEqual(written);
  // The number of deletes needed to free enough memory depends on how much of the watch history the restart has rebuilt.
  let isTaken = false;
  for (const key of written) {
    await client.delete(key);
    isTaken = await client.set('new', value).then(
      () => true,
      (error: { code?: string }) => {
        if (error.code !== 'RAFT_MEMORY_FULL') throw error;
        return false;
      },
    );
    if (isTaken) break;
  }
  expect(isTaken).toBe(true);
  program.kill('SIGKILL');
  await program.ended;
});
