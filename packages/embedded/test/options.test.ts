import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { joinCluster } from '../src/index.js';
import { resolveOptions } from '../src/options.js';

/** Runs the test in an empty directory, and returns its home directory. */
async function sandbox(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'raft-options-'));
  const [previous, home] = [process.cwd(), join(root, 'home')];
  process.chdir(root);
  for (const name of ['HOME', 'USERPROFILE']) vi.stubEnv(name, home);
  onTestFinished(async () => {
    process.chdir(previous);
    vi.unstubAllEnvs();
    await rm(root, { recursive: true });
  });
  return home;
}

async function putData(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'superblock'), '');
}

it('starts with tls: false, a numeric id, a trailing comma in peers and ~ in the directory', async () => {
  const home = await sandbox();
  await using cluster = await joinCluster({ id: 7, peers: '7=127.0.0.1:0, ', tls: false, directory: '~/data' });
  expect(cluster.node.status().membership.voters).toEqual(['7']);
  expect([existsSync(join(home, 'data')), existsSync('~')]).toEqual([true, false]);
});

it('does not count tls: false as protection', () => {
  const options = { id: 1, peers: '1=a:1', directory: 'data', tls: false, clientTokens: {} } as const;
  expect(() => resolveOptions(options)).toThrow('clientTokens requires clusterToken or tls');
});

class Machine {
  apply(): void {}
}

it.each([
  ['invalid shared: must be a boolean', { directory: 'data', shared: 'true' }],
  ['shared processes find each other through it', { shared: true }],
  ['shared processes find each other through it', { shared: true, ephemeral: true }],
  ['zone requires discover', { ephemeral: true, zone: 'a' }],
  ['invalid zone: must be a string', { ephemeral: true, discover: undefined, zone: 1 }],
  ['invalid zone: must not have control characters', { ephemeral: true, discover: undefined, zone: 'a\n' }],
  ['invalid autoCheck', { ephemeral: true, autoCheck: 'no', thread: true }],
  ['invalid priority', { ephemeral: true, priority: -1 }],
  ['invalid priority', { ephemeral: true, priority: 0.5 }],
  ['invalid priority', { ephemeral: true, priority: '0', thread: true }],
  ['invalid stateMachine: must be an object, got null', { ephemeral: true, stateMachine: null }],
  ['invalid stateMachine: got a class', { ephemeral: true, stateMachine: Machine }],
])('rejects invalid options: %s', async (message, options) => {
  await expect(joinCluster(options as never)).rejects.toThrow(message);
});

describe('data in a directory that is literally named ~', () => {
  it('is still used, with a warning', async () => {
    await sandbox();
    await putData('~/data');
    const logger = vi.fn();
    expect(resolveOptions({ directory: '~/data', logger }).directory).toBe(join(process.cwd(), '~/data'));
    expect(logger).toHaveBeenCalledWith('warn', expect.any(String), { event: 'literal_directory' });
  });

  it('is an error if the home directory has data too', async () => {
    const home = await sandbox();
    await Promise.all([putData('~/data'), putData(join(home, 'data'))]);
    expect(() => resolveOptions({ directory: '~/data' })).toThrow('found data in both');
  });
});

it('the default logger prints the event name', () => {
  const print = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => print.mockRestore());
  resolveOptions({ directory: 'data' }).logger('error', 'the disk is full', { event: 'disk_full' });
  expect(print.mock.calls).toEqual([['raft error: the disk is full [disk_full]']]);
});

it('accepts an empty zone without discover, as from an empty environment variable', () => {
  expect(() => resolveOptions({ directory: 'data', id: '1', peers: { 1: '127.0.0.1:7001' }, zone: '' })).not.toThrow();
});
