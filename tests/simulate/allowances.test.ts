import { expect, test } from 'vitest';
import { slips } from './operator/procedures/slips.js';
import { Migrations } from './versions/migrations.js';

// The simulators accept some outcomes only in rare situations. These tests check that they recognize those situations.

test('a faulty release gives two results only if the cluster switches between two of its migrations', () => {
  const configuration = { commandVersion: 1 };
  const members = [{ disk: { written: { configuration: () => configuration }, lost: new Map() } }];
  const scene = { agenda: { now: 0 }, invariants: { ledger: { configurations: [] } }, members };
  const migrations = new Migrations(scene as never);
  const release = { version: 2, isHeld: false, fault: 'disagrees' } as const;
  const [rehearsing, late] = [migrations.started('1', release), migrations.started('2', release)];
  rehearsing(2);
  expect(migrations.hasGivenTwoResults('1')).toBe(false);

  configuration.commandVersion = 2;
  rehearsing(2);
  late(2);
  expect(['1', '2'].map((id) => migrations.hasGivenTwoResults(id))).toEqual([true, false]);
});

test.each([
  ['may report its removal if the leader has reached it', '1', true],
  ['must not report its removal if the leader never reached it', undefined, false],
])('a learner with a wrong address %s', async (_, leaderId, mayBeRemoved) => {
  const server = { id: '4', isUp: true, mayBeRemoved: false, status: { leaderId } };
  const operator = {
    world: { network: { newAddress: () => 'typo:4' } },
    async attempt() {},
    complete: async () => void (server.mayBeRemoved = true),
  };
  await slips['startOver']!.run(operator as never, undefined as never, { newcomers: [server] } as never);
  expect(server.mayBeRemoved).toBe(mayBeRemoved);
});
