import type { NodeId } from '@raft/core';
import { until } from '../../support/until.js';
import type { Cluster } from './cluster.js';

/** The average number of failed elections per node after which the test concludes that none can win. */
const campaigns = 4;

/** Returns the first of these nodes to become leader, or undefined after enough failed elections. */
export async function leaderOrNone(cluster: Cluster, ids: readonly NodeId[]): Promise<NodeId | undefined> {
  let begun = 0;
  let leader: NodeId | undefined;
  const ends = ids.map((id) =>
    cluster.runningNode(id).node.on('role', ({ role }) => {
      if (role === 'preCandidate') begun++;
      if (role === 'leader') leader ??= id;
    }),
  );
  leader = ids.find((id) => cluster.runningNode(id).node.status().role === 'leader');
  await until(
    () => begun >= campaigns * ids.length || leader !== undefined,
    `${campaigns} campaigns of each of ${ids.join(', ')}, or a leader`,
  );
  for (const end of ends) end();
  return leader;
}
