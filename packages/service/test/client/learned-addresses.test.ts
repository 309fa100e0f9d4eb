import { NotLeaderError, RaftError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { HistoryChangedError } from '../../src/errors.js';
import type { ClientOptions } from '../../src/index.js';
import { watch } from '../fakes/outcome.js';
import { leads, respondsWith, type Script, silent } from '../fakes/servers.js';
import { connectWorld, type TextClient } from '../fakes/world.js';

interface FakeCluster {
  /** 0 for a release without history ids. */
  readonly historyId: number;
  readonly clusterId?: string;
  readonly lastIndex?: number;
  readonly dataLosses?: number;
  readonly isLeaderless?: boolean;
}

const addresses = { 1: 'a', 2: 'b', 3: 'c', 4: 'd', 5: 'e' };
const ours: FakeCluster = { historyId: 7 };
const other: FakeCluster = { historyId: 8 };
const down: Script = ({ fail }) => fail('RAFT_CHANNEL_LOST', 'no');

/** The client knows only `entry`, which leads to node 2. In every cluster, node 1 leads and advertises `a`. */
function setUp(options: Partial<ClientOptions> = {}) {
  const events: unknown[] = [];
  const world = connectWorld({
    peers: ['entry'],
    refreshMs: 5000,
    logger: (_level, _message, fields) => void events.push(fields?.['event']),
    ...options,
  });
  /** The clusters that have run a request other than `status`. */
  const used = new Set<FakeCluster>();
  const node =
    (id: string, cluster: FakeCluster): Script =>
    (asked) => {
      const { request, answer, error } = asked;
      const { historyId, clusterId = 'raft', dataLosses = 0, lastIndex = 5, isLeaderless = false } = cluster;
      const noLeader = new NotLeaderError(undefined, undefined);
      if (historyId !== 0 && (request.historyId ?? historyId) !== historyId)
        return error(isLeaderless && request.historyId !== 0 ? noLeader : new HistoryChangedError(historyId));
      if (request.status) {
        const membership = { index: 1, addresses, voters: Object.keys(addresses) };
        const role = id === '1' ? 'leader' : 'follower';
        const autopilot = { phase: 'member', dataLosses };
        return answer({
          status: { id, clusterId, lastIndex, role, leaderId: isLeaderless ? '' : '1', membership, autopilot },
        });
      }
      if (isLeaderless) return error(noLeader);
      if (id !== '1' && !request.forward && (request.propose || request.members))
        return error(new NotLeaderError('1', 'a'));
      used.add(cluster);
      if (request.backup) answer({ backup: { done: true } });
      else if (request.members) answer({ members: { membership: { index: 1, addresses } } });
      else if (request.snapshot) answer({ snapshot: {} });
      else leads(asked);
    };
  const run = async (call: Promise<unknown>, withinMs = 5000): Promise<string> => {
    const outcome = watch(call);
    await world.clock.advance(withinMs);
    return outcome.code;
  };
  world.servers.on('entry', node('2', ours));
  return { ...world, events, used, node, run };
}

/** Returns a client that has written to its leader at the learned address. */
async function connected() {
  const world = setUp();
  world.servers.on('a', world.node('1', ours));
  expect(await world.run(world.client.propose('k'))).toBe('done');
  world.used.clear();
  return world;
}

const calls: Record<string, (client: TextClient) => Promise<unknown>> = {
  propose: (client) => client.propose('k'),
  members: (client) => client.members(),
  backup: (client) => client.backup()[Symbol.asyncIterator]().next(),
};

describe.each(Object.entries(calls))('%s', (_name, call) => {
  it.each<[string, FakeCluster, FakeCluster]>([
    ['has the same cluster id', ours, other],
    ['has no history id', ours, { historyId: 0, clusterId: 'local' }],
    ['is the only one with a history id', { historyId: 0 }, { ...other, clusterId: 'local' }],
    ['has no history id either', { historyId: 0 }, { historyId: 0, clusterId: 'local' }],
  ])('skips another cluster that %s, and warns once', async (_title, remote, local) => {
    const { client, servers, node, run, used, events } = setUp();
    servers.on('entry', node('2', remote));
    servers.on('a', node('1', local));
    await run(call(client));
    await run(call(client));
    expect([[...used], events]).toEqual([[remote], ['address_skipped']]);
  });

  it('skips an address that another cluster has taken over', async () => {
    const { client, servers, node, run, used } = await connected();
    servers.on('a', node('1', other));
    await run(call(client));
    expect([...used]).toEqual([ours]);
  });

  it('stays out of a local cluster after the tunnel has closed', async () => {
    const { client, servers, node, run, used } = setUp();
    await client.status('entry');
    servers.on('entry', down);
    servers.on('a', node('1', other));
    expect([await run(call(client)), used.size]).toEqual(['RAFT_TIMEOUT', 0]);
  });

  it.each(['is restored too', 'is down', 'is silent', 'is left without a leader'] as const)(
    'follows a restore if the configured server %s',
    async (state) => {
      const { client, servers, node, run, used, events } = await connected();
      const scripts = {
        'is restored too': node('2', other),
        'is down': down,
        'is silent': silent,
        'is left without a leader': node('2', { ...ours, isLeaderless: true }),
      };
      servers.on('entry', scripts[state]);
      servers.on('a', node('1', other));
      await run(call(client), 10_000);
      expect([[...used], events]).toEqual([[other], []]);
    },
  );
});

it('follows a healing to a survivor that it has never contacted', async () => {
  const { client, servers, node, run } = setUp();
  await client.status('entry');
  servers.on('entry', down);
  servers.on('a', node('1', { ...other, dataLosses: 1 }));
  expect(await run(client.propose('k'))).toBe('done');
});

it.each([
  ['an empty restart with generated node ids', 'new', {}, true],
  ['a recovery under a new cluster id', '1', { clusterId: 'second', lastIndex: 1.7e15 }, true],
  ['a new cluster with another cluster id', '1', { clusterId: 'second' }, false],
  ['a recovery of another node and cluster', 'new', { clusterId: 'second', lastIndex: 1.7e15 }, false],
])('decides without its configured server whether to follow %s', async (_title, id, cluster, follows) => {
  const { client, servers, node, run } = await connected();
  servers.on('entry', down);
  servers.on('a', node(id, { ...other, ...cluster }));
  expect(await run(client.status('a'))).toBe(follows ? 'done' : 'RAFT_CHANNEL_REFUSED');
});

it('never takes a cluster that ran next to its own for a successor', async () => {
  const { client, servers, node, run } = await connected();
  servers.on('a', node('1', other));
  await run(client.propose('k'));
  servers.on('entry', down);
  expect(await run(client.propose('k'))).toBe('RAFT_TIMEOUT');
});

it('skips a learned address that rejects the token', async () => {
  const { client, servers, run } = setUp();
  servers.on('a', respondsWith(new RaftError('RAFT_UNAUTHENTICATED', 'unknown token')));
  expect(await run(client.propose('k'))).toBe('done');
});

describe.each(['status', 'snapshot'] as const)('%s of one server', (method) => {
  it.each([other, { ...other, isLeaderless: true }])("rejects a member's address that leads to %o", async (cluster) => {
    const { client, servers, node } = await connected();
    for (const [id, address] of Object.entries(addresses)) servers.on(address, node(id, cluster));
    for (const server of ['1', 'c']) await expect(client[method](server)).rejects.toThrow('leads to another cluster');
  });

  it('accepts any cluster at an address that only the application has named', async () => {
    const { client, servers, node, run } = await connected();
    servers.on('elsewhere', node('1', other));
    expect(await run(client[method]('elsewhere'))).toBe('done');
  });
});

it('sends one request per call to a learned address', async () => {
  const { client, servers } = await connected();
  await client.propose('k');
  await client.status('a');
  servers.asked.length = 0;
  await Promise.all([client.propose('k'), client.status('a')]);
  expect(servers.order).toBe('a a');
});

describe('addresses that drop packets', () => {
  it('delay a write by at most 600 ms after a load balancer has closed the connection', async () => {
    const { client, servers, node, run } = setUp();
    for (const address of Object.values(addresses)) servers.on(address, silent);
    servers.on('entry', node('1', ours));
    await run(client.propose('k'));
    servers.on('entry', (asked) => {
      servers.on('entry', node('2', ours));
      down(asked);
    });
    expect(await run(client.propose('k'), 600)).toBe('done');
  });

  it('delay a write by at most 300 ms if discovery lists nine of them first', async () => {
    const stale = Array.from({ length: 9 }, (_, index) => `stale${index}`);
    const { client, servers, node, run } = setUp({ peers: ['discover'] });
    Object.assign(servers, { seeds: () => [...stale, 'a'], lookUp: async () => {} });
    for (const address of stale) servers.on(address, silent);
    servers.on('a', node('1', ours));
    expect(await run(client.propose('k'), 300)).toBe('done');
  });

  it('are told apart from a leader that is only slow', async () => {
    const { client, clock, servers, node, run } = setUp();
    servers.on('a', (asked) => void clock.setTimer(clock.now() + 400, () => node('1', ours)(asked)));
    for (const key of ['first', 'second']) expect(await run(client.propose(key))).toBe('done');
    expect(servers.asked.find(({ key }) => key === 'second')?.address).toBe('a');
  });
});
