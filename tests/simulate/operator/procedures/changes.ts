import type { MembershipChange } from '@raft/core';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { addressesOf } from '../cluster/server.js';
import type { Server } from '../cluster/server.js';
import type { World } from '../cluster/world.js';
import type { Intent } from '../intent.js';
import type { Operator } from '../operator.js';
import { canSpareVoter, pickMember } from './maintenance.js';
import { changeDuringOutage } from './outages.js';
import type { Plan, Procedure } from './procedure.js';
import { slips } from './slips.js';

/** Larger clusters cost more CPU time, and have no new cases. */
const MAX_MEMBERS = 6;

const hasRoom = ({ members }: Intent): boolean => members.length < MAX_MEMBERS;
const hasSeveralVoters = ({ voters }: Intent): boolean => voters.length > 1;

/** The sections "Change the members" and "Grow from one node". */
export const changes: Readonly<Record<string, Procedure>> = {
  add: procedure(hasRoom, ({ world }, rng) => joining('add', [newcomer(world, rng)])),
  addTwo: procedure(
    ({ members }) => members.length <= 3,
    ({ world }, rng) => joining('add', [newcomer(world, rng), newcomer(world, rng)]),
  ),
  addLearner: procedure(hasRoom, ({ world }, rng) => joining('learners', [newcomer(world, rng)])),
  promote: procedure(
    ({ learners }) => learners.length > 0,
    ({ intent }, rng) => amongMembers({ add: [rng.pick(intent.learners)] }),
  ),
  demote: procedure(hasSeveralVoters, ({ intent }, rng) => amongMembers({ learners: [rng.pick(intent.voters)] })),
  remove: procedure(hasSeveralVoters, ({ intent }, rng) => amongMembers({ remove: [rng.pick(intent.members)] })),
  /** The mistake of "Remove a voter while another is down". */
  removeHealthyVoter: {
    applies: canSpareVoter,
    async run(operator, rng) {
      const victim = await pickMember(operator, rng);
      const removed = rng.pick(operator.intent.voters.filter((id) => id !== victim.id));
      await changeDuringOutage(operator, rng, { remove: [removed] }, victim);
      await operator.world.retire(operator.server(removed));
    },
  },
  removeAllButOne: procedure(hasSeveralVoters, ({ intent }, rng) => {
    const kept = rng.pick(intent.voters);
    return amongMembers({ remove: intent.members.filter((id) => id !== kept) });
  }),
  replace: procedure(
    () => true,
    ({ world, intent }, rng) => joining('add', [newcomer(world, rng)], { remove: [rng.pick(intent.voters)] }),
  ),
  removeAndAddAgain: {
    applies: hasSeveralVoters,
    async run(operator, rng) {
      const { world, intent } = operator;
      const server = operator.server(rng.pick(intent.members));
      await operator.complete({ remove: [server.id] });
      await world.retire(server);
      await carryOut(operator, rng, joining(rng.pick(['add', 'learners']), [returning(server, world, rng)]));
    },
  },
};

function procedure(applies: Procedure['applies'], plan: (operator: Operator, rng: Rng) => Plan): Procedure {
  return { applies, run: (operator, rng) => carryOut(operator, rng, plan(operator, rng)) };
}

const amongMembers = (change: MembershipChange): Plan => ({ change, newcomers: [] });

function joining(role: 'add' | 'learners', newcomers: readonly Server[], rest?: MembershipChange): Plan {
  return { change: { [role]: newcomers.map(({ id }) => id), addresses: addressesOf(newcomers), ...rest }, newcomers };
}

function newcomer(world: World, rng: Rng): Server {
  const reusesId = world.retired.length > 0 && rng.chance(0.5);
  return reusesId ? returning(rng.pick(world.retired), world, rng) : world.createServer();
}

/** Returns a server with the id of a removed one: either that server with its data, or an empty one. */
function returning(former: Server, world: World, rng: Rng): Server {
  world.retired.splice(world.retired.indexOf(former), 1);
  if (!former.hasLostDisk && rng.chance(0.35)) {
    world.count('idsReusedWithData');
    former.bootstrap = undefined;
    former.isKnownToPeers = true;
    world.servers.set(former.id, former);
    return former;
  }
  world.count('idsReusedEmpty');
  const server = world.createServer(former.id);
  server.isKnownToPeers = rng.chance(0.5);
  if (server.isKnownToPeers) server.address = former.address;
  return server;
}

/** Makes a change: directly, after a slip, or during an outage. */
async function carryOut(operator: Operator, rng: Rng, plan: Plan): Promise<void> {
  const { world, intent } = operator;
  const { change, newcomers } = plan;
  await Promise.all(newcomers.map((server) => server.start()));
  await prepareToGrow(operator, change);
  const victim = await pickMember(operator, rng);
  if (intent.canSpare(victim.id) && rng.chance(0.4)) await changeDuringOutage(operator, rng, change, victim);
  else {
    if (rng.chance(0.6) || world.profile.slip !== undefined) await makeSlip(operator, rng, plan);
    await operator.complete(change);
  }
  for (const id of change.remove ?? []) await world.retire(operator.server(id));
  // A node that returns with its data really was removed, and may say so until it has received the change.
  for (const server of newcomers.filter(({ mayBeRemoved }) => mayBeRemoved)) {
    server.mayBeRemoved = false;
    server.readdedAt = Math.max(...operator.members.map(({ status }) => status?.membership.index ?? 0));
  }
}

/** A node that lists only itself refuses a voter. Only then does the operator restart it with the full list. */
async function prepareToGrow(operator: Operator, change: MembershipChange): Promise<void> {
  const { world, intent, soleFounder: founder } = operator;
  if (founder === undefined || founder.isNew || change.add === undefined) return;
  world.count('clustersGrownFromOne');
  if ((await operator.attempt(change, ['RAFT_INVALID_ARGUMENT', 'ok'])) === 'ok') return;
  await founder.stop();
  founder.bootstrap = addressesOf([...intent.members, ...change.add].map((id) => operator.server(id)));
  for (const id of change.add) operator.server(id).isKnownToPeers = true;
  await founder.start();
  await operator.waitUntilReady();
}

async function makeSlip(operator: Operator, rng: Rng, plan: Plan): Promise<void> {
  const { world, intent } = operator;
  const name = world.profile.slip ?? rng.pick(Object.keys(slips).filter((one) => slips[one]!.applies(plan, intent)));
  world.note(`-- slip: ${name}`);
  world.count(name);
  await slips[name]!.run(operator, rng, plan);
}
