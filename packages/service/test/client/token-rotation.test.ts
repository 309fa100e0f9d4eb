import { RaftError } from '@raft/core';
import { expect, it } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { connect } from '../../src/index.js';
import { watch } from '../fakes/outcome.js';
import { FakeServers, leads, respondsWith, silent } from '../fakes/servers.js';

const bytes = Buffer.from('k');
const revoked = respondsWith(new RaftError('RAFT_UNAUTHENTICATED', 'unknown token'));

/** The client's token has been replaced. The fake servers have one script per token, in place of one per address. */
function setUp() {
  const clock = virtualClock();
  const servers = new FakeServers(clock);
  const connector = {
    connect: (_address: string, options?: { token?: string | undefined }) => servers.connect(options?.token ?? ''),
    reloadToken: () => 'new',
  };
  const client = connect({
    peers: ['a'],
    token: 'old',
    connector,
    clock,
    sessions: false,
    refreshMs: 0,
    stateMachine: {},
  });
  servers.on('old', revoked);
  servers.on('new', leads);
  return { clock, servers, client };
}

it.each([
  ['done', leads],
  ['RAFT_UNAUTHENTICATED', revoked],
])('retries each rejected call once with the new token (%s)', async (code, script) => {
  const { clock, servers, client } = setUp();
  servers.on('new', script);
  const outcomes = [client.propose(bytes), client.read(bytes), client.status('a')].map((call) => watch<unknown>(call));
  await clock.advance(100);
  expect(outcomes.map((outcome) => outcome.code)).toEqual([code, code, code]);
  expect(servers.asked.filter(({ address }) => address === 'new')).toHaveLength(3);
});

it('completes a write that was accepted with the old token, and closes its channel with the client', async () => {
  const { clock, servers, client } = setUp();
  servers.on('old', silent);
  const write = watch(client.propose(bytes));
  await clock.advance(1);
  servers.on('old', revoked);
  await client.status('a');
  leads(servers.asked[0]!);
  await clock.settle();
  client.close();
  expect([write.code, ...servers.channels.map(({ closed }) => closed)]).toEqual(['done', true, true]);
});
