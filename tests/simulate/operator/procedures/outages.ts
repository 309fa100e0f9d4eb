import type { MembershipChange, NodeId } from '@raft/core';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { addressesOf } from '../cluster/server.js';
import type { Server } from '../cluster/server.js';
import type { Code, Operator } from '../operator.js';
import { relocate } from './maintenance.js';
import { IMPATIENT_MS } from './slips.js';

interface Outage {
  /** Whether the member stays down during the change. */
  readonly isDown?: true;
  readonly losesDisk?: true;
  /** Whether its disk completes no write during the change. */
  readonly hangs?: true;
  /** Whether it restarts at a new address, which the change includes. */
  readonly moves?: true;
}

export const outages: Readonly<Record<string, Outage>> = {
  memberDown: { isDown: true },
  memberEmpty: { losesDisk: true },
  memberHung: { hangs: true },
  memberMoved: { moves: true },
  memberMovedEmpty: { moves: true, losesDisk: true },
  memberMovedHung: { moves: true, hangs: true },
};

const refusals: readonly Code[] = ['RAFT_MEMBER_UNREACHABLE', 'RAFT_LEARNER_BEHIND', 'RAFT_TIMEOUT'];

/**
 * Makes a change while one member is out of order, as in "Remove a voter while another is down". If the new voters have
 * a healthy majority, the change must succeed. Otherwise it may be refused, and must succeed after the repair.
 */
export async function changeDuringOutage(
  operator: Operator,
  rng: Rng,
  planned: MembershipChange,
  victim: Server,
): Promise<void> {
  const { world } = operator;
  const name = world.profile.outage ?? rng.pick(Object.keys(outages));
  const outage = outages[name]!;
  world.note(`-- outage of ${victim.id}: ${name}`);
  world.count(name);
  await begin(outage, victim, operator, rng);

  const isRemoved = planned.remove?.includes(victim.id) === true;
  const addresses = { ...planned.addresses, ...addressesOf([victim]) };
  const change = outage.moves && !isRemoved ? { ...planned, addresses } : planned;
  const isHealthy = (id: NodeId): boolean => operator.server(id).isHealthy;
  let isDone = operator.intent.after(change).hasMajority(isHealthy) && (change.add ?? []).every(isHealthy);
  if (isDone) await operator.complete(change);
  else {
    world.count('changesWithoutHealthyMajority');
    // It can still succeed, because an empty member catches up meanwhile. The checks then prove that this was safe.
    const expected: Code[] = ['ok', ...refusals];
    // The Raft core itself rejects new voters of which too many have lost their storage.
    if (outage.losesDisk) expected.push('RAFT_INVALID_ARGUMENT');
    isDone = (await operator.attempt(change, expected, { timeoutMs: IMPATIENT_MS })) === 'ok';
  }

  victim.disk.free();
  if (!victim.isUp && !(isDone && isRemoved)) await victim.start();
  if (isDone) return;
  if (outage.moves) await operator.announce(victim);
  await operator.waitUntilReady();
  await operator.complete(change);
}

async function begin(outage: Outage, victim: Server, { world }: Operator, rng: Rng): Promise<void> {
  const restarts = outage.losesDisk ?? outage.moves;
  if (outage.isDown ?? restarts) {
    await victim.stop();
    await world.sleep(rng.pick([0, 3000]));
  }
  if (outage.losesDisk) victim.replaceDisk();
  if (outage.moves) relocate(victim, world);
  if (restarts) await victim.start();
  if (outage.hangs) victim.disk.stall();
}
