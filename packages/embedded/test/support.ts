import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { joinCluster } from '../src/index.js';
import type { Cluster, JoinOptions } from '../src/index.js';

export const clusterToken = 'a-cluster-token-for-tests';

export async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'raft-embedded-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

/** Starts an instance that is closed when the test ends. */
export async function start(options: Partial<JoinOptions> = {}): Promise<Cluster> {
  const directory = options.directory ?? (await temporaryDirectory());
  const cluster = await joinCluster({ logger() {}, ...options, directory });
  onTestFinished(cluster.close);
  return cluster;
}

export async function freePeers(count: number): Promise<Record<string, string>> {
  const port = await freeBasePort();
  return Object.fromEntries(Array.from({ length: count }, (_, at) => [at + 1, `127.0.0.1:${port + at}`]));
}

export interface Trio {
  readonly peers: Record<string, string>;
  readonly leader: Cluster;
  readonly followers: readonly [Cluster, Cluster];
}

export async function startThree(options: Partial<JoinOptions> = {}): Promise<Trio> {
  const peers = await freePeers(3);
  const all = await Promise.all(Object.keys(peers).map((id) => start({ id, peers, ...options })));
  await all[0]!.kv.set('ready', 'yes', { timeoutMs: 30_000 });
  const findLeader = (): Cluster | undefined => all.find(({ node }) => node.status().role === 'leader');
  await expect.poll(findLeader).toBeDefined();
  const leader = findLeader()!;
  return { peers, leader, followers: all.filter((one) => one !== leader) as [Cluster, Cluster] };
}

/** Counts the listening sockets of this process, which other test files share. */
export const listeners = (): number =>
  process.getActiveResourcesInfo().filter((name) => name === 'TCPServerWrap').length;
