// A client at full load sends its commands in batches. Its history must stay linearizable across failovers, in which
// batches are partly applied, retried and split.

import { createNode, type Connector } from '@raft/core';
import { KvClient, kvService, KvStateMachine, type KvValue } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../support/until.js';
import { History, type Seen } from '../support/history.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const ids = ['1', '2', '3', '4', '5'];
const callers = 256;
const keys = 64;

const text = (found: KvValue | undefined): string | null => (found ? Buffer.from(found.value).toString() : null);

test('a history of 256 callers on one client is linearizable across two failovers', async () => {
  const network = memoryNetwork();
  /** The node that still applies commands, but whose responses are lost. */
  let muted = '';
  const servers = ids.map((id) => {
    const transport = network.transport({
      nodeId: id,
      onCall: (call) =>
        serve(muted === id ? { payload: call.payload, respond: () => {}, fail: () => {}, oncancel: undefined } : call),
    });
    const node = createNode({
      id,
      clusterId: 'batching',
      storage: memoryStorage(),
      transport,
      stateMachine: new KvStateMachine(),
      bootstrap: Object.fromEntries(ids.map((each) => [each, each])),
    });
    const serve = kvService(node);
    const stop = async (): Promise<void> => {
      await transport.close();
      await node.stop();
    };
    onTestFinished(stop);
    return { id, node, transport, stop };
  });
  for (const { node, transport } of servers) {
    await node.start();
    await transport.start();
  }

  let batched = 0;
  let batchedWhileMuted = 0;
  const connector: Connector = {
    connect(address, options) {
      const channel = network.connector().connect(address, options);
      const request = channel.request.bind(channel);
      channel.request = (payload, requestOptions) => {
        const commands = kvV1.Request.decode(payload).batch?.requests?.length ?? 0;
        batched += commands;
        if (address === muted) batchedWhileMuted += commands;
        return request(payload, requestOptions);
      };
      return channel;
    },
  };
  const client = new KvClient({ peers: ids, connector, timeoutMs: 30_000 });
  onTestFinished(() => client.close());

  const history = new History();
  const revisions: number[] = [];
  let increments = 0;
  let isRunning = true;
  async function operate(key: string, value: string, step: number, expected: string | null): Promise<Seen> {
    if (step % 5 === 0) return { op: 'get', output: text(await client.get(key)), isCertain: true };
    if (step % 5 === 1) {
      const result = await client.compareAndSet(key, expected === null ? { absent: true } : { value: expected }, value);
      const outcome = result.swapped ? { ok: true } : { ok: false, output: text(result.current) };
      return { op: 'cas', value, expected, ...outcome, isCertain: true };
    }
    if (step % 10 === 2) return { op: 'delete', ok: (await client.delete(key)).existed, isCertain: true };
    revisions.push((await client.set(key, value)).revision);
    return { op: 'set', value, isCertain: true };
  }
  async function runCaller(caller: number): Promise<void> {
    const key = `key-${caller % keys}`;
    let lastRead: string | null = null;
    for (let step = caller; ; step++) {
      if (!isRunning) return;
      await history.record(`caller ${caller}`, key, async () => {
        const seen = await operate(key, `${caller}/${step}`, step, lastRead);
        if (seen.op === 'get') lastRead = seen.output ?? null;
        return seen;
      });
      if (step % 4 === 0) {
        await client.increment('counter');
        increments++;
      }
    }
  }
  // Every call must succeed, because its timeout is far longer than an election.
  const running = Promise.all(Array.from({ length: callers }, async (_, caller) => runCaller(caller)));
  const progress = async (): Promise<void> => {
    const target = batched + 3000;
    await Promise.race([running, until(() => batched >= target, 'more commands are sent in batches', 30_000)]);
  };

  for (let failover = 0; failover < 2; failover++) {
    await progress();
    const leader = servers.find(({ id, node }) => id !== muted && node.status().role === 'leader')!;
    batchedWhileMuted = 0;
    muted = leader.id;
    await until(
      () => batchedWhileMuted > 0 && leader.node.status().appliedIndex === leader.node.status().lastIndex,
      'a batch is applied without a response',
    );
    await leader.stop();
  }
  await progress();
  isRunning = false;
  await running;

  expect(history.problems()).toEqual([]);
  expect(new Set(revisions).size).toBe(revisions.length);
  expect(text(await client.get('counter'))).toBe(String(increments));
});
