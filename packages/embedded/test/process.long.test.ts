import { expect, it, onTestFinished } from 'vitest';
import { launch } from '../../../tests/process/support/programs.js';
import type { Outcome } from '../../../tests/process/support/programs.js';
import { root } from '../../../tests/repo/files.js';
import { freePeers, temporaryDirectory } from './support.js';

/** Runs a script that can use `joinCluster` and `directory`, and waits for the process to exit. */
async function runScript(body: string): Promise<Outcome> {
  const script = `import { joinCluster } from '@raft/embedded'; const directory = process.argv[1]; ${body}`;
  const args = ['--input-type=module', '-e', script, await temporaryDirectory()];
  const program = launch(process.execPath, args, { cwd: root });
  onTestFinished(() => program.kill('SIGKILL'));
  return program.ended;
}

it('the process exits after close, despite a lease, a lock, a waiter, a watch and a job that ignores its signal', async () => {
  const outcome = await runScript(`
    const peers = ${JSON.stringify(await freePeers(3))};
    const all = await Promise.all(['1', '2', '3'].map((id) => joinCluster({ id, peers, directory: directory + '/' + id })));
    await all[0].kv.set('ready', 'yes', { timeoutMs: 30_000 });
    await new Promise((started) => all.map(({ whileLeader }) => whileLeader(() => new Promise(() => started()))));
    for (const { kv } of all) {
      await kv.lease({ ttlMs: 600_000 });
      kv.withLock('lock', ({ signal }) => new Promise((stop) => (signal.onabort = stop))).catch(() => {});
      kv.watch({ prefix: '' })[Symbol.asyncIterator]().next().catch(() => {});
    }
    await Promise.all(all.map(({ close }) => close()));
    console.log('closed');`);
  expect(outcome).toMatchObject({ code: 0, stdout: 'closed\n', stderr: expect.stringContaining('still running') });
});

/** Deleting the data directory of a running node is a fatal error. */
const fail = (options: string): string => `
  const { kv, close } = await joinCluster({ directory, logger() {}, ${options} });
  await kv.set('key', 'value');
  (await import('node:fs')).rmSync(directory, { recursive: true });
  while (await kv.set('key', 'value').catch(() => false));`;

it('a fatal error ends the process, even if the logger is silent', async () => {
  expect(await runScript(fail(''))).toMatchObject({ code: 1, stderr: expect.stringContaining('RAFT_') });
});

it('onFatal receives a fatal error instead, and can close the cluster', async () => {
  const outcome = await runScript(fail('onFatal: (error) => close().then(() => console.log(error.code))'));
  expect(outcome).toEqual({ code: 0, stdout: expect.stringMatching(/^RAFT_\w+\n$/), stderr: '' });
});
