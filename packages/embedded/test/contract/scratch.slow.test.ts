import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinCluster } from '@raft/embedded';
import { describe, expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { previousCommandVersion } from '../../../../tests/support/releases.js';
import { runsGateCases } from '../../../../tests/support/tier.js';
import { modes, previous } from './modes.js';

const quiet = { logger() {} };

// A client has no directory, and these cases start neither an instance of the previous release nor a state machine.
const applicable = modes({ alone: 'thread', long: 'shared' }).filter(
  ({ hasRows, isClient, isMixed }) => !hasRows && !isClient && !isMixed,
);

describe.each(applicable)('$name', ({ shared, thread }) => {
  it('a scratch directory keeps the data of a cluster of one, even after ephemeral is removed', async () => {
    const options = { ...quiet, shared, thread, directory: temporaryDirectory() };
    await using first = await joinCluster({ ...options, ephemeral: true });
    const { revision } = await first.kv.set('key', 'kept');
    await first.close();
    await using second = await joinCluster({ ...options, ephemeral: true });
    expect(await second.kv.get('key')).toMatchObject({ revision });
    await second.close();
    await using permanent = await joinCluster(options);
    expect(await permanent.kv.get('key')).toMatchObject({ revision });
  });

  it("ephemeral refuses a permanent member's directory", async () => {
    const directory = temporaryDirectory();
    await (await joinCluster({ ...quiet, directory })).close();
    const before = readdirSync(directory);
    await expect(joinCluster({ shared, thread, directory, ephemeral: true })).rejects.toThrow('permanent member');
    expect(readdirSync(directory)).toEqual(before);
  });
});

if (runsGateCases) {
  it('workers that share a scratch directory can remove ephemeral one at a time', async () => {
    const options = { ...quiet, shared: true, directory: temporaryDirectory() };
    await using host = await (previous ?? { joinCluster }).joinCluster({ ...options, ephemeral: true });
    await using guest = await joinCluster(options);
    const { revision } = await guest.kv.set('key', 'kept');
    await host.close();
    expect(await guest.kv.get('key', { timeoutMs: 30_000 })).toMatchObject({ revision });
  });

  it('a worker fails when its member starts over with a new id', async () => {
    const [directory, listen, onFatal] = [
      temporaryDirectory(),
      `127.0.0.1:${await freeBasePort()}`,
      vi.fn<(error: Error) => void>(),
    ];
    const options = { ...quiet, shared: true, ephemeral: true, directory, listen, discover: listen, onFatal };
    await using host = await joinCluster(options);
    await using guest = await joinCluster(options);
    writeFileSync(join(directory, 'raft-scratch-v1/DISCARDED'), '');
    await host.close();
    await expect.poll(() => onFatal.mock.lastCall?.[0].message).toContain('has started over');
    await expect(guest.ready()).rejects.toThrow('has started over');
  });

  it('scratch data survives a rollback to the previous release, and the next upgrade', async ({ skip }) => {
    skip(previous === undefined, 'this clone does not have the previous release');
    const options = {
      ...quiet,
      directory: temporaryDirectory(),
      ephemeral: true,
      commandVersion: previousCommandVersion,
    };
    for (const [run, release] of [{ joinCluster }, previous!, { joinCluster }].entries()) {
      await using cluster = await release.joinCluster(options);
      expect((await cluster.kv.increment('runs')).value).toBe(run + 1);
    }
  });
}
