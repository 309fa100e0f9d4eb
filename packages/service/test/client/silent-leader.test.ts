import type { kvV1 } from '@raft/proto';
import { describe, expect, it, vi } from 'vitest';
import type { ClientOptions } from '../../src/index.js';
import { watch } from '../fakes/outcome.js';
import { alive, type Asked, leads, proposed, silent } from '../fakes/servers.js';
import { worlds } from '../fakes/world.js';

describe.each(worlds)('a client at a silent leader (%s)', (_, makeWorld) => {
  /** `a` has served a write and is now silent. The others are older servers, which do not hold a status request. */
  async function setUp(options: Partial<ClientOptions> = {}, ids = ['a', 'b', 'c']) {
    const world = makeWorld({ sessions: true, peers: ids, ...options });
    const { servers, client } = world;
    const cluster = { leaderId: 'a' };
    const membership = { index: 1, addresses: Object.fromEntries(ids.map((id) => [id, id])) };
    const statusOf = (id: string): kvV1.StatusResponse.$Properties => {
      const { leaderId } = cluster;
      return { id, role: id === leaderId ? 'leader' : 'follower', leaderId, term: 1, membership };
    };
    const member = (asked: Asked): void => {
      if (asked.request.status) asked.answer({ status: statusOf(asked.address) });
      else if (asked.request.openSession) asked.answer({ openSession: { id: 1 } });
      else leads(asked);
    };
    for (const id of ids) servers.on(id, member);
    await client.propose('first');
    servers.on('a', silent);
    servers.asked.length = 0;
    const calls = (): string[] => servers.calls.map(({ address, key }) => address + key);
    return { ...world, cluster, calls };
  }

  it('resends reads and the writes of a session, in order, once another server is the leader', async () => {
    const { clock, client, servers, cluster, calls } = await setUp();
    const writes = [client.propose('1', { timeoutMs: 9000 }), client.propose('2')];
    const outcome = watch(Promise.all(writes));
    await clock.advance(0);
    const read = watch(client.read('k'));
    await clock.advance(750);
    expect(calls()).toEqual(['a1', 'a2', 'ak']);
    cluster.leaderId = 'c';
    await clock.advance(100);
    expect([outcome.code, read.code, ...calls().slice(3)]).toEqual(['done', 'done', 'c1', 'c2', 'ck']);
    expect(servers.calls.map(({ request }) => request.session?.sequence)).toEqual([2, 3, undefined, 2, 3, undefined]);
    servers.asked.length = 0;
    await clock.advance(1000);
    expect(servers.order).toBe('');
  });

  it('does not set a timer for each call of a lone caller', async () => {
    const { clock, client, servers } = await setUp();
    servers.on('a', leads);
    const setTimer = vi.spyOn(clock, 'setTimer');
    for (let count = 0; count < 10; count++) await client.read('k');
    // The channel sets one for each request.
    expect(setTimer).toHaveBeenCalledTimes(10);
  });

  it('leaves a write without a session where it is, and sends later calls to the new leader', async () => {
    const { clock, client, servers, cluster, calls } = await setUp({ sessions: false });
    cluster.leaderId = 'b';
    const first = watch(client.propose('1'));
    await clock.advance(500);
    const second = watch(client.propose('2'));
    await clock.advance(500);
    expect([first.code, second.code, ...calls()]).toEqual(['pending', 'done', 'a1', 'b2']);
    servers.calls[0]!.answer(proposed('late'));
    await clock.settle();
    expect(first.value).toBe('late');
  });

  it('notices the silence if it begins between the responses to two calls', async () => {
    const { clock, client, servers, cluster } = await setUp();
    const reads = watch(Promise.all([client.read('1'), client.read('2')]));
    await clock.advance(50);
    leads(servers.calls[0]!);
    cluster.leaderId = 'b';
    await clock.advance(450);
    expect(reads.code).toBe('done');
  });

  it('also moves a call that stayed behind when a shorter one timed out', async () => {
    const { clock, client, cluster } = await setUp();
    const long = watch(client.read('long'));
    watch(client.read('short', { timeoutMs: 200 }));
    cluster.leaderId = 'b';
    await clock.advance(450);
    expect(long.code).toBe('done');
  });

  it('asks only a few members of a large cluster, and the leader that they name', async () => {
    const { clock, client, servers, cluster } = await setUp({}, 'abcdefghi'.split(''));
    cluster.leaderId = 'i';
    const write = watch(client.propose('1'));
    await clock.advance(450);
    expect([write.code, servers.channels.map(({ address }) => address).join('')]).toEqual(['done', 'abcdei']);
  });

  it('checks a slow server only rarely, and sends nothing else', async () => {
    const { clock, client, servers } = await setUp();
    let delayMs = 190;
    servers.on(
      'a',
      alive((asked) => void clock.setTimer(clock.now() + delayMs, () => leads(asked))),
    );
    watch(client.propose('fast'));
    await clock.advance(1000);
    expect(servers.order).toBe('a');
    delayMs = 2000;
    const write = watch(client.propose('slow'));
    await clock.advance(2000);
    expect([write.code, servers.order]).toEqual(['done', 'a a a a a']);
  });

  it('leaves a server that goes silent after it has passed a check', async () => {
    const { clock, client, servers, cluster } = await setUp();
    servers.on('a', alive(silent));
    const write = watch(client.propose('1'));
    await clock.advance(250);
    servers.on('a', silent);
    cluster.leaderId = 'b';
    await clock.advance(1000);
    expect(write.code).toBe('done');
  });

  it('stops asking when its call is aborted', async () => {
    const { clock, client, servers } = await setUp({ sessions: false });
    const controller = new AbortController();
    watch(client.read('k', { signal: controller.signal }));
    await clock.advance(650);
    controller.abort();
    await clock.advance(0);
    expect([clock.timers, servers.channels.length]).toEqual([0, 3]);
  });
});
