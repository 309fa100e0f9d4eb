import type { MemberStatus } from '@raft/core';
import { describe, expect, it, vi } from 'vitest';
import type { Context } from '../../src/autopilot/shared/context.js';
import { VoteHandover } from '../../src/autopilot/vote-handover.js';
import { fakeContext } from './context.js';

it.each<[string, string, string, Record<string, 'running' | 'stopping' | 'crashed'>]>([
  ['warn', 'handover_failed', 'it strands a voter', { b: 'running', c: 'stopping' }],
  ['warn', 'handover_failed', 'another voter has crashed', { b: 'running', c: 'crashed' }],
  ['warn', 'handover_failed', 'it strands a learner', { b: 'stopping', c: 'stopping', d: 'running' }],
  ['info', 'handover_done', 'a majority keeps running', { b: 'running', c: 'running' }],
  ['info', 'handover_done', 'it only waited for a starting instance', { b: 'stopping', c: 'stopping' }],
])('a scratch voter whose handover times out logs %s %s if %s', async (level, event, _, states) => {
  const log = vi.fn();
  const { context, time } = fakeContext({ log, scratch: { discard: async () => {} } });
  const statuses = Object.entries(states).map(([id, state]): MemberStatus => ({
    id,
    role: id === 'd' ? 'learner' : 'voter',
    stopping: state === 'stopping',
    lastContactMs: state === 'crashed' ? 10_000 : 0,
  }));
  const members = { hasStopped: () => false, addresses: [] };
  const contacts = { responses: () => new Map(), lacksAutopilot: () => false, send: async () => {} };
  const seeker = { clusterUuid: 'own', hasLog: true };
  const handover = new VoteHandover(
    context,
    contacts as never,
    {} as never,
    members as never,
    seeker as never,
    () => statuses,
  );
  const done = handover.end({ timeoutMs: 10_000 });
  time.now = 10_000;
  handover.step('b:1', time.now, time.now);
  await done;
  expect(log.mock.calls).toEqual([[level, event, expect.any(String)]]);
});

it('the only voter does not report the data as lost if it stops before its learner is promoted', async () => {
  const { context, configuration, events, time } = fakeContext();
  Object.assign(configuration, { voters: ['a'], learners: ['b'] });
  const statuses: MemberStatus[] = [{ id: 'b', role: 'learner', stopping: false, lastContactMs: 0 }];
  const members = { hasStopped: () => false, addresses: [] };
  const contacts = { responses: () => new Map(), lacksAutopilot: () => false, send: async () => {} };
  const seeker = { clusterUuid: 'own', hasLog: true };
  const handover = new VoteHandover(
    context,
    contacts as never,
    {} as never,
    members as never,
    seeker as never,
    () => statuses,
  );
  const done = handover.end({ timeoutMs: 10_000 });
  time.now = 10_000;
  handover.step('a:1', time.now, time.now);
  await done;
  expect(events).toEqual(['handover_failed']);
});

interface Roles {
  readonly voters: string[];
  readonly outgoing?: string[];
  readonly learners?: string[];
}

/** Tells node `a` to leave at time 0, with a deadline of 10 s. Node `b` has stopped. */
function leave(storage: Partial<Context>, latest: Roles, committed = latest) {
  const logged: string[] = [];
  const { context } = fakeContext({
    ...storage,
    log: (level, event, message) => void logged.push([level, event, message].join(' ')),
  });
  const none = { outgoing: [], learners: [] };
  Object.assign(context.control.raft, {
    configuration: { ...none, ...latest },
    configurationAt: () => ({ configuration: { ...none, ...committed } }),
  });
  const members = { hasStopped: (id: string) => id === 'b', addresses: [] };
  const contacts = { responses: () => new Map(), lacksAutopilot: () => false, send: async () => {} };
  const seeker = { clusterUuid: 'own', hasLog: true };
  const handover = new VoteHandover(
    context,
    contacts as never,
    {} as never,
    members as never,
    seeker as never,
    () => [],
  );
  void handover.end({ leave: true, timeoutMs: 10_000 });
  return {
    permitWithMembers: (...ids: string[]) => handover.permit({ members: ids.map((id) => ({ id })) as never }),
    loggedAt(now: number, leaderAddress?: string): string[] {
      handover.step(leaderAddress, leaderAddress === undefined ? 0 : now, now);
      return logged;
    },
  };
}

describe.each<[string, Partial<Context>]>([
  ['permanent', { ephemeral: false }],
  ['scratch', { scratch: { discard: async () => {} } }],
])('a voter with a %s directory that is told to leave', (_kind, storage) => {
  const failure = [expect.stringMatching(/^error leave_failed .*keep its directory/)];

  it('waits for the remaining member to return and remove it', () => {
    const roles = { voters: ['a'], learners: ['b'] };
    const { loggedAt, permitWithMembers } = leave(storage, roles);
    permitWithMembers('a', 'b');
    expect(loggedAt(5000, 'a:1')).toEqual([]);
    roles.voters.push(roles.learners.pop()!);
    permitWithMembers('b');
    expect(loggedAt(6000, 'b:1')).toEqual(['info handover_done leaving the cluster']);
  });

  it.each<[string, Roles, Roles?]>([
    ['the other voter has stopped', { voters: ['a', 'b'] }],
    ['there is no leader', { voters: ['a', 'b', 'c'] }],
    ['its removal is not committed', { voters: ['b'] }, { voters: ['b'], outgoing: ['a', 'b'] }],
  ])('fails at the deadline if %s', (_, latest, committed) => {
    const { loggedAt } = leave(storage, latest, committed);
    expect(loggedAt(9999)).toEqual([]);
    expect(loggedAt(10_000)).toEqual(failure);
  });

  it('fails immediately if there is no other member', () => {
    const { loggedAt, permitWithMembers } = leave(storage, { voters: ['a'] });
    permitWithMembers('a');
    expect(loggedAt(0, 'a:1')).toEqual(failure);
  });
});

it.each<[string, Partial<Context>, Roles]>([
  ['a learner', { ephemeral: false }, { voters: ['b'], learners: ['a'] }],
  ['an in-memory voter', {}, { voters: ['a', 'b'] }],
])('%s that cannot leave a stopped cluster warns without waiting', (_, storage, roles) => {
  expect(leave(storage, roles).loggedAt(0)).toEqual([expect.stringMatching(/^warn leave_failed/)]);
});
