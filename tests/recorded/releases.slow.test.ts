import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as core from '@raft/core';
import type { CallHandler, Storage } from '@raft/core';
import { versionPair } from '@raft/core/internal';
import { joinCluster } from '@raft/embedded';
import type { Cluster } from '@raft/embedded';
import { encodeCompareAndSet, KvClient, kvService, KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryNetwork } from '@raft/transport-memory';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { releases } from '../support/releases.js';
import { unpack } from './directories.mjs';
import { recordingOf, releasesWith } from './recordings.js';
import { contentsOf, notebook, recordedTtlMs } from './release-data.mjs';
import { shops } from './release-tables.mjs';

/** A directory that `record-release.mjs` wrote with the code of a release. */
interface Recording {
  readonly files: Record<string, string>;
  readonly snapshotIndex: number;
  readonly lastIndex: number;
  /** The last command of two sessions, one in the snapshot and one in the log. Each created `key`. */
  readonly sessions: readonly { key: string; session: { id: number; sequence: number }; result: unknown }[];
  /** What the release itself read from the directory after a restart. */
  readonly contents: Awaited<ReturnType<typeof contentsOf>>;
}

const timeoutMs = 60_000;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-recorded-'));
  // Unlike afterEach, this runs after the callbacks that stop the nodes.
  onTestFinished(() => rmSync(directory, { recursive: true }));
});

async function startStore(storage: Storage): Promise<Pick<Cluster, 'node' | 'kv'>> {
  const network = memoryNetwork();
  const transport = network.transport({ nodeId: '1', onCall: (call) => serve(call) });
  const node = core.createNode({ id: '1', storage, transport, stateMachine: new KvStateMachine() });
  const serve: CallHandler = kvService(node);
  const kv = new KvClient({ peers: { 1: '1' }, connector: network.connector(), timeoutMs });
  onTestFinished(async () => {
    kv.close();
    await node.stop();
    await transport.close();
  });
  await transport.start();
  await node.start();
  return { node, kv };
}

const member = { id: '1', peers: '1=127.0.0.1:7001', listen: '127.0.0.1:0' };

async function startEmbedded<Embedded extends Pick<Cluster, 'ready' | 'close'>>(
  joining: Promise<Embedded>,
): Promise<Embedded> {
  const cluster = await joining;
  onTestFinished(async () => cluster.close());
  await cluster.ready();
  return cluster;
}

// recorded.test.ts covers command version 0.
describe.each(releases.filter(({ commandVersion }) => commandVersion > 0))('data of $commit', (release) => {
  const hasVersion2 = release.commandVersion >= 2;
  const startApp = async () => startEmbedded(joinCluster({ ...member, directory, stateMachine: notebook(core) }));

  describe.each(['simplefile', 'level', 'embedded'] as const)('%s', (name) => {
    const { files, snapshotIndex, lastIndex, sessions, contents } = recordingOf<Recording>(release.commit, name);
    const hasApp = name === 'embedded' && hasVersion2;
    const makeStorage = (): Storage => (name === 'level' ? levelStorage({ directory }) : fileStorage({ directory }));
    const start = async (): Promise<Pick<Cluster, 'node' | 'kv'>> => {
      if (name !== 'embedded') return startStore(makeStorage());
      return hasApp ? startApp() : startEmbedded(joinCluster({ ...member, directory }));
    };
    beforeEach(() => void unpack(files, directory));

    it('opens without repairs, with a snapshot in the formats of the release and log entries after it', async () => {
      const storage = makeStorage();
      onTestFinished(async () => storage.close());
      const restored = await storage.open({ nodeId: '1', clusterId: 'raft', groupId: 'default' });
      const commandVersion = hasApp ? versionPair(release.commandVersion, 1) : release.commandVersion;
      expect(restored).toMatchObject({
        repairs: [],
        lastIndex,
        snapshot: { index: snapshotIndex, configuration: { voters: ['1'], commandVersion } },
      });
      expect(lastIndex).toBeGreaterThan(snapshotIndex);

      const reader = (await storage.openSnapshot())!;
      const chunks = [];
      for await (const chunk of reader.chunks()) chunks.push(Buffer.from(chunk));
      await reader.close();
      const snapshot = Buffer.concat(chunks);
      const formatOf = (magic: string): number | undefined =>
        snapshot.includes(magic) ? snapshot[snapshot.indexOf(magic) + magic.length] : undefined;
      expect({ framing: snapshot.readUInt32LE(0), kv: formatOf('raft.kv'), app: formatOf('raft.app') }).toEqual({
        framing: 2,
        kv: release.commandVersion + 2,
        app: hasApp ? 1 : undefined,
      });
    });

    it('has the same keys, leases, lock queues and watch history as in the release', async () => {
      const { kv } = await start();
      expect(await contentsOf(kv)).toEqual(contents);
    });

    it('keeps TTLs, lock owners and finished jobs from both the snapshot and the log', async () => {
      const { kv } = await start();
      const locks = await kv.locks();
      const ttlMs = recordedTtlMs(release.commandVersion);
      for (const phase of ['snapshot', 'log']) {
        expect((await kv.listPage(`${phase}/ttl`)).items).toMatchObject([{ ttlMs }]);
        expect(await kv.once(`${phase}/once`, () => 'again', { rememberMs: Infinity })).toEqual({ ran: false });
        if (release.commandVersion >= 3)
          expect((await kv.listPage(`${phase}/renewed`)).items).toMatchObject([{ ttlMs }]);
        if (!hasVersion2) continue;
        expect(locks.filter((lock) => lock.name.startsWith(phase))).toMatchObject([
          { name: `${phase}/lock`, holders: [{ owner: 'a' }], waiters: 1 },
          { name: `${phase}/semaphore`, holders: [{ owner: 'c' }, { owner: 'd' }], waiters: 1 },
        ]);
        expect((await kv.json(`${phase}/json/`).get('user'))?.value).toEqual({ name: 'Zoë', tags: [1, null] });
      }
    });

    it('returns the stored result for a retried command, and accepts new writes', async () => {
      const { node, kv } = await start();
      expect(await kv.increment('counter')).toMatchObject({ value: 43 });
      expect(sessions).toHaveLength(2);
      for (const { key, session, result } of sessions) {
        const retry = encodeCompareAndSet(key, { absent: true }, 'x');
        expect(await node.propose(retry, { session, timeoutMs })).toEqual(result);
      }
    });
  });

  if (!hasVersion2) return;
  it("restores the application's state machine from the snapshot and the log", async () => {
    unpack(recordingOf<Recording>(release.commit, 'embedded').files, directory);
    const { app } = await startApp();
    expect(await app.read(['notes'])).toEqual([
      ['snapshot', new Date(0)],
      ['log', new Date(0)],
    ]);
    expect(await app.read(['total'])).toBe(42n);
    expect(await app.propose(['note', 'new', new Date(0)])).toBe(3);
  });
});

describe.each(releasesWith('tables'))('tables of %s', (commit) => {
  const { files, snapshotIndex, contents } = recordingOf<Recording>(commit, 'tables');
  const { shop, nextShop } = shops(core);
  beforeEach(() => void unpack(files, directory));

  it('have the same rows, times, index order and cursors after replaying the log on the snapshot', async () => {
    const { app, node } = await startEmbedded(joinCluster({ ...member, directory, stateMachine: shop }));
    expect(node.status()).toMatchObject({ snapshotIndex, stateMachineVersion: { active: 1 } });
    expect(await app.read(['all'])).toEqual(contents);
    expect(await app.read(['resume', 'snapshot'])).toEqual(['snapshot/cheap']);
    expect(await app.read(['resume', 'log'])).toEqual(['snapshot/cheap']);
  });

  it('migrate to the next version, which runs their pending alarms', async () => {
    const { app } = await startEmbedded(joinCluster({ ...member, directory, stateMachine: nextShop }));
    await expect
      .poll(async () => (await app.read(['all'])).refunds.map(({ key }) => key))
      .toEqual(['log/canceled', 'log/pending', 'snapshot/canceled', 'snapshot/pending']);
  });
});
