import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { addressesOf } from '../cluster/server.js';
import type { Server } from '../cluster/server.js';
import { RECOVERY_MS } from '../cluster/world.js';
import type { World } from '../cluster/world.js';
import type { Intent } from '../intent.js';
import type { Operator } from '../operator.js';
import type { Procedure } from './procedure.js';

const always = (): boolean => true;
export const canSpareVoter = (intent: Intent): boolean => intent.canSpare(intent.voters[0]!);
const canSpareMember = (intent: Intent): boolean => intent.members.some((id) => intent.canSpare(id));

/** The sections "Move a node" and "Replace a lost disk", and restarts. */
export const maintenance: Readonly<Record<string, Procedure>> = {
  restart: {
    applies: always,
    async run(operator, rng) {
      const server = await pickMember(operator, rng);
      await stopForAWhile(server, operator, rng);
      await server.start();
    },
  },

  move: {
    applies: always,
    async run(operator, rng) {
      await move(await pickMember(operator, rng), operator, rng);
    },
  },

  /** The absent member returns with the old address in its log. */
  moveWhileMemberIsDown: {
    applies: canSpareVoter,
    async run(operator, rng) {
      const moved = await pickMember(operator, rng);
      const absent = rng.pick(operator.members.filter((member) => member !== moved));
      await absent.stop();
      await move(moved, operator, rng, [absent]);
      await operator.application.expectWrite(`the move of node ${moved.id}`);
      await operator.world.sleep(rng.pick([0, 5000]));
      await absent.start();
    },
  },

  /** The second move, of the same member or another, begins before the cluster has recorded the first. */
  moveTwice: {
    applies: canSpareVoter,
    async run(operator, rng) {
      const first = await pickMember(operator, rng);
      await move(first, operator, rng);
      await operator.world.sleep(rng.between(0, 3000));
      const second = rng.pick(operator.members);
      await move(second, operator, rng, [first]);
    },
  },

  /** The operator changes `listen`, but leaves the node's old address in its `bootstrap`. */
  moveWithOutdatedBootstrap: {
    applies: (intent) => canSpareVoter(intent) || intent.voters.length === 1,
    async run(operator, rng) {
      const server = rng.pick(operator.members);
      await stopForAWhile(server, operator, rng);
      server.address = operator.world.network.newAddress();
      await operator.startElsewhere(server);
    },
  },

  moveAll: {
    applies: always,
    async run({ members, world }, rng) {
      await Promise.all(members.map((member) => member.stop()));
      for (const member of members) member.address = world.network.newAddress();
      for (const member of rng.shuffled(members)) {
        member.bootstrap = addressesOf(members);
        await member.start();
      }
    },
  },

  replaceDisk: {
    applies: canSpareMember,
    async run(operator, rng) {
      await (await loseDisk(operator, rng)).start();
    },
  },

  replaceDiskElsewhere: {
    applies: canSpareMember,
    async run(operator, rng) {
      const server = await loseDisk(operator, rng);
      relocate(server, operator.world);
      await operator.startElsewhere(server);
    },
  },

  /** Each replacement begins at the signal, so a signal that comes too early loses the majority. */
  replaceDisksInTurn: {
    applies: canSpareVoter,
    async run(operator, rng) {
      for (const id of rng.shuffled(operator.intent.voters).slice(0, 3)) {
        await operator.waitUntilReady();
        await (await loseDisk(operator, rng, operator.server(id))).start();
      }
    },
  },

  /** The leader would promote the voter again once it has caught up, but the operator's demotion must prevail. */
  demoteEmptyVoter: {
    applies: canSpareVoter,
    async run(operator, rng) {
      const { world, intent } = operator;
      const server = await loseDisk(operator, rng, operator.server(rng.pick(intent.voters)));
      // Slow the disk down, so that the server is not readmitted between two polls, and then stall it until the demotion.
      server.disk.fixedSyncMs = 300;
      await server.start();
      await world.waitFor('the leader to notice the empty disk', RECOVERY_MS, () => {
        const peer = world.leader?.status?.peers.find(({ id }) => id === server.id);
        return peer?.awaitsReadmission === true ? undefined : `node ${server.id} does not await readmission`;
      });
      server.disk.stall();
      await world.sleep(rng.between(0, 2000));
      await operator.complete({ learners: [server.id] });
      server.disk.fixedSyncMs = undefined;
      server.disk.free();
    },
  },
};

/** Gives a stopped server a new address, also in its own entry of `bootstrap`. Its other entries become outdated. */
export function relocate(server: Server, world: World): void {
  server.address = world.network.newAddress();
  server.bootstrap &&= { ...server.bootstrap, [server.id]: server.address };
}

/** `unavailable` are the other members that the cluster may not be able to reach. */
async function move(server: Server, operator: Operator, rng: Rng, unavailable: readonly Server[] = []): Promise<void> {
  await stopForAWhile(server, operator, rng);
  relocate(server, operator.world);
  // The operator can announce the address only to a leader. If there may be none, the node must announce it.
  const canHaveLeader = operator.intent.canSpare(server.id, ...unavailable.map(({ id }) => id));
  if (!server.canAnnounceMove && !canHaveLeader) server.setsAdvertise = true;
  await operator.startElsewhere(server);
}

/** Stops a server that the cluster can spare, and empties its disk. */
async function loseDisk(
  operator: Operator,
  rng: Rng,
  server: Server = rng.pick(operator.members.filter(({ id }) => operator.intent.canSpare(id))),
): Promise<Server> {
  await stopForAWhile(server, operator, rng);
  server.replaceDisk();
  return server;
}

/** Prefers the leader, because most cases involve it. */
export async function pickMember(operator: Operator, rng: Rng): Promise<Server> {
  return rng.chance(0.4) ? operator.world.waitForLeader() : rng.pick(operator.members);
}

/** The server returns either before the others have noticed its absence, or after an election. */
async function stopForAWhile(server: Server, { world }: Operator, rng: Rng): Promise<void> {
  await server.stop();
  await world.sleep(rng.pick([0, 3000]));
}
