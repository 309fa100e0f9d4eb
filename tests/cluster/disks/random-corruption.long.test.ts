import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom, StorageError, UnknownOutcomeError } from '@raft/core';
import type { LogLevel, NodeId, Random, Storage, StorageInspector } from '@raft/core';
import { encodeSet } from '@raft/kv';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { afterEach, beforeEach, describe, test } from 'vitest';
import { memoryDirectory } from '../../support/memory-directory.js';
import { seed } from '../../support/seed.js';
import { isExhaustive } from '../../support/tier.js';
import { until } from '../../support/until.js';
import { leaderOrNone } from '../support/campaigns.js';
import { Cluster } from '../support/cluster.js';
import { corrupt, corruptionKinds } from '../support/corrupt.js';
import { memory } from '../support/networks.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

// One of three nodes lags, so the latest acknowledged writes are only on the other two. The data directory of one of
// those two is corrupted. That node must either refuse to start with an error that names the directory, or start
// without the cluster losing an acknowledged write. This must hold both when the other up-to-date node is running and
// when only the lagging node is, in which case no node may become leader without all the writes. A directory that was
// rejected is repaired or recreated, and then has to pass the same checks.

/** The number of cases for each kind of corruption. Two cover both modes. */
const each = isExhaustive ? 150 : 2;

const endings = ['clean stop', 'killed'] as const;

/**
 * `running`: the other two nodes are already up. `alone`: the node starts with only the lagging one, and the third
 * starts last.
 */
const modes = ['running', 'alone'] as const;

interface Kind {
  storage(directory: string): Storage;
  inspect(options: { directory: string }): Promise<StorageInspector>;
}

const options = {
  snapshotThresholdEntries: 20,
  retainedEntries: 15,
  logger: (level: LogLevel, message: string) => void log.push({ level, message }),
};
/** Short timeouts, so that failed elections show up quickly. */
const quick = { heartbeatIntervalMs: 10, electionTimeoutMs: { min: 50, max: 100 } };

let folder: string;
let cluster: Cluster | undefined;
/** The messages that nodes have logged during the current case. */
let log: { readonly level: LogLevel; readonly message: string }[] = [];

beforeEach(() => void (folder = memoryDirectory()));

afterEach(async () => {
  await cluster?.close().catch(() => undefined);
});

const directoryOf = (id: NodeId): string => join(folder, 'data', id);

function copyTo(name: string, ids: readonly NodeId[]): void {
  for (const id of ids) {
    const options = { recursive: true, filter: (source: string) => basename(source) !== 'LOCK' };
    cpSync(directoryOf(id), join(folder, name, id), options);
  }
}

function clusterOf(kind: Kind, more: Partial<typeof quick> = {}): Cluster {
  const stores = { storage: (id: NodeId) => kind.storage(directoryOf(id)), close: async () => {} };
  cluster = new Cluster(memory(), stores, { node: { ...options, ...more } });
  return cluster;
}

interface Origin {
  readonly expected: ReadonlyMap<string, string>;
  /** The two nodes that have every acknowledged write. The first was the leader. */
  readonly whole: readonly [NodeId, NodeId];
  readonly lagging: NodeId;
}

/** Sets a key, and retries like a client if the outcome is unknown. */
async function set(made: Cluster, key: string, value: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    const { node } = await made.leader();
    try {
      await node.propose(encodeSet(Buffer.from(key), Buffer.from(value)));
      return;
    } catch (error) {
      if (!(error instanceof UnknownOutcomeError) || tries === 10) throw error;
    }
  }
}

/** Runs a cluster through one restart, and saves copies of its final data directories. */
async function originOf(kind: Kind): Promise<Origin> {
  const made = clusterOf(kind);
  await made.start();
  const expected = new Map<string, string>();
  const write = async (from: number, to: number): Promise<void> => {
    for (let i = from; i < to; i++) {
      const [key, value] = [`key-${i % 30}`, `${i} ${'v'.repeat(4000)}`];
      await set(made, key, value);
      expected.set(key, value);
    }
  };
  await write(0, 40);
  await made.converge();
  await made.stop(...made.ids);
  await made.start();
  const { id: leader } = await made.leader();
  const [follower, lagging] = made.ids.filter((id) => id !== leader) as [NodeId, NodeId];
  await write(40, 50);
  await made.converge();
  made.partition([lagging], 'cut');
  await write(50, 58);
  const whole = [leader, follower] as const;
  // An election may add an entry meanwhile.
  const lastIndex = (): number => made.runningNode(leader).node.status().lastIndex;
  await until(
    () => whole.every((id) => made.runningNode(id).node.status().appliedIndex === lastIndex()),
    'all on two nodes',
  );
  // Let background work finish.
  await sleep(100);
  copyTo('killed', whole);
  await made.stop(...made.ids);
  copyTo('clean stop', made.ids);
  return { expected, whole, lagging };
}

/** Returns all the data that a client can read. */
async function served(made: Cluster): Promise<Map<string, string>> {
  const { node } = await made.leader();
  const page = await node.read({ type: 'list', prefix: new Uint8Array(0) });
  assert(page.type === 'list' && !page.more);
  return new Map(page.items.map(({ key, value }) => [Buffer.from(key).toString(), Buffer.from(value).toString()]));
}

/** Compares two maps, and reports only the keys that differ. */
function compare(found: ReadonlyMap<string, string>, expected: ReadonlyMap<string, string>, what: string): void {
  const keys = [...new Set([...found.keys(), ...expected.keys()])].filter(
    (key) => found.get(key) !== expected.get(key),
  );
  const differing = keys.map(
    (key) => `${key}: ${found.get(key)?.slice(0, 4)} instead of ${expected.get(key)?.slice(0, 4)}`,
  );
  assert.deepEqual(differing, [], what);
}

/** Starts a node. Returns undefined on success, or the error message, which must name the data directory. */
async function refusal(made: Cluster, id: NodeId, what: string): Promise<string | undefined> {
  try {
    await made.start(id);
    return undefined;
  } catch (error) {
    assert(error instanceof StorageError && error.code === 'RAFT_STORAGE_CORRUPT', `${what}: ${String(error)}`);
    assert(error.message.includes(directoryOf(id)), `${what}: ${error.message}`);
    return error.message;
  }
}

/** Repairs a data directory. Returns false if it cannot be repaired. */
async function repaired(kind: Kind, directory: string): Promise<boolean> {
  try {
    const inspector = await kind.inspect({ directory });
    try {
      await inspector.repair({ apply: true, copyTo: `${directory}-before` });
      return true;
    } finally {
      await inspector.close();
    }
  } catch (error) {
    assert(error instanceof StorageError, String(error));
    return false;
  }
}

interface Row {
  intact: number;
  recovered: number;
  'snapshot fetched': number;
  refused: number;
  repaired: number;
  recreated: number;
  'leader elected': number;
  'no leader': number;
}

function howStarted(): 'intact' | 'recovered' | 'snapshot fetched' {
  if (log.some(({ message }) => message.startsWith('cannot read the snapshot'))) return 'snapshot fetched';
  return log.some(({ level }) => level === 'warn') ? 'recovered' : 'intact';
}

/** Corrupts one node's directory, and asserts that the cluster recovers without losing data. */
async function runCase(
  kind: Kind,
  origin: Origin,
  number: number,
  row: Row,
  random: Random,
  name: string,
): Promise<void> {
  const { expected, whole, lagging } = origin;
  const mode = modes[number % 2]!;
  const ending = endings[(number + (number >> 1)) % 2]!;
  const [corrupted, other] = random() < 0.5 ? whole : ([whole[1], whole[0]] as const);
  rmSync(join(folder, 'data'), { recursive: true });
  for (const id of [corrupted, other, lagging]) {
    cpSync(join(folder, id === corrupted ? ending : 'clean stop', id), directoryOf(id), { recursive: true });
  }
  const what = `seed ${seed}, ${number} after ${ending}, ${mode}, ${corrupt(directoryOf(corrupted), name, random)}`;
  const made = clusterOf(kind, quick);
  if (mode === 'running') {
    await made.start(other, lagging);
    compare(await served(made), expected, what);
  }
  log = [];
  const startError = await refusal(made, corrupted, what);
  row[startError === undefined ? howStarted() : 'refused']++;
  if (startError !== undefined) {
    if (mode === 'running') compare(await served(made), expected, what);
    const isRepaired = random() < 0.7 && (await repaired(kind, directoryOf(corrupted)));
    row[isRepaired ? 'repaired' : 'recreated']++;
    if (!isRepaired) rmSync(directoryOf(corrupted), { recursive: true });
    await made.start(corrupted);
  }
  if (mode === 'alone') {
    await made.start(lagging);
    const leads = (await leaderOrNone(made, [corrupted, lagging])) !== undefined;
    if (leads) compare(await served(made), expected, what);
    row[leads ? 'leader elected' : 'no leader']++;
    await made.start(other);
  }
  compare(await served(made), expected, what);
  compare(await made.converge(), expected, what);
  assert.deepEqual(made.failures, [], what);
  await made.close();
  rmSync(`${directoryOf(corrupted)}-before`, { recursive: true, force: true });
}

describe.each<[string, Kind]>([
  [
    'simplefile',
    { storage: (directory) => fileStorage({ directory, segmentBytes: 128 * 1024 }), inspect: inspectFileStorage },
  ],
  ['level', { storage: (directory) => levelStorage({ directory }), inspect: inspectLevelStorage }],
])('random corruption on one node of a cluster (%s)', (name, kind) => {
  test(
    'no acknowledged write is lost or corrupted',
    async () => {
      const origin = await originOf(kind);
      const random = seededRandom(seed);
      const table: Record<string, Row> = {};
      let number = 0;
      for (const corruptionKind of corruptionKinds) {
        const row = {
          intact: 0,
          recovered: 0,
          'snapshot fetched': 0,
          refused: 0,
          repaired: 0,
          recreated: 0,
          'leader elected': 0,
          'no leader': 0,
        };
        table[corruptionKind] = row;
        for (let i = 0; i < each; i++) await runCase(kind, origin, number++, row, random, corruptionKind);
      }
      console.log(`${name}: ${number} corruption cases on one node of a cluster (seed ${seed})`);
      console.table(table);
    },
    180_000 + each * 60_000,
  );
});
