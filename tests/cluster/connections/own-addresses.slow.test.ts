import type { MembershipChange } from '@raft/core';
import { describe, expect, test } from 'vitest';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { Application } from '../../simulate/operator/application.js';
import { addressesOf } from '../../simulate/operator/cluster/server.js';
import type { Server } from '../../simulate/operator/cluster/server.js';
import { World } from '../../simulate/operator/cluster/world.js';
import type { OperatorProfile } from '../../simulate/operator/profile.js';
import { runUntil } from '../../simulate/run-until.js';

// Whole nodes on the real connection layer, in the virtual time of the simulated operator.

const plain = {
  founders: 3,
  roundTripMs: 1,
  distantShare: 0,
  syncMs: 1,
  openMs: 0,
  wildcardShare: 0,
  writeGapMs: undefined,
  snapshotThresholdEntries: undefined,
  hasSmallMessages: false,
  quiesce: false,
  faults: [],
};

function createScene(settings: Partial<OperatorProfile>) {
  const trace = new Trace({ log: true });
  const world = new World({ ...plain, ...settings }, new Rng(1), trace);
  const application = new Application(world);
  const create = () => Object.assign(world.createServer(), { setsAdvertise: false });
  const scene = {
    world,
    application,
    log: () => trace.lines!.join('\n'),
    /** Returns the founders, with the leader first. */
    async found(count = 3, ownEntry?: string) {
      const servers = Array.from({ length: count }, create);
      for (const server of servers) {
        server.bootstrap = { ...addressesOf(servers), ...(ownEntry && { [server.id]: ownEntry }) };
        // A sole founder may then add voters without a restart.
        server.isNew = count === 1;
        await server.start();
      }
      await application.expectWrite('the start');
      await world.sleep(3000);
      return servers.toSorted((a, b) => Number(b === world.leader) - Number(a === world.leader)) as [
        Server,
        Server,
        Server,
      ];
    },
    async join() {
      const server = create();
      await server.start();
      return server;
    },
    async change(change: MembershipChange) {
      const outcome = await (await world.waitForLeader()).call((node) => node.changeMembership(change));
      expect(outcome).toMatchObject({ code: 'ok' });
    },
    async move(server: Server) {
      await server.stop('kill');
      server.address = world.network.newAddress();
      if (server.bootstrap) server.bootstrap = { ...server.bootstrap, [server.id]: server.address };
      await server.start();
    },
    async lead(server: Server) {
      const leader = await world.waitForLeader();
      if (leader !== server) await leader.call((node) => node.transferLeadership(server.id));
      expect(await world.waitForLeader()).toBe(server);
    },
    expectRecorded: (server: Server) =>
      world.waitFor('the move', 30_000, () =>
        world.leader?.status?.membership.addresses[server.id] === server.address ? undefined : 'it is not recorded',
      ),
  };
  return scene;
}

async function run(
  settings: Partial<OperatorProfile>,
  script: (scene: ReturnType<typeof createScene>) => Promise<void>,
): Promise<void> {
  const scene = createScene(settings);
  await runUntil(scene.world, script(scene));
  if (scene.world.violation !== undefined) throw scene.world.violation;
}

describe('with nodes that listen on all interfaces', () => {
  const wildcard = { wildcardShare: 1 };

  test('a lost disk is replaced, and a node is added', () =>
    run(wildcard, async ({ application, change, found, join, world }) => {
      const [, lost] = await found();
      await lost.stop('kill');
      lost.replaceDisk();
      await lost.start();
      await application.expectAllWrites(lost);
      await world.waitFor('the readmission', 10_000, () => (lost.status!.awaitsReadmission ? 'pending' : undefined));
      await application.expectWrite('the readmission');
      const added = await join();
      await change({ learners: [added.id], addresses: addressesOf([added]) });
      await application.expectAllWrites(added);
    }));

  test('a voter that has missed the addition of another can vote for it', () =>
    run(wildcard, async ({ application, change, found, join }) => {
      const [leader, absent, replaced] = await found();
      await absent.stop('kill');
      const added = await join();
      await change({ add: [added.id], remove: [replaced.id], addresses: addressesOf([added]) });
      await Promise.all([leader.stop('kill'), replaced.stop('kill'), absent.start()]);
      await application.expectAllWrites(absent);
    }));

  test('a node moves with its new address in bootstrap', () =>
    run(wildcard, async ({ expectRecorded, found, move }) => {
      const [, moving] = await found();
      await move(moving);
      await expectRecorded(moving);
    }));

  test('a joined node moves with its new address in advertise, and warns only without it', () =>
    run(wildcard, async ({ change, expectRecorded, found, join, log, move }) => {
      const warnings = () => log().match(/\d+ warn: this node listens on 0\.0\.0\.0:7001 and does not know/g);
      await found();
      const added = await join();
      await change({ add: [added.id], addresses: addressesOf([added]) });
      added.setsAdvertise = true;
      await move(added);
      await expectRecorded(added);
      expect(warnings()).toEqual([expect.stringMatching(`^${added.id} warn`)]);
    }));

  test.each([false, true])('a founder with an outdated bootstrap grows, after a restart: %s', (restarts) =>
    run(wildcard, async ({ change, found, join }) => {
      const [founder] = await found(1, 'localhost:7001');
      await change({ addresses: addressesOf([founder]) });
      if (restarts) await founder.stop('kill').then(() => founder.start());
      const added = await join();
      await change({ add: [added.id], addresses: addressesOf([added]) });
    }),
  );

  test('a sole voter that is given its new address tells a learner to which it is already connected', () =>
    run(wildcard, async ({ application, change, found, join, move, world }) => {
      const [voter] = await found(1);
      const learner = await join();
      await change({ learners: [learner.id], addresses: addressesOf([learner]) });
      voter.bootstrap = undefined;
      voter.isNew = false;
      await move(voter);
      await world.sleep(5000);
      // The learner lags, so the leader cannot send the new address without a response.
      await change({ addresses: addressesOf([voter]) });
      await application.expectAllWrites(learner);
    }));
});

test('a member that has missed the move of the leader rejoins, although the leader connects before its storage is open', () =>
  run({ openMs: 3000 }, async ({ application, expectRecorded, found, lead, move }) => {
    const [moving, , absent] = await found();
    await absent.stop('kill');
    await move(moving);
    await expectRecorded(moving);
    await lead(moving);
    await absent.start();
    await application.expectAllWrites(absent);
  }));

test('two members that move at the same time find each other through the third', () =>
  run({}, async ({ application, found, move, world }) => {
    const [first, second, third] = await found();
    // The third member lags, so one of the others leads, and it never had a connection to the other's new address.
    await third.stop('kill');
    await application.expectWrite('the stop');
    await Promise.all([move(first), move(second)]);
    await third.start();
    expect(await world.waitForLeader()).not.toBe(third);
    for (const server of [first, second]) await application.expectAllWrites(server);
  }));

test('after a move, the old address is not tried again, where a silent machine would delay the reconnection', () =>
  run({}, async ({ change, expectRecorded, found, join, log, world }) => {
    const [, other] = await found();
    const moving = await join();
    await change({ add: [moving.id], addresses: addressesOf([moving]) });
    await world.sleep(1000);
    const old = moving.address;
    await moving.stop('powerLoss');
    moving.address = world.network.newAddress();
    await moving.start();
    await expectRecorded(moving);
    // This member gets the old address from the leader, which still has the handshake that listed it.
    await other.stop('kill');
    await other.start();
    await world.sleep(60_000);
    await moving.stop('kill');
    await world.sleep(10_000);
    const failures = log().split(`kill of ${moving.id}`).at(-1)!;
    expect(failures).toContain(`cannot reach peer ${moving.id} at ${moving.address}`);
    expect(failures).not.toContain(old);
  }));

test('a member with a new disk replaces one whose pipes stayed open after a power loss', () =>
  run({}, async ({ application, found }) => {
    const [, lost] = await found();
    await lost.stop('powerLoss');
    lost.replaceDisk();
    await lost.start();
    await application.expectAllWrites(lost);
  }));

test('a member is replaced at a new address right after a power loss, before its connection has timed out', () =>
  run({}, async ({ application, found, world }) => {
    const [leader, lost] = await found();
    await lost.stop('powerLoss');
    lost.replaceDisk();
    lost.address = world.network.newAddress();
    await lost.start();
    const change = { addresses: addressesOf([lost]) };
    expect(await leader.call((node) => node.changeMembership(change, { timeoutMs: 60_000 }))).toMatchObject({
      code: 'ok',
    });
    await application.expectAllWrites(lost);
  }));

test('a process with an empty disk does not displace an idle member', () =>
  run({ quiesce: true }, async ({ found, log, world }) => {
    const [, member] = await found();
    await world.sleep(60_000);
    const impostor = world.createServer(member.id);
    impostor.bootstrap = { ...member.bootstrap, [member.id]: impostor.address };
    await impostor.start();
    await world.sleep(10_000);
    expect(log()).toContain(`node "${member.id}" is already connected`);
    expect(log()).not.toContain(`lost the connection to peer`);
  }));

test('a quiescent group with occasional writes accepts a lost member at a new address', () =>
  run({ quiesce: true }, async ({ application, change, found, world }) => {
    const [, lost] = await found();
    await lost.stop('kill');
    lost.replaceDisk();
    lost.address = world.network.newAddress();
    await lost.start();
    await world.sleep(30_000);
    // A write wakes the group, which restarts the timeout of every member.
    await application.expectWrite('the pause');
    await change({ addresses: addressesOf([lost]) });
    await application.expectAllWrites(lost);
  }));
