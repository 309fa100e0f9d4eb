import { defineObjects, defineStateMachine } from '@raft/core';
import { connect } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { expect, expectTypeOf, it, onTestFinished } from 'vitest';
import { AppCall } from '../../member/src/app/composed-machine.js';
import { joinCluster } from '../src/index.js';
import { freePeers, temporaryDirectory } from './support.js';

let runs = 0;
const initial = { count: 0 };
const definition = {
  initial,
  commands: { add: (state: typeof initial) => ++state.count },
  queries: { count: (state: typeof initial) => (runs++, state.count) },
};
const counters = defineObjects(definition);

it.each([false, true])('serves objects to cluster.app and connect() after a restart (shared: %s)', async (shared) => {
  const peers = await freePeers(1);
  const options = {
    id: '1',
    peers,
    shared,
    directory: await temporaryDirectory(),
    stateMachine: counters,
    logger() {},
  };
  const first = await joinCluster({ ...options, shared: false });
  onTestFinished(first.close);
  expectTypeOf(await first.app.propose(['add', 'a'])).toEqualTypeOf<number>();
  await first.node.snapshot();
  expect(await first.node.check()).toMatchObject({ ok: true });
  await first.close();

  const second = await joinCluster(options);
  onTestFinished(second.close);
  expect(await second.app.propose(['add', 'a'])).toBe(2);
  const remote = connect({ stateMachine: counters, peers, connector: tcpConnector({ clusterId: 'raft' }) });
  onTestFinished(() => remote.close());
  expect(await remote.read(['$keys', { after: undefined }])).toEqual({ keys: ['a'] });
  expect(await remote.propose(['$delete', 'a'])).toBe(true);
});

it.each([
  ['defineObjects', counters, [0, 1]],
  ['defineStateMachine', defineStateMachine(definition), [0, 1, 2]],
])('reruns a subscription to %s only for writes that can affect it', async (_, machine, expected) => {
  const cluster = await joinCluster({ ephemeral: true, stateMachine: machine as typeof counters, logger() {} });
  onTestFinished(cluster.close);
  await cluster.app.read(['count', 'a']);
  const seen: unknown[] = [];
  await new Promise((resolve) =>
    cluster.node.subscribe(new AppCall(['count', 'a']) as never, (count) => resolve(seen.push(count))),
  );
  await cluster.app.propose(['add', 'a']);
  runs = 0;
  await cluster.kv.set('a', '1');
  expect(runs).toBe(0);
  await cluster.app.propose(['add', 'b']);
  expect(seen).toEqual(expected);
  expect(runs).toBe(expected.length - 2);
});
