import { rm } from 'node:fs/promises';
import { defineStateMachine } from '@raft/core';
import type { Logger } from '@raft/core';
import { KvStateMachine } from '@raft/kv';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import type { Cluster } from '../src/index.js';
import { freePeers, start, temporaryDirectory } from './support.js';

skipStalls();

function recorder(event: string): { readonly logger: Logger; readonly messages: string[] } {
  const messages: string[] = [];
  const logger: Logger = (level, message, fields) => {
    if (level === 'warn' && fields?.['event'] === event) messages.push(message);
  };
  return { logger, messages };
}

afterEach(() => vi.unstubAllEnvs());

it.for([
  [{ id: '2' }, 1],
  [{}, 0],
] as const)('with %j and no peers, logs %i warnings', async ([options, count]) => {
  const { logger, messages } = recorder('single_node');
  await start({ ...options, logger });
  expect(messages).toHaveLength(count);
});

it.for([1, 3])(
  'warns in production when %i instances with peers form a cluster, but not when they restart',
  async (size) => {
    vi.stubEnv('NODE_ENV', 'production');
    const { logger, messages } = recorder('new_cluster');
    const peers = await freePeers(size);
    const members = await Promise.all(
      Object.keys(peers).map(async (id) => ({ id, directory: await temporaryDirectory() })),
    );
    const deploy = async (): Promise<number> => {
      const all = await Promise.all(members.map((member) => start({ ...member, peers, logger })));
      for (const { kv } of all) await kv.set('key', 'value', { timeoutMs: 30_000 });
      await Promise.all(all.map(({ close }) => close()));
      return messages.splice(0).length;
    };
    expect(await deploy()).toBeGreaterThan(0);
    expect(await deploy()).toBe(0);
  },
);

it('does not warn of a new cluster without peers or when joining', async () => {
  vi.stubEnv('NODE_ENV', 'production');
  const { logger, messages } = recorder('new_cluster');
  await (await start({ logger })).kv.set('key', 'value');
  await start({ id: '1', peers: await freePeers(2), join: true, logger });
  expect(messages).toEqual([]);
});

it('tells an instance that is not a member how to add it', async () => {
  const peers = await freePeers(2);
  await (await start({ id: '1', peers: { 1: peers['1']! } })).kv.set('key', 'value');
  const logger = vi.fn();
  await start({ id: '2', peers, logger, electionTimeoutMs: { min: 200, max: 250 } });
  await expect
    .poll(() => logger.mock.calls.map((call) => call[1]).join('\n'))
    .toContain(`run "raft-client members add 2=${peers['2']} --transport tcp --peers ${peers['1']},${peers['2']}"`);
});

it('reports a node that fails while it replays its log', async () => {
  const directory = await temporaryDirectory();
  const first = await start({ directory });
  for (const key of ['a', 'b', 'c']) await first.kv.set(key, 'value');
  await first.close();
  const apply = vi.spyOn(KvStateMachine.prototype, 'apply').mockImplementation(() => {
    throw new Error('cannot apply');
  });
  onTestFinished(() => apply.mockRestore());
  // Whether the replay fails before or after joinCluster resolves, the application must learn of it.
  const error = await new Promise((resolve) => void start({ directory, onFatal: resolve }).catch(resolve));
  expect(error).toMatchObject({ message: expect.stringContaining('cannot apply') });
});

it('calls a fatal listener that is added after the failure, unless it is removed again', async () => {
  const directory = await temporaryDirectory();
  const onFatal = vi.fn();
  const { node, kv } = await start({ directory, onFatal });
  await kv.set('key', 'value');
  await rm(directory, { recursive: true });
  await expect.poll(() => onFatal).toHaveBeenCalledOnce();
  const [late, removed] = [vi.fn(), vi.fn()];
  node.on('fatal', removed)();
  node.on('fatal', late);
  await expect.poll(() => late.mock.calls).toEqual([[{ error: onFatal.mock.calls[0]![0] }]]);
  expect(removed).not.toHaveBeenCalled();
});

it('logs an error, and keeps running, if its data and its peers belong to different clusters', async () => {
  const [peers, directory] = await Promise.all([freePeers(2), temporaryDirectory()]);
  const ours = await start({ id: '1', peers: { 1: peers['1']! }, directory });
  const theirs = await start({ id: '2', peers: { 2: peers['2']! } });
  for (const key of ['a', 'b']) await Promise.all([ours, theirs].map(({ kv }) => kv.set(key, 'value')));
  await ours.close();
  const logger = vi.fn();
  // The check waits one election timeout for the peers to respond.
  const { node } = await start({ id: '1', peers, directory, logger, electionTimeoutMs: { min: 60_000, max: 70_000 } });
  await expect
    .poll(() => logger.mock.calls.find((call) => call[2]?.event === 'other_cluster'))
    .toEqual(['error', expect.stringContaining('and peers belong to different clusters'), expect.anything()]);
  // This throws if the node has stopped.
  expect(node.configure()).toBeDefined();
});

it.each([false, true])('keeps the cluster at commandVersion (with a state machine: %s)', async (hasMachine) => {
  const stateMachine = defineStateMachine({ initial: { total: 0 }, commands: {}, queries: {} });
  const options = { directory: await temporaryDirectory(), ...(hasMachine && { stateMachine }) };
  const pinned = await start({ ...options, commandVersion: 1 });
  await pinned.kv.withLock('lock', () => 'needs version 1');
  const useSemaphore = ({ kv }: Cluster): Promise<unknown> =>
    kv.withLock('pool', () => 'needs version 2', { permits: 2 });
  await expect(useSemaphore(pinned)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
  await pinned.close();
  const unpinned = await start(options);
  await useSemaphore(unpinned);
  await unpinned.close();
  await expect(start({ ...options, commandVersion: 1 })).rejects.toThrow('commandVersion 1 may be too low');
  await expect(start({ ...options, commandVersion: hasMachine ? 0 : -1 })).rejects.toThrow('commandVersion');
});
