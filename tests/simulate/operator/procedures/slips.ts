import type { MembershipChange, NodeId } from '@raft/core';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { FAILURE_DELAY_MS } from '../cluster/server.js';
import type { Intent } from '../intent.js';
import type { Code, Operator } from '../operator.js';
import type { Plan } from './procedure.js';

/** A first attempt at a change that goes wrong. The correct command follows it, and must succeed. */
interface Slip {
  readonly applies: (plan: Plan, intent: Intent) => boolean;
  run(operator: Operator, rng: Rng, plan: Plan): Promise<void>;
}

/** The timeout of a command that is expected to wait for something that does not happen. */
export const IMPATIENT_MS = 12_000;

const always = (): boolean => true;
const hasNewcomer = ({ newcomers }: Plan): boolean => newcomers.length > 0;

/** Each slip lists the only results that its command may have. */
export const slips: Readonly<Record<string, Slip>> = {
  shortTimeout: {
    applies: always,
    async run(operator, rng, { change }) {
      const timeoutMs = Math.ceil(momentOfChange(operator, rng));
      const codes: Code[] = ['RAFT_TIMEOUT', 'RAFT_UNKNOWN_OUTCOME', 'RAFT_LEARNER_BEHIND', 'RAFT_MEMBER_UNREACHABLE'];
      await operator.attempt(change, ['ok', ...codes], { timeoutMs });
    },
  },

  wrongAddress: {
    applies: hasNewcomer,
    async run(operator, _, plan) {
      await operator.attempt(withAddress(plan, operator.world.network.newAddress()), ['RAFT_MEMBER_UNREACHABLE']);
    },
  },

  wrongAddressAllowed: {
    applies: hasNewcomer,
    async run(operator, _, plan) {
      const change = withAddress(plan, operator.world.network.newAddress());
      const expected: Code[] = [resultIfUnreachable(change)];
      if (plan.newcomers[0]!.isKnownToPeers) expected.push('ok');
      await operator.attempt(change, expected, { allowUnreachable: true, timeoutMs: IMPATIENT_MS });
    },
  },

  addressOfMember: {
    applies: ({ newcomers, change }) => newcomers.length > 0 && change.remove === undefined,
    async run(operator, rng, plan) {
      const change = withAddress(plan, rng.pick(operator.members).address);
      await operator.attempt(change, ['RAFT_INVALID_ARGUMENT', 'RAFT_MEMBER_UNREACHABLE']);
    },
  },

  /** The operator notices a wrong address too late, and removes the node in order to start over. */
  startOver: {
    applies: hasNewcomer,
    async run(operator, _, { newcomers: [server] }) {
      const { id, mayBeRemoved } = server!;
      const addresses = { [id]: operator.world.network.newAddress() };
      await operator.attempt({ learners: [id], addresses }, ['ok'], { allowUnreachable: true });
      await operator.complete({ remove: [id] });
      // That removal must not be reported to a node that the cluster never reached. The leader can reach a former member
      // at its old address, however, and that node really has been a learner.
      if (server!.status?.leaderId === undefined) server!.mayBeRemoved = mayBeRemoved;
      if (!server!.isUp) await server!.start();
    },
  },

  wrongId: {
    applies: hasNewcomer,
    async run(operator, rng, { newcomers: [server] }) {
      const id = rng.pick(['typo', rng.pick(operator.intent.voters)]);
      const expected: Code[] = ['RAFT_MEMBER_UNREACHABLE'];
      if (operator.soleFounder !== undefined) expected.push('RAFT_INVALID_ARGUMENT');
      await operator.attempt({ add: [id], addresses: { [id]: server!.address } }, expected);
    },
  },

  notStarted: {
    applies: hasNewcomer,
    async run(operator, rng, plan) {
      const server = plan.newcomers[0]!;
      await server.stop();
      const { change } = plan;
      if (rng.chance(0.5)) await operator.attempt(change, ['RAFT_MEMBER_UNREACHABLE']);
      else
        await operator.attempt(change, [resultIfUnreachable(change)], {
          allowUnreachable: true,
          timeoutMs: IMPATIENT_MS,
        });
      await server.start();
    },
  },

  /** The change may succeed, but only if the cluster does not depend on the newcomer. */
  failingStateMachine: {
    applies: ({ newcomers }) => newcomers[0]?.mayBeRemoved === false,
    async run(operator, _, { change, newcomers }) {
      const server = newcomers[0]!;
      await server.stop('cleanStop');
      server.hasFailingStateMachine = true;
      await server.start();
      const expected: Code[] = ['ok', 'RAFT_LEARNER_BEHIND', 'RAFT_MEMBER_UNREACHABLE', 'RAFT_TIMEOUT'];
      await operator.attempt(change, expected, { timeoutMs: IMPATIENT_MS });
      await operator.world.sleep(FAILURE_DELAY_MS);
      await server.stop('kill');
      await operator.verify(`the state machine of node ${server.id} failed`);
      server.hasFailingStateMachine = false;
      await server.start();
    },
  },

  leaderRestart: {
    applies: always,
    async run(operator, rng, { change }) {
      const { world } = operator;
      const leader = await world.waitForLeader();
      async function restart(): Promise<void> {
        await world.sleep(momentOfChange(operator, rng));
        // The operator may already have removed and stopped it.
        if (!operator.intent.members.includes(leader.id)) return;
        await leader.stop();
        await world.sleep(rng.pick([100, 3000]));
        await leader.start();
      }
      await Promise.all([operator.send(change, ['ok', 'RAFT_MEMBER_UNREACHABLE']), restart()]);
      await operator.verify(`a restart of the leader during ${JSON.stringify(change)}`);
    },
  },

  /** A colleague demotes another voter at the same time. Both pass the membership index that they saw. */
  colleague: {
    applies: ({ change }, intent) => bystanders(change, intent).length >= 2,
    async run(operator, rng, { change }) {
      const { world } = operator;
      const rival = { learners: [rng.pick(bystanders(change, operator.intent))] };
      const options = { expected: (await world.waitForLeader()).status!.membership.index };
      const expected: Code[] = ['ok', 'RAFT_CONFIGURATION_CONFLICT'];
      const codes = await Promise.all([
        operator.send(change, expected, options),
        world.sleep(momentOfChange(operator, rng) / 2).then(() => operator.send(rival, expected, options)),
      ]);
      must(
        codes.some((code) => code !== 'ok'),
        () => `two changes that expected the membership at index ${options.expected} both succeeded`,
      );
      await operator.verify(`two concurrent changes ended with ${codes.join(' and ')}`);
      // The colleague tries again, as the error advises.
      if (codes[1] !== 'ok') await operator.complete(rival);
    },
  },
};

/** Returns a delay that ends at some stage of a change, which takes several round trips and disk writes. */
function momentOfChange({ world: { profile } }: Operator, rng: Rng): number {
  return rng.between(0.5, 8) * (profile.roundTripMs + profile.syncMs);
}

function withAddress({ change, newcomers }: Plan, address: string): MembershipChange {
  return { ...change, addresses: { ...change.addresses, [newcomers[0]!.id]: address } };
}

/** With `allowUnreachable`, an absent node can become a learner, but not a voter. */
function resultIfUnreachable({ add }: MembershipChange): Code {
  return add === undefined ? 'ok' : 'RAFT_LEARNER_BEHIND';
}

/** The voters that a change does not affect. */
function bystanders(change: MembershipChange, intent: Intent): NodeId[] {
  return intent.after(change).voters.filter((id) => intent.voters.includes(id));
}
