import type { MemberStatus } from '@raft/core';
import { expect, it, vi } from 'vitest';
import { Handover } from '../../src/autopilot/handover.js';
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
  const handover = new Handover(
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
