import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusReport } from '@raft/monitor';
import type { NodeState } from './state.js';

/** Waits until all nodes respond and agree on a leader. Returns undefined on timeout. */
export async function waitForLeader(
  nodes: readonly NodeState[],
  timeoutMs: number,
  signal: AbortSignal,
): Promise<StatusReport[] | undefined> {
  const deadline = performance.now() + timeoutMs;
  while (performance.now() < deadline && !signal.aborted) {
    const reports = await Promise.all(nodes.map(async ({ http }) => fetchStatus(http)));
    const known = reports.filter((report) => report !== undefined);
    const leaders = new Set(known.map(({ leaderId }) => leaderId));
    if (known.length === nodes.length && leaders.size === 1 && !leaders.has(null)) return known;
    await sleep(50);
  }
  return undefined;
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
