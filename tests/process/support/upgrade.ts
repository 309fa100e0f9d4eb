import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { freeBasePort } from '../../support/ports.js';
import { builtRelease } from '../../support/releases.js';
import type { Release } from '../../support/releases.js';
import { isLong, variants } from '../../support/tier.js';
import { ServerCluster } from './cluster.js';
import { Ledger, verifyLedger, writeLoad } from './load.js';

export interface Builds {
  /**
   * Builds a commit on first use, and returns a link to it. Directories whose paths start with that path are deleted
   * along with it. Skips the test if the clone lacks the commit.
   */
  get(commit: string, context: TestContext): Promise<string>;
}

/** Provides builds of earlier servers to the tests of a file. */
export function useBuilds(): Builds {
  const started = new Map<string, Promise<unknown>>();
  let directory: string;
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-releases-'));
  });
  afterAll(async () => rm(directory, { recursive: true, force: true }));
  return {
    async get(commit, context) {
      if (!knowsCommit(commit)) context.skip(`this clone does not contain commit ${commit}`);
      const root = join(directory, commit);
      if (!started.has(commit))
        started.set(
          commit,
          builtRelease(commit).then((built) => symlink(built, root)),
        );
      await started.get(commit);
      return root;
    },
  };
}

const valueBytes = 100;
const moreWrites = 200;
const timeoutMs = 60_000;
/** The load also runs while nodes restart, so its rate determines most of the test's CPU time. */
const pauseMs = isLong ? 2 : 40;

/** A call that needs command version 1, and one that needs version 2. */
const versionedCalls: readonly ((client: KvClient) => Promise<unknown>)[] = [
  async (client) => client.increment('counter'),
  async (client) => client.withLock('semaphore', () => {}, { permits: 2 }),
];

const setups = variants([
  { transport: 'tcp', storage: 'simplefile', connector: tcpConnector },
  { transport: 'grpc', storage: 'level', connector: grpcConnector },
]);

/** Defines the tests that upgrade a cluster from a release to the current code, and then roll it back. */
export function describeRollingUpgrade({ commit, commandVersion }: Release, builds: Builds): void {
  const pinned = ['--command-version', String(commandVersion)];
  // The flag enables the version and its snapshot format from the start. Releases with version 0 reject the flag.
  const oldFlags = commandVersion === 0 ? [] : pinned;

  describe(`three servers of ${commit} with data`, () => {
    it.for(setups)(
      `can be upgraded with --command-version ${commandVersion} and rolled back one by one under load, over $transport with $storage`,
      { timeout: 360_000 },
      async ({ transport, storage, connector }, context) => {
        const old = await builds.get(commit, context);
        const cluster = new ServerCluster({
          transport,
          storage,
          directory: `${old}-${storage}`,
          basePort: await freeBasePort(),
          // Use a low threshold so that every version takes snapshots.
          flags: ['--snapshot-threshold', '300', '--retained-entries', '10'],
        });
        const { peers } = cluster;
        const client = new KvClient({ peers, connector: connector(), timeoutMs });
        const ledger = new Ledger();
        const load = writeLoad(client, ledger, { callers: 8, valueBytes, pauseMs });
        let rounds = 0;
        const useCluster = async (): Promise<void> => {
          await cluster.leader(timeoutMs);
          await ledger.moreAcknowledged(moreWrites);
          for (const call of versionedCalls.slice(0, commandVersion)) await call(client);
          // With an earlier version, `expire` does not fail, but rewrites the key.
          if (commandVersion >= 3) expect(await client.expire('counter', 3_600_000)).toMatchObject({ existed: true });
          rounds += 1;
        };
        const replaceAll = async (root: string | undefined, flags: readonly string[]): Promise<void> => {
          for (const id of cluster.ids) {
            await cluster.stop(id);
            cluster.start(id, root, flags);
            // The other two are a quorum, so progress alone does not show that this node has opened its data.
            await expect.poll(async () => (await cluster.status(id))?.leaderId, { interval: 200 }).toBeTruthy();
            await useCluster();
          }
        };
        const uuids = async (): Promise<Set<unknown>> =>
          new Set(await Promise.all(cluster.ids.map(async (id) => (await cluster.status(id))?.clusterUuid)));
        try {
          for (const id of cluster.ids) cluster.start(id, old, oldFlags);
          await useCluster();
          await expect.poll(async () => (await cluster.status('1'))?.snapshotIndex).toBeGreaterThan(0);
          ledger.longestGap();
          await replaceAll(undefined, pinned);
          for (const call of versionedCalls.slice(commandVersion))
            await expect(call(client)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
          // A cluster without a UUID gets one once all members are upgraded.
          await expect.poll(uuids).toEqual(new Set([expect.stringMatching(/^[0-9a-f-]{36}$/)]));
          await replaceAll(old, oldFlags);
          const gapMs = Math.round(ledger.longestGap());
          await load.stop();
          await cluster.converged();
          await verifyLedger(client, ledger, valueBytes);
          if (commandVersion > 0) expect(await client.increment('counter')).toMatchObject({ value: rounds + 1 });
          expect(cluster.differences()).toEqual([]);
          console.log(
            `${commit}, ${transport}, ${storage}: ${ledger.acknowledged.size} writes acknowledged, none lost; longest gap ${gapMs} ms`,
          );
        } finally {
          await load.stop().catch(() => 'already reported by the assertions above');
          await client[Symbol.asyncDispose]();
          await cluster.killAll();
        }
      },
    );
  });
}
