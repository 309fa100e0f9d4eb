import { EntryType } from '@raft/core';
import type { NodeId } from '@raft/core';
import { decodeConfiguration, encodeConfiguration } from '@raft/core/consensus';
import { noMembers } from '../../../packages/testkit/src/simulator/shared/content.js';
import type { Content } from '../../../packages/testkit/src/simulator/shared/content.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import type { NodeMember, World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { uncheckedNode } from './unchecked-node.js';

/**
 * Starts a member of another cluster under the id and address of a simulated node, as if an operator had started it
 * with the wrong data directory. Its configuration names the simulated nodes. Its log and its term may be ahead of
 * theirs, or behind. Returns a function that ends it.
 */
function startForeignNode({ id, address }: NodeMember, ids: readonly NodeId[], rng: Rng, world: World): () => void {
  const disk = new NodeDisk(world.profile.disk, world.agenda, rng.fork());
  const term = rng.whole(2, 40);
  const members = { ...noMembers, voters: [...ids], addresses: world.addressesOf(ids) };
  const clusterUuid = `00000000-0000-4000-8000-${id.padStart(12, '0')}`;
  const configuration = { ...members, stores: { [id]: disk.storeId }, clusterUuid };
  const first = { index: 1, term, type: EntryType.configuration, data: encodeConfiguration(configuration) };
  const empty = { term, type: EntryType.empty, data: new Uint8Array(0) };
  const rest = Array.from({ length: rng.whole(0, 300) }, (_, offset) => ({ index: offset + 2, ...empty }));
  const entries = [first, ...rest];
  const hardState = { term, votedFor: undefined, commitIndex: entries.length };
  for (const content of [disk.durable, disk.written]) content.append({ hardState, entries });

  const { node, process, transport } = uncheckedNode(world, id, address, disk, rng);
  void transport.start();
  node.start().catch((error: unknown) => world.violated(error));
  return () => {
    process.kill();
    void transport.close();
  };
}

/**
 * Replaces a node, and returns a function that undoes the replacement. Returns undefined unless all others have stored the
 * UUID of their cluster, because a node without it accepts any leader.
 */
export function replaceWithForeignNode(world: World, member: NodeMember, rng: Rng): (() => void) | undefined {
  const others = world.members.filter((one) => one !== member);
  if (member.isReplaced || !others.every(({ disk }) => knowsItsCluster(disk.durable))) return undefined;
  member.crash();
  member.isReplaced = true;
  const ids = world.members.map(({ id }) => id);
  const end = startForeignNode(member, ids, rng, world);
  return () => {
    end();
    member.isReplaced = false;
  };
}

function knowsItsCluster({ entries, hardState, snapshot }: Content): boolean {
  if (snapshot?.meta.configuration.clusterUuid !== undefined) return true;
  const committed = entries.filter(
    ({ index, type }) => type === EntryType.configuration && index <= hardState.commitIndex,
  );
  return committed.some(({ data }) => decodeConfiguration(data).clusterUuid !== undefined);
}
