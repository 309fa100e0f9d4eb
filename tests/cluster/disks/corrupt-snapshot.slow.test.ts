import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogLevel, NodeId, SnapshotReader, Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { until } from '../../support/until.js';
import { Caller } from '../support/caller.js';
import { Cluster } from '../support/cluster.js';
import { memory } from '../support/networks.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

// These tests flip a bit in a snapshot on a leader that is about to send it, on a follower that is installing it, and
// on a stopped node. No node may stop because of it or expose corrupt data.

/** The corruption to inject into one node's snapshots. It persists across restarts. */
interface Corruption {
  /** The current snapshot is corrupt. Reset when another one is committed. */
  present: boolean;
  /** Corrupt the next snapshot as soon as it is committed. */
  next: boolean;
}

type Corrupt = (id: NodeId) => Promise<void>;

let folder: string;
let cluster: Cluster | undefined;
let corruptions: Map<NodeId, Corruption>;
let openReaders: Set<SnapshotReader>;
let log: { readonly level: LogLevel; readonly message: string }[];

beforeEach(() => {
  folder = temporaryDirectory();
  corruptions = new Map(['1', '2', '3'].map((id) => [id, { present: false, next: false }]));
  openReaders = new Set();
  log = [];
});

afterEach(async () => {
  await cluster?.close();
});

const corruptionOf = (id: NodeId): Corruption => corruptions.get(id) as Corruption;
const directoryOf = (id: NodeId): string => join(folder, id);

/** Corrupts the snapshot as it is read, for backends whose files cannot be edited directly. */
const inReading: Corrupt = async (id) => void (corruptionOf(id).present = true);

const inFile: Corrupt = async (id) => {
  const names = (await readdir(directoryOf(id))).filter((name) => name.endsWith('.snapshot'));
  expect(names.length).toBeGreaterThan(0);
  for (const name of names) {
    const path = join(directoryOf(id), name);
    const bytes = await readFile(path);
    const middle = bytes.length >> 1;
    bytes[middle] = (bytes[middle] as number) ^ 1;
    await writeFile(path, bytes);
  }
};

function corruptible(inner: Storage, id: NodeId, corrupt: Corrupt): Storage {
  const corruption = corruptionOf(id);
  return {
    open: (identity) => inner.open(identity),
    append: (batch) => inner.append(batch),
    entries: (from, to, maxBytes) => inner.entries(from, to, maxBytes),
    compact: (through) => inner.compact(through),
    async createSnapshot(meta) {
      const writer = await inner.createSnapshot(meta);
      return {
        write: (chunk) => writer.write(chunk),
        abort: () => writer.abort(),
        async commit() {
          await writer.commit();
          corruption.present = false;
          if (corruption.next) await corrupt(id);
          corruption.next = false;
        },
      };
    },
    async openSnapshot() {
      const reader = await inner.openSnapshot();
      return reader && tracked(corruption.present ? corruptReader(reader) : reader);
    },
    close: () => inner.close(),
  };
}

function tracked(reader: SnapshotReader): SnapshotReader {
  openReaders.add(reader);
  return {
    meta: reader.meta,
    size: reader.size,
    chunks: (offset) => reader.chunks(offset),
    close: () => reader.close().finally(() => openReaders.delete(reader)),
  };
}

/** Flips one bit in the middle, which only the checksum of the whole snapshot detects. */
function corruptReader(reader: SnapshotReader): SnapshotReader {
  return {
    meta: reader.meta,
    size: reader.size,
    async *chunks(offset = 0) {
      let at = offset;
      for await (const chunk of reader.chunks(offset)) {
        const middle = (reader.size >> 1) - at;
        at += chunk.length;
        yield chunk.map((byte, i) => (i === middle ? byte ^ 1 : byte));
      }
    },
    close: () => reader.close(),
  };
}

const valueOf = (i: number): string => `${i}: ${'x'.repeat(2000)}`;

/** Writes through whichever node is leader, because a busy machine can cause an election at any time. */
async function write(made: Cluster, from: number, to: number): Promise<void> {
  const caller = new Caller(made);
  for (let i = from; i < to; i++) await caller.setSurely(`key-${i}`, valueOf(i));
}

async function holds(made: Cluster, count: number): Promise<void> {
  const map = await made.converge();
  expect(map).toEqual(new Map(Array.from({ length: count }, (_, i) => [`key-${i}`, valueOf(i)])));
}

const memories = new Map<string, Storage>();
function memoryOf(id: NodeId): Storage {
  const key = directoryOf(id);
  const found = memories.get(key) ?? memoryStorage();
  memories.set(key, found);
  return found;
}

describe.each<[string, (id: NodeId) => Storage, Corrupt]>([
  ['memory', memoryOf, inReading],
  ['simplefile', (id) => fileStorage({ directory: directoryOf(id), segmentBytes: 128 * 1024 }), inFile],
  ['level', (id) => levelStorage({ directory: directoryOf(id) }), inReading],
])('a corrupt snapshot (%s)', (_, storage, corrupt) => {
  async function start(): Promise<Cluster> {
    const made = new Cluster(
      memory(),
      { storage: (id) => corruptible(storage(id), id, corrupt), close: async () => {} },
      {
        node: {
          snapshotThresholdEntries: 10,
          retainedEntries: 0,
          snapshotChunkBytes: 4096,
          logger: (level, message) => void log.push({ level, message }),
        },
      },
    );
    cluster = made;
    await made.start();
    return made;
  }

  /**
   * Partitions a follower until both other nodes have compacted the entries it lacks, since either may become leader.
   * Returns the follower's ID.
   */
  async function withLaggard(made: Cluster): Promise<NodeId> {
    await made.leader();
    await write(made, 0, 5);
    const before = await made.leader();
    const laggard = made.ids.find((id) => id !== before.id) as NodeId;
    const { lastIndex } = made.runningNode(laggard).node.status();
    made.partition([laggard], 'cut');
    const others = made.ids.filter((id) => id !== laggard);
    await made.leader(others);
    await write(made, 5, 40);
    await until(
      () => others.every((id) => made.runningNode(id).node.status().firstIndex > lastIndex + 1),
      'the logs are compacted',
    );
    return laggard;
  }

  test('on the leader is replaced with a new snapshot, which the follower installs', async () => {
    const made = await start();
    const laggard = await withLaggard(made);
    // On a busy machine the leader may change before it sends a snapshot, so corrupt both candidates.
    for (const id of made.ids.filter((each) => each !== laggard)) {
      await made.runningNode(id).node.snapshot();
      await corrupt(id);
    }
    // A transfer that began before the leader noticed the partition still has an intact snapshot.
    const intact = [...openReaders];
    await until(() => !intact.some((reader) => openReaders.has(reader)), 'earlier transfers have ended');
    // The follower may also take a snapshot of the entries that it already has.
    const { lastIndex } = made.runningNode(laggard).node.status();
    made.heal();
    await until(() => made.runningNode(laggard).node.status().snapshotIndex > lastIndex, 'a snapshot is installed');
    expect(log.filter(({ level }) => level === 'error').map(({ message }) => message)).toContainEqual(
      expect.stringMatching(new RegExp(`cannot send the snapshot to ${laggard}: .*; taking a new one`, 's')),
    );
    await holds(made, 40);
  });

  test('on a follower is requested again if it is corrupted during installation', async () => {
    const made = await start();
    const laggard = await withLaggard(made);
    corruptionOf(laggard).next = true;
    made.heal();
    await until(
      () => log.some(({ message }) => message.startsWith("cannot read back the leader's snapshot")),
      'the corruption is detected',
    );
    await holds(made, 40);
  });

  test('on a starting node is replaced with a snapshot from another replica', async () => {
    const made = await start();
    const leader = await made.leader();
    await write(made, 0, 40);
    const id = made.ids.find((each) => each !== leader.id) as NodeId;
    await until(
      () => made.runningNode(id).node.status().appliedIndex >= leader.node.status().lastIndex,
      'all is applied',
    );
    await made.runningNode(id).node.snapshot();
    await made.stop(id);
    await corrupt(id);
    await made.start(id);
    expect(log.filter(({ level }) => level === 'error').map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/cannot read the snapshot: .*; fetching a new one from the leader/s),
    );
    await write(made, 40, 45);
    await holds(made, 45);
  });
});
