import { defineObjects, defineStateMachine } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { joinCluster } from '../src/index.js';
import { freePeers, temporaryDirectory } from './support.js';

skipStalls();

const seats = (free: number) => ({
  initial: { free },
  commands: { sell: (state: { free: number }) => state.free-- },
  queries: { free: (state: { free: number }) => state.free },
});

describe.each(['peers', 'discover'])('with %s', (option) => {
  it.each([
    ['defineStateMachine', (free: number) => defineStateMachine(seats(free))],
    ['defineObjects with a version', (free: number) => defineObjects({ ...seats(free), version: 1 })],
  ])('members of a %s report different initial values', async (_, define) => {
    const peers = await freePeers(2);
    const reported: unknown[][] = [];
    const join = async (id: string, free: number) =>
      joinCluster({
        ...(option === 'peers'
          ? { id, peers }
          : { discover: Object.values(peers), listen: peers[id], bootstrapExpect: 2 }),
        directory: await temporaryDirectory(),
        stateMachine: define(free) as unknown as ReturnType<typeof defineStateMachine>,
        logger(level, _message, fields) {
          if (fields?.['event'] === 'initial_differs') reported.push([free, level, fields['member']]);
        },
      });
    const both = await Promise.all([join('1', 5), join('2', 50)]);
    await using one = both[0];
    await using other = both[1];
    const before = (await one.app.propose(['sell', 'key'] as never, { timeoutMs: 30_000 })) as number;
    // Both members get the leader's result.
    expect(await Promise.all(both.map(({ app }) => app.read(['free', 'key'] as never)))).toEqual([
      before - 1,
      before - 1,
    ]);
    await expect.poll(() => reported).toHaveLength(2);
    expect(reported).toContainEqual([5, 'error', other.node.id]);
    expect(reported).toContainEqual([50, 'error', one.node.id]);
  });
});
