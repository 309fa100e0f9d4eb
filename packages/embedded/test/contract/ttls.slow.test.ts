import { setTimeout as sleep } from 'node:timers/promises';
import * as current from '@raft/embedded';
import { beforeAll, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { type Instance, modes } from './modes.js';
import { forever } from './support.js';

const patient = { timeoutMs: 60_000 };

describe.each(modes({ alone: 'plain', mixed: 'thread', long: 'shared, with rows' }))('$name', ({ start }) => {
  let a: Instance, b: Instance;
  beforeAll(async () => ({ a, b } = await start()).close);

  it('update keeps the deadline of a key, and renews it with ttlMs', async () => {
    const codes = a.kv.json<number>('codes/');
    const gapMs = 200;
    await codes.set('ada', 0, { ttlMs: forever });
    await sleep(gapMs);
    for (const ttlMs of [undefined, forever]) {
      const calledAt = performance.now();
      await b.kv.json<number>('codes/').update('ada', (old) => old! + 1, { ttlMs });
      const leftMs = (await b.kv.ttl('codes/ada'))!;
      // A TTL that started again is no older than the call.
      const isRenewed = forever - leftMs < performance.now() - calledAt + gapMs / 2;
      expect(isRenewed).toBe(ttlMs !== undefined);
    }
    expect(await codes.get('ada')).toMatchObject({ value: 2 });
  });
});

describe.each(modes({ alone: 'plain', long: 'shared, thread' }))('a single instance: $name', (mode) => {
  const { shared = false, thread = false, isClient, hasRows, isMixed, other } = mode;
  // With rows, a new leader serves reads before it accepts commands, so the gate runs that too.
  const machines = hasRows ? ['?rows'] : ['', ...(mode.name === 'plain' ? ['?rows'] : [])];

  it.each(machines)('serves no key that has expired while it was stopped %s', async (query) => {
    const peers = { 1: `127.0.0.1:${await freeBasePort()}` };
    const stateMachine = new URL(`counter-machine.mjs${query}`, import.meta.url);
    const options = { id: '1', peers, directory: temporaryDirectory(), shared, thread, stateMachine, logger() {} };
    const connect = async (member: current.ClusterConnection) =>
      isClient ? current.connectCluster({ peers, logger() {} }) : member;
    if (isMixed) {
      await using old = await other.joinCluster(options);
      await old.kv.set('upgraded', '', patient);
    }
    const ttlMs = 1000;
    {
      await using member = await current.joinCluster(options);
      await using client = await connect(member);
      await client.kv.set('kept', '', { ttlMs: forever, ...patient });
      await Promise.all(['read', 'renewed', 'counted'].map((key) => client.kv.set(key, '7', { ttlMs, ...patient })));
    }
    await sleep(ttlMs + 100);

    await using member = await current.joinCluster(options);
    await using client = await connect(member);
    const { kv } = client;
    const calls = [
      kv.get('read', patient),
      kv.expire('renewed', forever, patient),
      kv.increment('counted', 1, patient),
      kv.get('kept', patient),
    ];
    expect(await Promise.all(calls)).toMatchObject([undefined, { existed: false }, { value: 1 }, { version: 1 }]);
  });
});
