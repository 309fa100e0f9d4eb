import { setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { connectors, ServerCluster } from './cluster.js';
import type { ClusterOptions } from './cluster.js';
import { Ledger, verifyLedger, writeLoad } from './load.js';

export interface MembersOptions extends ClusterOptions {
  readonly callers: number;
  readonly valueBytes: number;
  /** Writes that have to be acknowledged between two steps. */
  readonly writesPerStep: number;
  /** The upper bound of the servers' election timeout, in milliseconds. */
  readonly electionTimeoutMs: number;
}

export interface MembersReport {
  readonly acknowledged: number;
  /** Writes whose outcome was unknown even though they used a session. */
  readonly unknown: number;
  readonly seconds: number;
  /** Each step with its duration and its longest gap between acknowledged writes. */
  readonly steps: readonly { readonly step: string; readonly ms: number; readonly longestGapMs: number }[];
  readonly longestGapMs: number;
  readonly fourElectionTimeoutsMs: number;
  readonly members: readonly string[];
}

/** A membership change. The leader is killed during the change, and restarted unless the step removes it. */
interface Step {
  readonly name: string;
  readonly start: readonly string[];
  readonly add: readonly string[];
  readonly remove: readonly string[];
}

const steps: readonly Step[] = [
  { name: '3 to 5', start: ['4', '5'], add: ['4', '5'], remove: [] },
  { name: '5 to 3', start: [], add: [], remove: ['1', '2'] },
  { name: 'all replaced', start: ['6', '7', '8'], add: ['6', '7', '8'], remove: ['3', '4', '5'] },
];

/**
 * Grows a loaded cluster from three servers to five, shrinks it to three, and replaces all three, killing the leader in
 * each step. Throws if an acknowledged write is lost or a change does not complete.
 */
export async function runMembers(options: MembersOptions): Promise<MembersReport> {
  const cluster = new ServerCluster(options);
  const { peers } = cluster;
  const client = new KvClient({
    peers,
    connector: connectors[options.transport](),
    timeoutMs: 30_000,
    refreshMs: 500,
  });
  const ledger = new Ledger();
  try {
    cluster.startAll();
    await client.set('first', 'write', { timeoutMs: 60_000 });
    const begun = performance.now();
    const load = writeLoad(client, ledger, options);
    const report: MembersReport['steps'][number][] = [];
    try {
      for (const step of steps) {
        await ledger.moreAcknowledged(options.writesPerStep);
        ledger.longestGap();
        const from = performance.now();
        await take(step, cluster, client, ledger);
        await ledger.moreAcknowledged(options.writesPerStep);
        report.push({ step: step.name, ms: round(performance.now() - from), longestGapMs: round(ledger.longestGap()) });
      }
    } finally {
      await load.stop();
    }
    const seconds = (performance.now() - begun) / 1000;
    await verifyLedger(client, ledger, options.valueBytes);
    const { voters } = await client.members();
    return {
      acknowledged: ledger.acknowledged.size,
      unknown: ledger.unknown.size,
      seconds: round(seconds),
      steps: report,
      longestGapMs: Math.max(...report.map(({ longestGapMs }) => longestGapMs)),
      fourElectionTimeoutsMs: 4 * options.electionTimeoutMs,
      members: voters,
    };
  } finally {
    client.close();
    await cluster.killAll();
  }
}

async function take(step: Step, cluster: ServerCluster, client: KvClient, ledger: Ledger): Promise<void> {
  for (const id of step.start) cluster.start(id);
  const change = {
    add: step.add,
    remove: step.remove,
    addresses: Object.fromEntries(step.add.map((id) => [id, cluster.address(id)])),
  };
  const leader = await cluster.latestLeader();
  const changing = changeWithRetries(client, change);
  // Wait for a few writes, so that the leader is likely to be killed in the middle of the change.
  await ledger.moreAcknowledged(20);
  await cluster.kill(leader);
  await ledger.moreAcknowledged(20);
  if (!step.remove.includes(leader)) cluster.start(leader);
  await changing;
  for (const id of step.remove) await cluster.kill(id);
}

/** Retries a membership change until it has taken effect, because the first attempt's leader gets killed. */
async function changeWithRetries(client: KvClient, change: Parameters<KvClient['changeMembers']>[0]): Promise<void> {
  const deadline = performance.now() + 120_000;
  for (;;) {
    try {
      await client.changeMembers(change, { timeoutMs: 30_000 });
      return;
    } catch (error) {
      const { code } = error as { code?: string };
      if (performance.now() > deadline || code === 'RAFT_INVALID_ARGUMENT') throw error;
    }
    await sleep(50);
    const members = await client.members().catch(() => undefined);
    const voters = members?.outgoing.length === 0 ? members.voters : [];
    const isDone =
      voters.length > 0 &&
      (change.add ?? []).every((id) => voters.includes(id)) &&
      !(change.remove ?? []).some((id) => voters.includes(id));
    if (isDone) return;
  }
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
