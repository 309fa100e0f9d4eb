import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinCluster } from '@raft/embedded';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { modes } from '../../support/modes.js';
import { freeBasePort } from '../../support/ports.js';
import { releases, sampledReleases } from '../../support/releases.js';
import { firstWith, installLibrary, outliveLibrary, reloadWorkers } from '../support/embedded-upgrade.js';
import { current, Deployment, entryPointOf } from '../support/instances.js';
import type { Instance } from '../support/instances.js';

const commits = releases.map(({ commit }) => commit);
const releasesWith = (feature: keyof typeof firstWith): string[] => commits.slice(commits.indexOf(firstWith[feature]));
const isSampled = (commit: string): boolean => sampledReleases.some((release) => release.commit === commit);
const sampledWith = (feature: keyof typeof firstWith): string[] => releasesWith(feature).filter(isSampled);

describe.for(modes)('with thread: $thread', ({ thread }) => {
  /** If the release lacks `thread`, the upgrade turns it on. */
  const modeOf = (commit: string, entryPoint: string): object =>
    entryPoint === current || releasesWith('thread').includes(commit) ? { thread } : {};

  it.for(sampledWith('joinCluster'))('upgrades and rolls back three instances of %s', async (commit, context) => {
    const old = await entryPointOf(commit, context);
    const deployment = new Deployment(context);
    const basePort = await freeBasePort();
    const ids = ['1', '2', '3'];
    const peers = Object.fromEntries(ids.map((id, index) => [id, `127.0.0.1:${basePort + index}`]));
    const start = (entryPoint: string, id: string): Promise<Instance> =>
      deployment.start(entryPoint, {
        id,
        peers,
        directory: join(deployment.directory, id),
        ...modeOf(commit, entryPoint),
      });
    const instances = await Promise.all(ids.map((id) => start(old, id)));
    for (const entryPoint of [current, old]) {
      for (const [index, id] of ids.entries()) {
        await deployment.stop(instances[index]!);
        await deployment.check();
        instances[index] = await start(entryPoint, id);
        await deployment.check();
      }
    }
  });

  describe.for(sampledWith('shared'))('three workers of %s', (commit) => {
    it.for(['close', 'crash'] as const)('are upgraded and rolled back as they %s', async (how, context) => {
      const old = await entryPointOf(commit, context);
      await reloadWorkers({ old, size: 3, how, optionsOf: (entryPoint) => modeOf(commit, entryPoint) }, context);
    });
  });

  it.for([false, true])('keeps running after the library was deleted (shared: %s)', async (shared, context) => {
    const listen = `127.0.0.1:${await freeBasePort()}`;
    const discovery = {
      discover: [listen],
      listen,
      voters: 1,
      bootstrapExpect: 1,
      clusterToken: 'a-cluster-token-for-tests',
    };
    await outliveLibrary({ ...discovery, shared, thread }, context);
  });
});

it('serves an old worker when each new host has only just started, and then drops host.json', async (context) => {
  const old = await entryPointOf(firstWith.shared, context);
  const deployment = new Deployment(context);
  const options = { shared: true };
  let host = await deployment.start(old, options);
  const guest = await deployment.start(old, options);
  for (const how of ['close', 'crash'] as const) {
    // Make the guest lose the race for the lock.
    guest.child.kill('SIGSTOP');
    await deployment.stop(host, how);
    host = await deployment.start(current, options);
    guest.child.kill('SIGCONT');
    await deployment.check();
  }
  await deployment.stop(guest);
  for (let restarts = 0; restarts < 2; restarts++) {
    await deployment.stop(host, 'crash');
    host = await deployment.start(current, options);
  }
  expect(existsSync(join(deployment.directory, 'data/workers/host.json'))).toBe(false);
});

it('refuses to start a thread of another version than the process has loaded', async (context) => {
  const deployment = new Deployment(context);
  const lib = installLibrary(deployment);
  const instance = await deployment.start(join(lib, 'embedded/index.js'), { thread: true });
  await instance.call('close');
  const { version } = JSON.parse(readFileSync(join(lib, 'package.json'), 'utf8')) as { version: string };
  for (const name of readdirSync(lib, { recursive: true, encoding: 'utf8' })) {
    const file = join(lib, name);
    if (name.endsWith('.js')) writeFileSync(file, readFileSync(file, 'utf8').replaceAll(`${version}"`, '99.0.0"'));
  }
  await expect(instance.call('join')).rejects.toThrow('version 99.0.0 was installed after this process started');
});

it('a release without scratch directories ignores scratch data, and makes the directory permanent', async (context) => {
  const earlier: { joinCluster: typeof joinCluster } = await import(await entryPointOf('678f7ac2', context));
  const options = { logger() {}, directory: temporaryDirectory() };
  await using scratch = await joinCluster({ ...options, ephemeral: true });
  await scratch.kv.set('key', 'scratch');
  await scratch.close();
  await using old = await earlier.joinCluster(options);
  expect(await old.kv.get('key')).toBeUndefined();
  await old.kv.set('key', 'permanent');
  await old.close();
  await using upgraded = await joinCluster(options);
  expect(new TextDecoder().decode((await upgraded.kv.get('key'))?.value)).toBe('permanent');
});

it('6d99cd88 needs ephemeral again after a switch to a permanent directory', async (context) => {
  const earlier: { joinCluster: typeof joinCluster } = await import(await entryPointOf('6d99cd88', context));
  const options = { logger() {}, directory: temporaryDirectory() };
  for (const [run, release] of [earlier, { joinCluster }, earlier].entries()) {
    await using cluster = await release.joinCluster({ ...options, ephemeral: release === earlier });
    expect((await cluster.kv.increment('runs')).value).toBe(run + 1);
  }
  await expect(earlier.joinCluster(options)).rejects.toThrow('add ephemeral: true');
});
