import { setTimeout as sleep } from 'node:timers/promises';
import { connectCluster } from '@raft/embedded';
import type { Client } from '@raft/service';
import { describe, it } from 'vitest';
import { shareOf } from '../../../../tests/support/tier.js';
import { longModes } from './modes.js';
import type { Instance, TestCluster } from './modes.js';
import { everySecond, forever, take, untilWaiting } from './support.js';

const stateMachine = new URL('counter-machine.mjs', import.meta.url);
const patient = { timeoutMs: 60_000 };

/** Each returns a running instance. */
const restarts: Record<string, (cluster: TestCluster) => Promise<Instance>> = {
  async 'a rolling restart'(cluster) {
    await cluster.a.stopHost();
    const instances: Instance[] = [];
    for (const id of ['c', 'b', 'a'] as const) {
      await cluster[id].stopMachine();
      instances.push(await cluster.start(id));
    }
    return instances[1]!;
  },
  async 'a full restart'({ a, b, c, start }) {
    await Promise.all([a, b, c].map(({ stopMachine }) => stopMachine()));
    return (await Promise.all([start('a'), start('b'), start('c')]))[0];
  },
  async 'a rolling replacement with empty members'(cluster) {
    await cluster.lead(cluster.b);
    const instances: Instance[] = [];
    for (const id of ['a', 'b', 'c'] as const) {
      await cluster[id].stopMachine();
      await cluster.wipe(id);
      const replaced = await cluster.start(id);
      // Only a member that has its vote back can lead.
      await cluster.lead(replaced);
      instances.push(replaced);
    }
    return instances[1]!;
  },
};

const selected = longModes('shared, thread', 'plain, with rows', 'connectCluster');

describe.concurrent.each(selected)('$name, with a state machine', (mode) => {
  it.for(shareOf(mode, selected, Object.keys(restarts)))(
    'watches and everything built on them survive %s under writes',
    async (name, { expect, onTestFinished }) => {
      await using cluster = await mode.start({ stateMachine });
      const { default: definition } = await import(stateMachine.href);
      const client = await connectCluster({ ...cluster.access, stateMachine: definition, logger() {} });
      onTestFinished(() => client.close());
      const { kv } = client;
      const app = (client as typeof client & { app: Client<['add'], number, ['count'], number> }).app;
      const { revision: from } = await kv.set('busy/first', '');
      const lagging = kv.watch({ prefix: 'busy/' }, { from });
      const quiet = take(kv.watch({ prefix: 'quiet/' }, { from }), 1).catch((error: unknown) => error);
      const mirror = await kv.mirror('quiet/');
      const counts: number[] = [];
      app.subscribe(['count'], (count) => counts.push(count));
      await expect.poll(() => counts).toEqual([0]);
      const held = await kv.lock('lock', { ttlMs: forever });
      const waiting = kv.lock('lock', { ttlMs: forever }).catch((error: unknown) => error);
      await untilWaiting(cluster.b, 'lock', 1);
      let runs = 0;
      client.cron('job', everySecond, () => void runs++);

      const written = [from];
      const done = new AbortController();
      const writing = (async () => {
        while (!done.signal.aborted) {
          written.push((await kv.set('busy/key', '', patient)).revision);
          // After a deletion, a server cannot prove that a quiet prefix has not changed.
          await kv.set('other', '', patient);
          await kv.delete('other', patient);
          await sleep(5);
        }
      })();
      const restarted = await restarts[name]!(cluster).finally(() => done.abort());
      await writing;

      const { revision } = await kv.set('quiet/key', 'on', patient);
      expect(await quiet).toMatchObject([{ revision }]);
      for (const watch of [lagging, restarted.kv.watch({ prefix: 'busy/' }, { from })])
        expect((await take(watch, written.length)).map((change) => change.revision)).toEqual(written);
      await expect.poll(() => mirror.size).toBe(1);
      await app.propose(['add']);
      await expect.poll(() => counts).toEqual([0, 1]);
      await held.release();
      expect(await waiting).toHaveProperty('token');
      runs = 0;
      await expect.poll(() => runs).toBeGreaterThan(0);
      expect(await kv.check()).toMatchObject({ ok: true });
      await client.close();
    },
  );
});
