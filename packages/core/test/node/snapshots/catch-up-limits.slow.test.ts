import { afterEach, expect, test } from 'vitest';
import { StorageError } from '../../../src/index.js';
import type { Clock } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import type { Recorder } from '../support/recorder.js';

/** The maximum election timeout of the test cluster. */
const TIMEOUT_MS = 400;
const WRITE_GAP_MS = 50;
/** With its overhead, an entry counts as 1000 bytes. */
const COMMAND = 'x'.repeat(936);

let cluster: TestCluster;
let leader: Member;
/** How long the next restore takes. */
let restoreMs: number;
/** Number of restores that have started. */
let restores: number;
afterEach(() => cluster.end());

/** A state machine whose snapshots have a constant size, like a store in which one key is overwritten. */
function machineOf(clock: Clock, stateBytes: number): Recorder {
  return {
    ...recorder(),
    async *snapshot() {
      yield new Uint8Array(stateBytes);
    },
    async restore(chunks) {
      for await (const chunk of chunks) void chunk;
      restores++;
      const at = clock.now() + restoreMs;
      if (restoreMs > 0) await new Promise<void>((resolve) => Number.isFinite(at) && clock.setTimer(at, resolve));
    },
  };
}

/** Leaves node 3 in need of a snapshot. It starts to receive one when time advances. */
async function begin(options: Partial<Options>, stateBytes = 100): Promise<void> {
  [restoreMs, restores] = [0, 0];
  cluster = testCluster({
    options: (_, clock) => ({
      stateMachine: machineOf(clock, stateBytes),
      retainedEntries: 2,
      snapshotThresholdEntries: 10,
      ...options,
    }),
  });
  leader = await cluster.elect();
  cluster.network.isolate('3');
  await write(15);
  cluster.network.heal();
}

/** Proposes `count` commands, and returns the peak length of the leader's log during that time. */
async function write(count: number): Promise<number> {
  let longest = 0;
  for (let i = 0; i < count; i++) {
    watch(leader.node.propose(COMMAND));
    await cluster.clock.advance(WRITE_GAP_MS);
    const { firstIndex, lastIndex } = leader.node.status();
    longest = Math.max(longest, lastIndex - firstIndex + 1);
  }
  return longest;
}

const warnings = (): string[] => leader.log.flatMap(({ level, message }) => (level === 'warn' ? [message] : []));
const hasCaughtUp = (): boolean => cluster.member('3').node.status().appliedIndex === leader.node.status().lastIndex;

function fillDiskOfThird(): void {
  const { storage } = cluster.member('3');
  const full = new StorageError('RAFT_STORAGE_FULL', 'full');
  storage.failAppend = () => ((storage.appends.at(-1)?.entries.length ?? 0) > 0 ? full : undefined);
}

test('a follower whose disk fills up after the snapshot does not stop compaction, and catches up later', async () => {
  await begin({});
  fillDiskOfThird();
  expect(await write(400)).toBeLessThan(60);
  expect(warnings()[0]).toContain('node 3 is not catching up: it has stopped making progress');
  cluster.member('3').storage.failAppend = undefined;
  await cluster.clock.until(hasCaughtUp, 'node 3 catches up', 40 * TIMEOUT_MS);
});

test('the leader compacts what it retained for a stuck follower without waiting for another snapshot', async () => {
  await begin({});
  fillDiskOfThird();
  await write(20);
  const { firstIndex, snapshotIndex } = leader.node.status();
  expect(firstIndex).toBeLessThan(snapshotIndex - 2);
  await cluster.clock.advance(5 * TIMEOUT_MS);
  expect(leader.node.status().firstIndex).toBe(snapshotIndex - 1);
});

test('a follower whose restore hangs holds back no more than retainedBytes and two snapshot intervals', async () => {
  await begin({ retainedBytes: 20_000 });
  restoreMs = Number.POSITIVE_INFINITY;
  expect(await write(200)).toBeLessThanOrEqual(20 + 2 * 10 + 2);
  expect(warnings()[0]).toContain('node 3 is not catching up: the log grows faster than it can follow');
});

test('a follower that is too slow for the write load gets snapshots at increasing intervals', async () => {
  await begin({ retainedBytes: 5000 });
  restoreMs = 1500;
  expect(await write(800)).toBeLessThanOrEqual(5 + 2 * 10 + 2);
  // Forty seconds would be enough for more than twenty restores.
  expect(restores).toBeLessThanOrEqual(8);
  await cluster.clock.until(hasCaughtUp, 'node 3 catches up once the load ends', 40 * TIMEOUT_MS);
});

test('a follower that the quorum needs gets its next snapshot without the delay', async () => {
  await begin({ retainedBytes: 5000 });
  restoreMs = 1500;
  while (warnings().length < 6 && restores < 20 && leader.node.status().lastIndex < 1000) await write(1);
  expect(warnings()[5]).toContain(`delayed by ${32 * TIMEOUT_MS} ms`);
  restoreMs = 0;
  await cluster.member('2').node.stop();
  const outcome = watch(leader.node.propose('a'));
  await cluster.clock.advance(8 * TIMEOUT_MS);
  expect(outcome.end).toBe('done');
});

test('a large state that takes long to restore is installed once, however small retainedBytes is', async () => {
  await begin({ retainedBytes: 0 }, 50_000);
  restoreMs = 10 * TIMEOUT_MS;
  await write(120);
  expect([restores, warnings(), hasCaughtUp()]).toEqual([1, [], true]);
});
