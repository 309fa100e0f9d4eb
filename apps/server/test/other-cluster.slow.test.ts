import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { run, start } from '../../../tests/process/support/programs.js';

test('a server exits with an error if its data and its peers belong to different clusters', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-others-data-'));
  const port = await freeBasePort();
  const [ours, theirs] = [`1=127.0.0.1:${port}`, `3=127.0.0.1:${port + 2}`];
  const data = ['--transport', 'tcp', '--storage', 'simplefile', '--data', directory];
  const running = [start('server', ['--id', '3', '--peers', theirs, ...data])];
  try {
    const client = ['--transport', 'tcp', '--peers', `127.0.0.1:${port + 2}`, '--timeout', '60s'];
    for (const key of ['a', 'b']) expect((await run('client', ['set', key, 'v', ...client])).code).toBe(0);
    running[0]?.kill('SIGTERM');
    await running[0]?.ended;
    running.push(start('server', ['--id', '1', '--peers', ours, '--transport', 'tcp']));
    await running[1]?.says(/leader in term/);
    // The server waits one election timeout for its peers to respond.
    const flags = [...data, '--election-timeout', '60s-70s'];
    const { code, stderr } = await run('server', ['--id', '3', '--peers', `${ours},${theirs}`, ...flags]);
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/--data \S+ and --peers belong to different clusters: .* cluster \S+, but .* cluster/),
    ]);
    // The server still starts with its original peers.
    running.push(start('server', ['--id', '3', '--peers', theirs, ...data]));
    expect((await run('client', ['get', 'a', ...client])).stdout).toBe('v\n');
  } finally {
    for (const program of running) program.kill('SIGKILL');
    await Promise.all(running.map(async ({ ended }) => ended));
    await rm(directory, { recursive: true, force: true });
  }
});
