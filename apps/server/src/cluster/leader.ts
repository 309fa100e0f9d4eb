import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusReport } from '@raft/monitor';
import { ClusterError } from './cluster-error.js';
import type { NodeProcess } from './node-process.js';

/** The cluster's members, which `raft-client members` may have made differ from the nodes that `raft-cluster` starts. */
export interface Election {
  readonly leaderId: string;
  readonly term: number;
  readonly members: readonly ClusterMember[];
}

export interface ClusterMember {
  readonly id: string;
  readonly address: string;
  readonly role: 'leader' | 'follower' | 'learner';
}

/**
 * Waits until all nodes respond, and those that are members agree on a leader. Returns undefined if `signal` aborts.
 * Throws {@link ClusterError} on timeout.
 */
export async function waitForLeader(
  nodes: readonly Pick<NodeProcess, 'node' | 'logFile'>[],
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Election | undefined> {
  const deadline = performance.now() + timeoutMs;
  const ids = nodes.map(({ node }) => node.id);
  while (!signal.aborted) {
    const reports = await Promise.all(nodes.map(async ({ node }) => fetchStatus(node.http)));
    const known = reports.filter((report) => report !== undefined);
    const election = known.length === nodes.length ? electionOf(known) : undefined;
    if (election !== undefined) return election;
    if (performance.now() >= deadline) {
      const logs = nodes.map(({ logFile }) => logFile).join(', ');
      throw new ClusterError(`${describeFailure(known, ids, timeoutMs)}; see ${logs}`);
    }
    await sleep(50);
  }
  return undefined;
}

/** A node that was down during its removal still lists itself, so only a node that has a leader knows the members. */
function electionOf(reports: readonly StatusReport[]): Election | undefined {
  const latest = mostCurrent(reports.filter(({ leaderId }) => leaderId !== null));
  if (latest === undefined || latest.leaderId === null) return undefined;
  const { leaderId, term } = latest;
  const { voters, outgoing, learners, addresses } = latest.membership;
  const ids = [...new Set([...voters, ...outgoing, ...learners])];
  const managed = reports.filter(({ id }) => ids.includes(id));
  if (managed.length === 0 || managed.some((report) => report.leaderId !== leaderId)) return undefined;
  const members = ids.map((id): ClusterMember => {
    const role = id === leaderId ? 'leader' : learners.includes(id) ? 'learner' : 'follower';
    return { id, address: addresses[id] ?? '', role };
  });
  return { leaderId, term, members };
}

function mostCurrent(reports: readonly StatusReport[]): StatusReport | undefined {
  return reports.toSorted((a, b) => b.commitIndex - a.commitIndex || b.lastIndex - a.lastIndex)[0];
}

function describeFailure(reports: readonly StatusReport[], ids: readonly string[], timeoutMs: number): string {
  const noLeader = `no leader was elected within ${timeoutMs / 1000} s`;
  const membership = mostCurrent(reports)?.membership;
  const added = membership?.voters.filter((id) => !ids.includes(id)) ?? [];
  if (membership === undefined || added.length === 0) return noLeader;
  const list = added.map((id) => `node ${id} at ${membership.addresses[id]}`).join(', ');
  return ids.some((id) => id in membership.addresses)
    ? `${noLeader}; raft-cluster does not start the voters that were added (${list}): start them first, or delete the data with --fresh`
    : `all nodes that raft-cluster manages were removed; use the remaining voters (${list}), or delete the data with --fresh`;
}

/** Avoids `fetch`, which rejects some ports, such as 6000. */
async function fetchStatus(address: string): Promise<StatusReport | undefined> {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`http://${address}/status`, { agent: false, signal: AbortSignal.timeout(1000) }, resolve).on('error', reject);
    });
    const text = (await response.setEncoding('utf8').toArray()).join('');
    return response.statusCode === 200 ? (JSON.parse(text) as StatusReport) : undefined;
  } catch {
    // The node is not up yet; the caller tries again.
    return undefined;
  }
}
