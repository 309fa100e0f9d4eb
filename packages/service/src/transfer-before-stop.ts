import type { RaftNode } from '@raft/core';

/** Transfers leadership if this node leads other voters, so that they do not have to wait for an election timeout. */
export async function transferBeforeStop(
  node: Pick<RaftNode<unknown, unknown, unknown, unknown>, 'status' | 'transferLeadership'>,
  timeoutMs: number,
): Promise<void> {
  const { id, role, membership } = node.status();
  if (role !== 'leader' || membership.voters.every((voter) => voter === id)) return;
  await node.transferLeadership(undefined, { timeoutMs });
}
