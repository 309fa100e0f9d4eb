import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';
import { swept } from '../../../tests/support/tier.js';
import { freePeers, temporaryDirectory } from './support.js';

const modes = swept([{}, { thread: true }, { shared: true }]);

it.for(modes)('a rolling deploy adds a command, with a rollback halfway: %o', { timeout: 240_000 }, async (mode) => {
  const [peers, directory] = await Promise.all([freePeers(3), temporaryDirectory()]);
  const instances = new Map<string, Child>();
  onTestFinished(async () => {
    await Promise.all([...instances.values()].map(({ kill }) => kill()));
  });

  /** Replaces the instance, which must not have crashed. */
  async function deploy(id: string, release: number): Promise<unknown> {
    const previous = instances.get(id);
    expect(await previous?.kill('SIGTERM')).toBe(previous && 0);
    const options = JSON.stringify({ ...mode, id, peers, directory: join(directory, id) });
    const env = { ...process.env, RELEASE: String(release) };
    const instance = startChild(new URL('deploy-worker.mjs', import.meta.url), [options], { env });
    instances.set(id, instance);
    return instance.call('join').then(() => 'ready', String);
  }

  const propose = (id: string, name: string): Promise<string> =>
    instances.get(id)!.call('propose', name).then(String, String);

  let total = 0;
  async function step(id: string, release: number): Promise<void> {
    expect(await deploy(id, release)).toBe('ready');
    for (const each of instances.keys()) expect(await propose(each, 'add')).toBe(String(++total));
  }

  expect(await Promise.all(['1', '2', '3'].map((id) => deploy(id, 1)))).toEqual(['ready', 'ready', 'ready']);
  await step('1', 2);
  expect(await propose('1', 'reset')).toContain('command reset: it is not defined on nodes 2, 3;');
  await step('2', 2);
  expect(await propose('2', 'reset')).toContain('command reset: it is not defined on node 3;');

  await step('2', 1);
  expect(await propose('1', 'reset')).toContain('command reset: it is not defined on nodes 2, 3;');
  await step('1', 1);

  for (const id of ['3', '2', '1']) await step(id, 2);
  expect(await propose('3', 'reset')).toBe('0');
  expect(await propose('1', 'add')).toBe('1');
  // A clean stop takes a snapshot, so the old release does not have to replay the new command.
  total = 1;
  await step('1', 1);
  await step('1', 2);
  expect(await propose('1', 'reset')).toBe('0');
  await instances.get('1')!.kill('SIGKILL');
  instances.delete('1');
  expect(await deploy('1', 1)).toMatch(/cannot start node 1: .* start a version that defines reset/);
});
