import { setTimeout as sleep } from 'node:timers/promises';
import { RaftError } from '@raft/core';
import { KvClient } from '@raft/kv';
import { until } from '../../support/until.js';
import { connectors, ServerCluster } from './cluster.js';
import { keyOf, valueOf } from './load.js';

export interface FailoverOptions {
  readonly transport: 'tcp' | 'grpc';
  /** Number of writes that must be acknowledged. */
  readonly writes: number;
  readonly callers: number;
  /** Number of times the leader is killed, at even intervals. */
  readonly kills: number;
  readonly valueBytes: number;
  readonly directory: string;
  readonly basePort: number;
  readonly flags?: readonly string[];
}

export interface FailoverReport {
  readonly acknowledged: number;
  /** Writes with an unknown outcome, which may or may not have been applied. */
  readonly unknown: number;
  /** Writes that were definitely not applied, and were retried. */
  readonly refused: number;
  readonly seconds: number;
  readonly writesPerSecond: number;
  /** For each kill, milliseconds until the first write that started after it was acknowledged. */
  readonly outagesMs: readonly number[];
  /** Milliseconds from restarting the whole cluster until all keys were read back. */
  readonly restartMs: number;
  /** Writes with an unknown outcome that turned out to be applied. */
  readonly unknownDone: number;
}

/** The outcome of each write. */
interface Ledger {
  readonly acknowledged: Set<number>;
  readonly unknown: Set<number>;
  refused: number;
  /** The latest start time of any acknowledged write. */
  latestBegin: number;
}

/**
 * Writes new keys to three durable servers from many callers while the leader is repeatedly killed and restarted. Then
 * verifies every acknowledged value, kills and restarts all three servers, and verifies again. Throws if a value is
 * missing or wrong, or if the cluster does not recover.
 */
export async function runFailover(options: FailoverOptions): Promise<FailoverReport> {
  const cluster = new ServerCluster({ ...options, storage: 'simplefile' });
  const client = new KvClient({
    peers: cluster.peers,
    connector: connectors[options.transport](),
    timeoutMs: 60_000,
  });
  const ledger: Ledger = { acknowledged: new Set(), unknown: new Set(), refused: 0, latestBegin: 0 };
  try {
    cluster.startAll();
    await cluster.leader();
    const begun = performance.now();
    const killing = killLeaders(cluster, ledger, options);
    const [outagesMs] = await Promise.all([killing, write(client, ledger, options, killing)]);
    const seconds = (performance.now() - begun) / 1000;
    await cluster.converged();
    await verify(client, ledger, options);
    await cluster.killAll();
    const restarted = performance.now();
    cluster.startAll();
    const unknownDone = await verify(client, ledger, options);
    const restartMs = performance.now() - restarted;
    const acknowledged = ledger.acknowledged.size;
    const { unknown, refused } = { unknown: ledger.unknown.size, refused: ledger.refused };
    return {
      acknowledged,
      unknown,
      refused,
      seconds,
      writesPerSecond: acknowledged / seconds,
      outagesMs,
      restartMs,
      unknownDone,
    };
  } finally {
    client.close();
    await cluster.killAll();
  }
}

/** Keeps writing until after the last kill, because only a successful write shows that the cluster has recovered. */
async function write(
  client: KvClient,
  ledger: Ledger,
  options: FailoverOptions,
  killing: Promise<unknown>,
): Promise<void> {
  let next = 0;
  let isKilling = true;
  void Promise.allSettled([killing]).then(() => (isKilling = false));
  const caller = async (): Promise<void> => {
    while (isKilling || ledger.acknowledged.size < options.writes)
      await writeOne(client, ledger, next++, options.valueBytes);
  };
  await Promise.all(Array.from({ length: options.callers }, caller));
}

async function writeOne(client: KvClient, ledger: Ledger, n: number, valueBytes: number): Promise<void> {
  for (;;) {
    const begin = performance.now();
    try {
      await client.set(keyOf(n), valueOf(n, valueBytes));
      ledger.acknowledged.add(n);
      ledger.latestBegin = Math.max(ledger.latestBegin, begin);
      return;
    } catch (error) {
      if (!(error instanceof RaftError)) throw error;
      if (error.code === 'RAFT_UNKNOWN_OUTCOME') return void ledger.unknown.add(n);
      if (error.code === 'RAFT_INVALID_ARGUMENT') throw error;
      // The write was definitely not applied, so it is safe to retry with the same key.
      ledger.refused += 1;
      await sleep(20);
    }
  }
}

async function killLeaders(cluster: ServerCluster, ledger: Ledger, options: FailoverOptions): Promise<number[]> {
  const outagesMs: number[] = [];
  for (let kill = 1; kill <= options.kills; kill++) {
    const due = Math.floor((kill * options.writes) / (options.kills + 1));
    await until(() => ledger.acknowledged.size >= due, `${due} writes`, 120_000);
    const leader = await cluster.leader();
    const killedAt = performance.now();
    await cluster.kill(leader);
    await until(() => ledger.latestBegin > killedAt, `a write after kill ${kill}`, 30_000);
    outagesMs.push(performance.now() - killedAt);
    cluster.start(leader);
  }
  return outagesMs;
}

/** Reads all keys back. Returns how many writes with an unknown outcome were applied. */
async function verify(client: KvClient, ledger: Ledger, { valueBytes }: FailoverOptions): Promise<number> {
  const found = new Map<string, Uint8Array>();
  for await (const { key, value } of client.list('k/')) found.set(Buffer.from(key).toString(), value);
  const isThere = (n: number): boolean =>
    Buffer.from(valueOf(n, valueBytes)).equals(found.get(keyOf(n)) ?? Buffer.alloc(0));
  const lost = [...ledger.acknowledged].filter((n) => !isThere(n));
  if (lost.length > 0)
    throw new Error(`${lost.length} acknowledged writes were lost, starting with ${keyOf(lost[0] ?? 0)}`);
  const known = ledger.acknowledged.size;
  const unknownDone = [...ledger.unknown].filter(isThere).length;
  if (found.size !== known + unknownDone) {
    throw new Error(
      `found ${found.size} keys, but expected ${known} acknowledged and ${unknownDone} with an unknown outcome`,
    );
  }
  return unknownDone;
}
