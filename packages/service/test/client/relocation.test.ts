import { describe, expect, it } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { connect } from '../../src/index.js';
import type { SeedingConnector } from '../../src/internal.js';
import { watch } from '../fakes/outcome.js';
import { FakeServers, leads, type Script, silent } from '../fakes/servers.js';

const old = ['a', 'b', 'c'];
const bytes = Buffer.from('k');
const refuses: Script = ({ fail }) => fail('RAFT_CHANNEL_LOST', 'no');

const leaderOf =
  (members: readonly string[]): Script =>
  (asked) => {
    const membership = { index: 1, addresses: Object.fromEntries(members.map((address) => [address, address])) };
    if (asked.request.status) asked.answer({ status: { id: asked.address, role: 'leader', membership } });
    else if (asked.request.openSession) asked.answer({ openSession: { id: 1 } });
    else leads(asked);
  };

/** Returns a client that has written to `a` and has been idle since. A lookup takes 50 ms and returns `dns.listed`. */
async function idleClient() {
  const clock = virtualClock();
  const servers = new FakeServers(clock);
  const dns = { listed: old, lookups: 0 };
  let found = old;
  const lookUp = async (): Promise<void> => {
    dns.lookups++;
    await new Promise<void>((resolve) => void clock.setTimer(clock.now() + 50, resolve));
    found = dns.listed;
  };
  const connector: SeedingConnector = { connect: (address) => servers.connect(address), lookUp, seeds: () => found };
  const client = connect({ peers: ['discover'], connector, clock, random: () => 0, stateMachine: {} });
  servers.on('a', leaderOf(old));
  await client.propose(bytes);
  await clock.advance(60_000);
  servers.asked.length = dns.lookups = 0;
  return { clock, servers, dns, client };
}

describe.each(['read', 'propose'] as const)('the first %s after a deploy', (method) => {
  it.each([
    ['are silent', silent, silent, ['x']],
    ['refuse connections', refuses, refuses, ['x']],
    ['refuse connections or are silent', refuses, silent, ['x']],
    ['are silent and still listed', silent, silent, [...old, 'x']],
    ['are silent, and so is a new one', silent, silent, ['w', 'x']],
  ])('takes less than a second if the old addresses %s', async (_title, leader, followers, listed) => {
    const { clock, servers, dns, client } = await idleClient();
    servers.on('a', leader);
    for (const address of ['b', 'c', 'w']) servers.on(address, followers);
    servers.on('x', leaderOf(['x']));
    dns.listed = listed;
    const outcome = watch(client[method](bytes));
    await clock.advance(600);
    expect(outcome.code).toBe('done');
    // Every attempt has the same sequence number, so the cluster applies the write once.
    for (const { request } of servers.asked) {
      if (request.propose) expect(request.session).toMatchObject({ id: 1, sequence: 2 });
    }
  });
});

describe('a client stays with its server', () => {
  it('if only the call is slow', async () => {
    const { clock, servers, dns, client } = await idleClient();
    servers.on('a', (asked) => asked.request.status && leaderOf(old)(asked));
    watch(client.read(bytes));
    await clock.advance(2000);
    expect([servers.order, dns.lookups]).toEqual(['a a a a', 0]);
  });

  it('if the server stalls, but is still listed and a member', async () => {
    const { clock, servers, dns, client } = await idleClient();
    servers.on('a', silent);
    servers.on('x', leaderOf([...old, 'x']));
    dns.listed = [...old, 'x'];
    const outcome = watch(client.transferLeadership());
    await clock.advance(2000);
    servers.asked[0]!.answer({ transferLeadership: {} });
    await clock.settle();
    expect(outcome.code).toBe('done');
  });
});

it.each([100, 300, 420])('a client that closes %i ms into a silent call opens no more channels', async (afterMs) => {
  const { clock, servers, dns, client } = await idleClient();
  servers.on('a', silent);
  dns.listed = ['x'];
  watch(client.read(bytes));
  await clock.advance(afterMs);
  client.close();
  await clock.advance(50);
  expect([servers.channels.filter(({ closed }) => !closed), clock.timers]).toEqual([[], 0]);
});
