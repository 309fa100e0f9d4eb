import { runInNewContext } from 'node:vm';
import { encodeSet } from '@raft/kv';
import { expect, test } from 'vitest';
import { joinCluster } from '../src/index.js';

const foreign = (bytes: Iterable<number>): Uint8Array => runInNewContext('Uint8Array.from(bytes)', { bytes });

test('commands, results and queries can be bytes from another realm', async () => {
  const stateMachine = () => ({
    apply: (entries: readonly { command: Uint8Array }[]) => entries.map(({ command }) => foreign(command)),
    query: (query: Uint8Array) => foreign(query),
    async *snapshot() {},
    async restore() {},
  });
  await using cluster = await joinCluster({ ephemeral: true, stateMachine, logger() {} });
  expect([...(await cluster.app.propose(foreign([1, 2])))]).toEqual([1, 2]);
  expect([...(await cluster.app.read(foreign([3])))]).toEqual([3]);
  await cluster.node.propose(foreign(encodeSet('key', 'a')));
  expect([...(await cluster.kv.get('key'))!.value]).toEqual([97]);
});
