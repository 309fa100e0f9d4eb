import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@raft/core';
import { seed } from '../../support/seed.js';
import { until } from '../../support/until.js';
import { CallError } from '../../../scripts/child.mjs';
import { CounterCluster } from './counter-cluster.js';
import type { CounterOptions } from './counter-cluster.js';

export interface ExactlyOnceOptions extends CounterOptions {
  /** Total number of distinct increments across all sessions. */
  readonly increments: number;
  readonly sessions: number;
  /** Number of times the leader is killed, at even intervals. */
  readonly kills: number;
}

export interface ExactlyOnceReport {
  readonly acknowledged: number;
  /** Increments that were abandoned with an unknown outcome, split by whether they were applied. */
  readonly givenUp: { readonly done: number; readonly notDone: number };
  /** Number of retries and duplicate proposals. */
  readonly repeated: number;
  readonly counter: number;
  readonly kills: number;
  /** The final snapshot index of each node. */
  readonly snapshots: readonly number[];
  readonly seconds: number;
}

/** Maximum in-flight commands per session. */
const PIPELINE = 4;
const ATTEMPT_MS = 2000;
const GIVE_UP = new Set(['RAFT_UNKNOWN_OUTCOME', 'LOST']);
const RETRYABLE = new Set([
  ...GIVE_UP,
  'RAFT_TIMEOUT',
  'RAFT_NODE_STOPPED',
  'RAFT_PROPOSAL_DROPPED',
  'RAFT_OVERLOADED',
]);

/**
 * Increments a durable three-process counter from many sessions while the leader is killed repeatedly. Each increment
 * is retried on random processes until it is acknowledged. Some are abandoned when their outcome is unknown, and some
 * are sent to two processes concurrently. Throws if an increment is applied twice, is acknowledged but lost, or returns
 * two different results.
 */
export async function runExactlyOnce(options: ExactlyOnceOptions): Promise<ExactlyOnceReport> {
  const cluster = new CounterCluster(options);
  const ledger: Ledger = { acknowledged: new Map(), givenUp: new Set(), proposals: 0 };
  const begun = performance.now();
  try {
    await Promise.all(cluster.ids.map((id) => cluster.start(id)));
    const each = Math.floor(options.increments / options.sessions);
    const sessions = Array.from({ length: options.sessions }, (_, at) => {
      const extra = at < options.increments % options.sessions ? 1 : 0;
      return runSession(cluster, ledger, `s${at}`, each + extra);
    });
    await Promise.all([...sessions, killLeaders(cluster, ledger, options)]);
    const seconds = (performance.now() - begun) / 1000;
    const counted = await agreed(cluster);
    return { ...verifyCounts(ledger, counted), kills: options.kills, snapshots: await snapshots(cluster), seconds };
  } finally {
    await cluster.killAll();
  }
}

interface Ledger {
  /** The result of each acknowledged command. */
  readonly acknowledged: Map<string, string>;
  readonly givenUp: Set<string>;
  proposals: number;
}

const isCode = (error: unknown, codes: ReadonlySet<string>): boolean =>
  error instanceof CallError && codes.has(error.code);

const random = seededRandom(seed);
const anyOf = <T>(items: readonly T[]): T | undefined => items[Math.floor(random() * items.length)];

async function someNode({ running }: CounterCluster): Promise<string> {
  const id = anyOf(running);
  if (id !== undefined) return id;
  await sleep(10);
  return '1';
}

async function runSession(cluster: CounterCluster, ledger: Ledger, name: string, increments: number): Promise<void> {
  const session = await register(cluster);
  /** Sequence numbers that are still in flight. */
  const open = new Set<number>();
  let next = 1;
  const caller = async (): Promise<void> => {
    while (next <= increments) {
      const sequence = next++;
      open.add(sequence);
      const position = () => ({ id: session, sequence, firstUnacknowledged: Math.min(...open) });
      await increment(cluster, ledger, `${name}.${sequence}`, position);
      open.delete(sequence);
    }
  };
  await Promise.all(Array.from({ length: PIPELINE }, caller));
}

async function register(cluster: CounterCluster): Promise<number> {
  for (;;) {
    try {
      return await cluster.register(await someNode(cluster), { timeoutMs: ATTEMPT_MS });
    } catch (error) {
      if (!isCode(error, RETRYABLE)) throw error;
      await sleep(20);
    }
  }
}

type Position = () => { readonly id: number; readonly sequence: number; readonly firstUnacknowledged: number };

async function increment(cluster: CounterCluster, ledger: Ledger, command: string, position: Position): Promise<void> {
  const propose = async (): Promise<string> => {
    ledger.proposals++;
    return cluster.propose(await someNode(cluster), command, { session: position(), timeoutMs: ATTEMPT_MS });
  };
  for (;;) {
    try {
      const tries = random() < 0.05 ? [propose(), propose()] : [propose()];
      const outcomes = await Promise.allSettled(tries);
      const results = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
      if (new Set(results).size > 1) throw new Error(`${command} returned two results: ${results.join(', ')}`);
      const failed = outcomes.find(({ status }) => status === 'rejected');
      if (results[0] === undefined) throw (failed as PromiseRejectedResult).reason;
      ledger.acknowledged.set(command, results[0]);
      return;
    } catch (error) {
      if (!isCode(error, RETRYABLE)) throw error;
      if (isCode(error, GIVE_UP) && random() < 0.2) return void ledger.givenUp.add(command);
      await sleep(5);
    }
  }
}

async function killLeaders(cluster: CounterCluster, ledger: Ledger, options: ExactlyOnceOptions): Promise<void> {
  const ended = (): number => ledger.acknowledged.size + ledger.givenUp.size;
  for (let kill = 1; kill <= options.kills; kill++) {
    const due = Math.floor((kill * options.increments) / (options.kills + 1));
    await until(() => ended() >= due, `${due} increments`, 120_000);
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await cluster.leader();
    await cluster.start(leader);
  }
}

/** Returns the applied commands after checking that all nodes agree on them. */
async function agreed(cluster: CounterCluster): Promise<string[]> {
  const [first, ...others] = await Promise.all(cluster.ids.map((id) => cluster.commands(id, { timeoutMs: 60_000 })));
  for (const other of others) {
    if (JSON.stringify(other) !== JSON.stringify(first)) throw new Error('the nodes applied different commands');
  }
  return first ?? [];
}

async function snapshots(cluster: CounterCluster): Promise<number[]> {
  const all = await Promise.all(cluster.ids.map((id) => cluster.status(id)));
  return all.map(({ snapshotIndex }) => snapshotIndex);
}

function verifyCounts({ acknowledged, givenUp, proposals }: Ledger, counted: readonly string[]) {
  const places = new Map(counted.map((command, at) => [command, at + 1]));
  if (places.size !== counted.length) throw new Error(`${counted.length - places.size} increments counted twice`);
  for (const [command, result] of acknowledged) {
    const is = `${command} is number ${places.get(command)}`;
    if (result !== is) throw new Error(`the acknowledged result was "${result}", but ${is}`);
  }
  const done = [...givenUp].filter((command) => places.has(command)).length;
  if (counted.length !== acknowledged.size + done) {
    throw new Error(
      `${counted.length} increments were applied, but ${acknowledged.size} were acknowledged and ${done} applied after being abandoned`,
    );
  }
  return {
    acknowledged: acknowledged.size,
    givenUp: { done, notDone: givenUp.size - done },
    repeated: proposals - acknowledged.size - givenUp.size,
    counter: counted.length,
  };
}
