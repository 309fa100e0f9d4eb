import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId, NodeStatus, Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { until } from '../../support/until.js';
import { Caller } from '../support/caller.js';
import { leaderOrNone } from '../support/campaigns.js';
import { Cluster } from '../support/cluster.js';
import { memory } from '../support/networks.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

// Nodes 1 and 2 acknowledge entry X while node 3 is partitioned. Then all nodes stop, or node 2 is killed. Node 2's
// copy of X is corrupted or its directory is deleted, and nodes 2 and 3 start without node 1. If either of them became
// leader without X, an acknowledged write would be lost.

const key = new TextEncoder().encode('x');
const value = 'a value that appears verbatim in the files';

async function acknowledgeX(
  context: TestContext,
  open: (directory: string) => Storage,
  end: 'stopped' | 'killed' = 'stopped',
) {
  const folder = temporaryDirectory(context);
  const directoryOf = (id: NodeId): string => join(folder, id);
  const made = new Cluster(memory(), { storage: (id) => open(directoryOf(id)), close: async () => {} });
  // These tests expect nodes to fail on corrupt data, so ignore the errors that `close` reports.
  context.onTestFinished(() => made.close().catch(() => undefined));
  await made.start();
  await made.leader();
  // Write through whichever node is leader, because a busy machine can cause an election at any time.
  const caller = new Caller(made);
  await caller.setSurely('x', 'before');
  // Wait until the leader has logged every member's storage ID and all nodes have applied it.
  const knowsAll = ({ stores = {}, membership, appliedIndex }: NodeStatus): boolean =>
    Object.values(stores).filter(Boolean).length === 3 && appliedIndex >= membership.index;
  await until(() => made.runningNodes.every(({ node }) => knowsAll(node.status())), 'the identities of all storages');
  made.partition(['3'], 'cut');
  const leader = await made.leader(['1', '2']);
  await caller.setSurely('x', value);
  await until(
    () => ['1', '2'].every((id) => made.runningNode(id).node.status().appliedIndex === leader.node.status().lastIndex),
    'X on 1 and 2',
  );
  await made.stop('1', '3');
  // Without a quorum node 2 writes nothing, so this copy is what a kill at this moment would leave on disk.
  if (end === 'killed') await cp(directoryOf('2'), directoryOf('2 killed'), { recursive: true });
  await made.stop('2');
  if (end === 'killed') {
    await rm(directoryOf('2'), { recursive: true });
    await rename(directoryOf('2 killed'), directoryOf('2'));
  }
  made.heal();
  return { made, directoryOf };
}

/** Flips a bit in every copy of X's value, and returns the number of copies. */
async function corruptX(directory: string): Promise<number> {
  let found = 0;
  for (const entry of await readdir(directory, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const bytes = await readFile(path);
    for (let at = bytes.indexOf(value); at >= 0; at = bytes.indexOf(value, at + 1)) {
      bytes[at] = (bytes[at] as number) ^ 1;
      found++;
    }
    await writeFile(path, bytes);
  }
  return found;
}

async function leadsWithX(made: Cluster): Promise<void> {
  const leader = await made.leader();
  const answer = await leader.node.read({ type: 'get', key });
  expect(answer.type === 'get' && new TextDecoder().decode(answer.found?.value)).toBe(value);
}

const durable: [string, (directory: string) => Storage][] = [
  ['simplefile', (directory) => fileStorage({ directory, segmentBytes: 128 * 1024 })],
  ['level', (directory) => levelStorage({ directory })],
];

describe.concurrent.each(durable)('loss of an acknowledged entry X (%s)', (_, storage) => {
  test.for(['stopped', 'killed'] as const)(
    'a node that was %s and whose copy of X is corrupt does not start, and the node without X is not elected',
    async (end, context) => {
      const { made, directoryOf } = await acknowledgeX(context, storage, end);
      expect(await corruptX(directoryOf('2'))).toBeGreaterThan(0);
      await expect(made.start('2')).rejects.toMatchObject({ code: 'RAFT_STORAGE_CORRUPT' });
      await made.start('3');
      expect(await leaderOrNone(made, ['3'])).toBeUndefined();
      await made.start('1');
      await leadsWithX(made);
    },
  );

  test('a node whose directory was deleted does not help to elect the node without X', async (context) => {
    const { made, directoryOf } = await acknowledgeX(context, storage);
    await rm(directoryOf('2'), { recursive: true });
    await made.start('2', '3');
    expect(await leaderOrNone(made, ['2', '3'])).toBeUndefined();
    await made.start('1');
    await leadsWithX(made);
  });
});

describe.concurrent('loss of an acknowledged entry X (inmemory)', () => {
  test('a restarted process does not help to elect the node without X, and does not vote with its old identity', async (context) => {
    // A memory storage stands for a running process. Deleting it from the map simulates a restart.
    const processes = new Map<string, Storage>();
    const storage = (directory: string): Storage => processes.getOrInsertComputed(directory, () => memoryStorage());
    const { made, directoryOf } = await acknowledgeX(context, storage);
    processes.delete(directoryOf('2'));
    await made.start('2', '3');
    expect(await leaderOrNone(made, ['2', '3'])).toBeUndefined();
    await made.start('1');
    const votersSeen: string[] = [];
    made.runningNode('1').node.on('membership', ({ voters }) => void votersSeen.push(voters.join()));
    await leadsWithX(made);
    // Node 2 rejoins as a learner. Once it is promoted to voter, it forms a quorum with node 3.
    await until(() => votersSeen.includes('1,3'), 'node 2 is a learner');
    await until(
      () =>
        made.runningNodes.every(({ node }) => {
          const { voters, outgoing } = node.status().membership;
          return voters.length === 3 && outgoing.length === 0;
        }),
      'node 2 is promoted',
    );
    await made.stop('1');
    await leadsWithX(made);
  });
});
