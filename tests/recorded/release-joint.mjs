// Records three members that were stopped in the middle of a membership change.
import { join } from 'node:path';
import { pack } from './directories.mjs';
import { patient, text, waitFor } from './library.mjs';
import { ids } from './release-cluster.mjs';

/** @typedef {import('./library.mjs').Library} Library */

export const addresses = { 1: 'one:1', 2: 'two:1', 3: 'three:1' };

/**
 * Returns the files of each member. The logs of 1 and 3 end with the joint configuration that removes 3. It is not committed,
 * because 2 never received it.
 * @type {(library: Library, directory: string) => Promise<Record<string, Record<string, string>>>}
 */
export async function recordJoint({ core, encodeSet, fileStorage, KvStateMachine, memoryNetwork }, directory) {
  const network = memoryNetwork();
  /** @type {any[]} */
  const members = [];
  for (const [id, address] of Object.entries(addresses)) {
    const transport = network.transport({ nodeId: id, address });
    const storage = fileStorage({ directory: join(directory, id), segmentBytes: 128 * 1024 });
    const stateMachine = new KvStateMachine();
    const node = core.createNode({ id, bootstrap: addresses, storage, transport, stateMachine });
    members.push({ node, transport });
  }
  const stop = (/** @type {any} */ { node, transport }) => node.stop().then(() => transport.close());
  try {
    for (const { transport } of members) await transport.start();
    await Promise.all(members.map(({ node }) => node.start()));
    const [{ node: leader }, , { node: third }] = members;
    await waitFor('a leader', () => leader.status().leaderId !== undefined);
    const current = members.find(({ node }) => node.status().id === leader.status().leaderId).node;
    await current.propose(encodeSet('key', 'acknowledged'), patient);
    if (current !== leader) await current.transferLeadership('1');
    await waitFor('node 1 to lead', () => leader.status().role === 'leader');
    await leader.propose(encodeSet('key', 'acknowledged'), patient);
    await waitFor('all members', () =>
      members.every(({ node }) => node.status().appliedIndex === leader.status().lastIndex),
    );
    network.block(
      (message) =>
        message.type === 'appendEntries' &&
        message.to === '2' &&
        message.entries.some(({ data }) => text(data).includes('"outgoing":["')),
    );
    // The change rejects when the leader stops.
    await Promise.race([
      leader.changeMembership({ remove: ['3'] }, patient),
      waitFor('the joint configuration', () => third.status().membership.outgoing.length > 0),
    ]);
  } finally {
    await Promise.all(members.map(stop));
  }
  return Object.fromEntries(ids.map((id) => [id, pack(join(directory, id))]));
}
