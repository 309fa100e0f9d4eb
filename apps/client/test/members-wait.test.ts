import { AbortedError, ChannelError, RaftError } from '@raft/core';
import type { CallOptions } from '@raft/core';
import type { KvStatus } from '@raft/kv';
import { expect, test } from 'vitest';
import { waitForMembers } from '../src/commands/members-wait.js';

function statusOf(id: string, voters: readonly string[], changes: Partial<KvStatus> = {}): KvStatus {
  const addresses = Object.fromEntries(voters.map((voter) => [voter, `inside:${voter}`]));
  const peers = voters
    .slice(1)
    .map((peer) => ({ id: peer, matchIndex: 9, nextIndex: 10, state: 'replicate' as const }));
  return {
    id,
    clusterId: 'c',
    storeId: `s${id}`,
    role: id === '1' ? 'leader' : 'follower',
    term: 2,
    leaderId: '1',
    membership: { index: 1, voters, learners: [], outgoing: [], addresses },
    peers: id === '1' ? peers : [],
    commitIndex: 9,
    appliedIndex: 9,
    firstIndex: 1,
    lastIndex: 9,
    snapshotIndex: 0,
    version: '',
    diskFull: false,
    healthy: true,
    removed: false,
    awaitsReadmission: false,
    ...changes,
  };
}

const three = ['1', '2', '3'];
const idOf = (address: string): string => address.split(':')[1]!;
const lost = new RaftError('RAFT_CHANNEL_LOST', 'connection refused');

type Respond = (address: string, options?: CallOptions) => Promise<KvStatus>;
const wait = (addresses: string[], status: Respond, timeoutMs = 60_000) =>
  waitForMembers({ status }, { addresses, output: 'text' }, timeoutMs);

test.each([
  [1, 'stopping the only voter pauses the cluster'],
  [2, 'stopping one of the 2 voters pauses the cluster'],
  [4, '1 of the 4 voters may be down'],
  [5, '2 of the 5 voters may be down'],
])('with %i voters, says that %s', async (count, text) => {
  const voters = Array.from({ length: count }, (_, at) => String(at + 1));
  const outcome = await wait(['inside:1'], async (address) => statusOf(idOf(address), voters));
  expect(outcome).toEqual({ exitCode: 0, output: `all members are ready; ${text}\n` });
});

const tooOld = new ChannelError('RAFT_CHANNEL_REFUSED', 'refused', 'no', { failure: 'tooOld' });

test.each(['inside:1', 'inside:2'])('fails without waiting if %s is too old for a rolling upgrade', async (old) => {
  const outcome = await wait(['inside:1'], async (address) =>
    address === old ? Promise.reject(tooOld) : statusOf(idOf(address), three),
  );
  expect(outcome).toEqual({
    exitCode: 1,
    output: `not ready:\n  ${old} is too old for a rolling upgrade; stop all members, and upgrade them together\n`,
  });
});

test("reads the leader's status after the other members' statuses, and uses that one", async () => {
  let hasReadThird = false;
  const outcome = await wait(
    ['inside:1'],
    async (address) => {
      const status = statusOf(idOf(address), three);
      hasReadThird ||= status.id === '3';
      const isDemoting = status.id === '1' && hasReadThird;
      return isDemoting ? { ...status, membership: { ...status.membership, outgoing: three } } : status;
    },
    0,
  );
  expect(outcome).toMatchObject({ exitCode: 1, output: expect.stringContaining('not completed a membership change') });
});

test('is not ready if the leader stops during the poll', async () => {
  let reads = 0;
  const respond: Respond = async (address) =>
    address === 'inside:1' && reads++ > 0 ? Promise.reject(lost) : statusOf(idOf(address), three);
  expect(await wait(['inside:1'], respond, 0)).toEqual({
    exitCode: 1,
    output:
      'not ready after 0 s:\n  no server that responds is the leader\n  node 1 does not respond at inside:1: connection refused\n',
  });
});

test('does not wait for recorded addresses that are silent behind a port mapping', async () => {
  const respond: Respond = async (address, options) =>
    address.startsWith('outside')
      ? statusOf(idOf(address), three)
      : new Promise((_, reject) =>
          options?.signal?.addEventListener('abort', () => reject(new AbortedError('aborted'))),
        );
  expect(await wait(['outside:1', 'outside:2', 'outside:3'], respond)).toMatchObject({ exitCode: 0 });
});

test('remembers the members when the only working entry of --peers goes away', async () => {
  let reads = 0;
  const respond: Respond = async (address) => {
    if (address !== 'removed:4') return statusOf(idOf(address), three, { healthy: reads > 1 });
    return reads++ === 0 ? statusOf('4', three) : Promise.reject(lost);
  };
  expect(await wait(['removed:4'], respond)).toMatchObject({ exitCode: 0 });
});

test.each([new RaftError('RAFT_UNAUTHENTICATED', 'no token'), new AbortedError('the client was closed')])(
  'fails immediately with $code',
  async (error) => {
    await expect(wait(['inside:1'], async () => Promise.reject(error))).rejects.toBe(error);
  },
);
