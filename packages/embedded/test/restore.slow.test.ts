import { join } from 'node:path';
import { defineStateMachine } from '@raft/core';
import type { Logger } from '@raft/core';
import { inspectFileStorage } from '@raft/storage-file';
import { expect, it, vi } from 'vitest';
import { warnOfOmittedState } from '../../../apps/client/src/backup/export.js';
import { joinCluster } from '../src/index.js';
import type { JoinOptions } from '../src/index.js';
import { start, temporaryDirectory } from './support.js';

function recordIgnored(): { ignored: unknown[]; logger: Logger } {
  const ignored: unknown[] = [];
  const logger: Logger = (level, _message, fields) => {
    if (level === 'warn' && fields?.['event'] === 'option_ignored') ignored.push(...(fields['names'] as string[]));
  };
  return { ignored, logger };
}

it('a single instance starts on a restored directory with the new clusterId', async () => {
  const root = await temporaryDirectory();
  const directory = join(root, 'data');
  const original = await start({ directory });
  await original.kv.set('key', 'value');
  const { voters, learners, outgoing, addresses } = original.node.status().membership;
  await original.close();
  const inspector = await inspectFileStorage({ directory });
  const configuration = { voters, learners, outgoing, addresses, stores: {}, returning: [] };
  await inspector.recover({ apply: true, copyTo: join(root, 'copy'), clusterId: 'restored', configuration });
  await inspector.close();

  await expect(start({ directory })).rejects.toThrow('set clusterId to the new id');
  const { ignored, logger } = recordIgnored();
  const { kv, node } = await start({ directory, clusterId: 'restored', logger });
  expect([new TextDecoder().decode((await kv.get('key'))?.value), node.status().clusterId, ignored]).toEqual([
    'value',
    'restored',
    [],
  ]);
});

it('a single instance with a clusterId still opens the directory that it created', async () => {
  const directory = await temporaryDirectory();
  await (await start({ directory, clusterId: 'shop' })).close();
  const { ignored, logger } = recordIgnored();
  const { node } = await start({ directory, clusterId: 'shop', logger });
  expect([node.status().clusterId, ignored]).toEqual(['single-node', ['clusterId']]);
});

it("a single instance rejects a member's directory that has its clusterId", async () => {
  const options = { directory: await temporaryDirectory(), clusterId: 'shop', id: 1 };
  const member = { ...options, peers: '1=127.0.0.1:0' };
  const first = await start(member);
  await first.ready();
  await first.close();
  await expect(start(options)).rejects.toMatchObject({ code: 'RAFT_STORAGE_IDENTITY' });
  await start(member);
});

it.each<[Partial<JoinOptions>, string[]]>([
  [{ listen: '127.0.0.1:0', clusterId: 'shop' }, ['listen', 'clusterId']],
  [{ clientTokens: {} }, ['clientTokens']],
  [
    { discover: undefined, advertise: 'a:1', voters: 5, bootstrapExpect: 1, removeAfterMs: 90_000 },
    ['advertise', 'voters', 'bootstrapExpect', 'removeAfterMs'],
  ],
  [{ thread: false, maxBlockedMs: 1000 }, ['maxBlockedMs']],
  [{ tls: false, join: false, listen: undefined }, []],
])('a single instance with %j warns that it ignores %j', async (options, names) => {
  const { ignored, logger } = recordIgnored();
  await (await joinCluster({ ephemeral: true, logger, ...options })).close();
  expect(ignored).toEqual(names);
});

it.each([true, false])("export warns if it omits the application's state (stateMachine: %s)", async (hasApp) => {
  const stateMachine = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });
  await using cluster = await joinCluster({ ephemeral: true, ...(hasApp && { stateMachine }) });
  const warn = vi.fn();
  await warnOfOmittedState(['local'], cluster.kv, warn);
  expect(warn.mock.calls).toEqual(hasApp ? [[expect.stringMatching(/omits the state.*raft-client backup/)]] : []);
});
