import type { Connector } from '@raft/core';
import { KvClient } from '@raft/kv';
import type { ServerCluster } from './cluster.js';

export async function setElectionTimeout(
  { addresses }: ServerCluster,
  connector: Connector,
  electionTimeoutMs: { readonly min: number; readonly max: number },
): Promise<void> {
  await using client = new KvClient({ peers: addresses, connector, timeoutMs: 60_000 });
  await Promise.all(addresses.map(async (address) => client.configure(address, { electionTimeoutMs })));
}

/** Turns off elections once all servers agree on a leader, so that a stall of the machine cannot change any role. */
export async function pinLeader(servers: ServerCluster, connector: Connector): Promise<void> {
  for (;;) {
    await servers.leader();
    await setElectionTimeout(servers, connector, { min: 300_000, max: 400_000 });
    const statuses = await Promise.all(servers.ids.map(async (id) => servers.status(id)));
    const leaderId = statuses[0]?.leaderId;
    if (leaderId && statuses.every((status) => status?.leaderId === leaderId)) return;
    // An election started before every server had the new timeout.
    await setElectionTimeout(servers, connector, { min: 500, max: 1000 });
  }
}
