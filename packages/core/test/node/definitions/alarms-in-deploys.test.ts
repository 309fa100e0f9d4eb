import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine } from '../../../src/index.js';
import { EPOCH, startTickets } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t.cluster.end());

const bell = { at: Number.MAX_SAFE_INTEGER, rings: 0 };
type Bell = typeof bell;

const alarm = {
  at: (state: Bell) => state.at,
  run(state: Bell) {
    state.rings++;
    state.at = bell.at;
  },
};

const single = defineStateMachine({
  version: 1,
  initial: bell,
  commands: { set: (state, at: number) => void (state.at = at) },
  queries: { rings: (state) => state.rings },
  alarm,
});

const objects = defineObjects({
  version: 2,
  previous: single,
  automatic: false,
  initial: bell,
  split: (old) => [['bell', old]],
  commands: { touch: () => {} },
  queries: { ringsOf: (state) => state.rings },
  alarm,
});

async function start(): Promise<void> {
  t = await startTickets(single);
  await t.clock.advance(3000);
}

describe('the alarm of a single state', () => {
  test('runs while the members already have the release that splits it', async () => {
    await start();
    await t.deploy(objects);
    await t.propose('1', 'set', t.wallNow() + 100);
    await t.clock.advance(1000);
    expect(await t.read('1', 'rings')).toBe(1);
    expect(t.errors()).toEqual([]);
  });

  test('is not reported as failed if it reaches the log after the split', async () => {
    await start();
    await t.deploy(objects);
    await t.propose('1', 'set', t.wallNow() + 100);
    // The new command starts the switch, which cannot commit before the deadline.
    const disks = ['1', '2', '3'].map((id) => t.cluster.member(id).storage);
    for (const disk of disks) disk.hold();
    const touched = t.node(t.leader()).propose(['touch', 'bell']);
    await t.clock.advance(200);
    for (const disk of disks) disk.release();
    await t.run(touched);
    await t.clock.advance(1000);
    expect(await t.read('1', 'ringsOf', 'bell')).toBe(1);
    expect(t.errors()).toEqual([]);
  });
});

test('the retry of an alarm does not wait for a clock that was an hour ahead', async () => {
  const stuck = defineStateMachine({
    version: 1,
    initial: bell,
    commands: { set: (state, at: number) => void (state.at = at) },
    queries: { rings: (state) => state.rings },
    alarm: { at: (state) => state.at, run: (state) => void state.rings++ },
  });
  t = await startTickets(stuck, ['1']);
  await t.clock.advance(3000);
  t.skews['1'] = 3_600_000;
  await t.propose('1', 'set', EPOCH);
  await t.clock.advance(50);
  expect(await t.read('1', 'rings')).toBe(1);
  t.skews['1'] = 0;
  await t.clock.advance(2000);
  expect(await t.read('1', 'rings')).toBeGreaterThan(1);
});
