import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { addressesOf } from '../cluster/server.js';
import type { Server } from '../cluster/server.js';
import { Intent } from '../intent.js';
import type { Operator } from '../operator.js';

// The section "Empty founders". These two steps begin and end a run, because the second may leave no working cluster.

/** Starts a new cluster. It must form once all of the servers run, and no earlier. */
export async function formCluster(operator: Operator, servers: readonly Server[], rng: Rng): Promise<void> {
  const { world, application } = operator;
  const { lateMs } = world.profile;
  for (const server of servers) server.bootstrap = addressesOf(servers);
  operator.intent = new Intent(servers.map(({ id }) => id));
  const late = lateMs === undefined ? [] : rng.shuffled(servers).slice(0, rng.whole(0, servers.length - 1));
  await Promise.all(servers.filter((server) => !late.includes(server)).map((server) => server.start()));
  for (const [position, server] of late.entries()) {
    await application.idle(position === 0 ? lateMs! : rng.between(0, 3000));
    must(world.leader === undefined, () => `a cluster has formed without a response from node ${server.id}`);
    // A node that once replaced a lost disk may still have the settings of a joining node.
    if (rng.chance(0.3)) server.bootstrap = undefined;
    world.count(server.bootstrap === undefined ? 'lateJoiningNodes' : 'lateFounders');
    await server.start();
  }
  await application.expectWrite('the first start');
  await operator.waitUntilReady();
}

/** Empties any set of disks, and restarts those nodes as founders while the others are down. */
export async function emptyDisks(operator: Operator, absenceMs: number, rng: Rng): Promise<void> {
  const { world, application, intent, members } = operator;
  const emptied = rng.shuffled(members).slice(0, rng.whole(1, members.length));
  const ids = emptied.map(({ id }) => id);
  const absent = members.filter((member) => !emptied.includes(member) && rng.chance(0.8));
  const voters = intent.voters.map((id) => operator.server(id));
  world.note(`** empty the disks of ${ids.join()}`);
  await Promise.all([...emptied, ...absent].map((server) => server.stop()));
  for (const server of emptied) {
    const list = server.bootstrap ?? (rng.chance(0.7) ? addressesOf([...voters, server]) : undefined);
    server.replaceDisk();
    if (list !== undefined && mustWait(Object.keys(list), ids, intent)) server.bootstrap = list;
  }
  if (emptied.length === members.length) {
    world.count('allDisksEmptied');
    return formCluster(operator, voters, rng);
  }

  await Promise.all(emptied.map((server) => server.start()));
  await application.idle(absenceMs);
  await Promise.all(emptied.map((server) => application.expectNoLostWrites(server)));
  await Promise.all(absent.map((server) => server.start()));
  if (intent.canSpare(...ids)) {
    world.count('minorityOfDisksEmptied');
    await application.expectWrite('the return of the members with data');
  } else {
    world.count('majorityOfDisksEmptied');
    await application.idle(10_000);
  }
  await Promise.all(members.map((server) => application.expectNoLostWrites(server)));
}

/**
 * Whether the manual promises that an empty founder with this list forms no cluster. It does if a listed node has data.
 * It also does if the list has one node and the cluster has other voters, because the node must have refused them.
 */
function mustWait(listed: readonly string[], emptied: readonly string[], { voters }: Intent): boolean {
  return listed.some((id) => !emptied.includes(id)) || (listed.length === 1 && voters.some((id) => id !== listed[0]));
}
