import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../tests/support/cleanup.js';
import { stallFreeClock } from '../../tests/support/stall-free-clock.js';
import { Database } from './database.ts';

const fill = { sql: `CREATE TABLE t (a); ${'INSERT INTO t VALUES (zeroblob(5e5));'.repeat(40)}` };
const insert = { sql: 'INSERT INTO t VALUES (1)' };
const count = { sql: 'SELECT count(*) AS n FROM t' };
const patient = { timeoutMs: 60_000 };

/** Mounts a disk that holds this many copies of the 20 MB database, but not one more. */
function smallDisk({ skip }: TestContext, copies = 2): string {
  const directory = temporaryDirectory();
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${copies * 20 + 16}m`, 'tmpfs', directory]);
  skip(status !== 0, 'requires root and tmpfs support');
  onTestFinished(() => void spawnSync('umount', ['--lazy', directory]));
  return directory;
}

function open(directory: string) {
  const database = new Database(join(directory, 'db'));
  onTestFinished(() => database.close());
  return database;
}

/** Returns a function that starts a member of a new cluster. */
function cluster(ids: string[], backup?: Buffer) {
  const { transport } = memoryNetwork();
  const clock = stallFreeClock();
  return async (id: string, directory: string) => {
    const database = open(directory);
    const node = await startNode({
      id,
      bootstrap: Object.fromEntries(ids.map((each) => [each, each])),
      ...(backup && { restoreFrom: () => Readable.from([backup]) }),
      transport,
      clock,
      electionTimeoutMs: { min: 2000, max: 4000 },
      storage: fileStorage({ directory: join(directory, 'log') }),
      stateMachine: database,
      retainedEntries: 0,
      logger: () => {},
    });
    const failed = new Promise((resolve) => node.on('fatal', resolve));
    const stop = () => node.stop().finally(() => database.close());
    onTestFinished(stop);
    return { node, database, failed, stop };
  };
}

async function* interrupted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* chunks;
  throw new Error('interrupted');
}

test('two copies are enough for a founder that restores a backup', async (context) => {
  const disk = smallDisk(context);
  const old = await cluster(['1'])('1', temporaryDirectory());
  await old.node.propose(fill, patient);
  const { node } = await cluster(['1'], await buffer(old.node.backup()))('1', disk);
  expect(await node.read(count, patient)).toEqual([{ n: 40 }]);
});

test.for([
  [2, 'catch up'],
  [2, 'resume an installation'],
  // A repair also saves the differing state.
  [3, 'be repaired'],
] as const)('%i copies are enough to %s', async ([copies, goal], context) => {
  const disk = smallDisk(context, copies);
  const start = cluster(['1', '2', '3']);
  const others = [await start('1', temporaryDirectory()), await start('2', temporaryDirectory())];
  const { node } = others[0]!;
  let member = await start('3', disk);
  for (const command of [fill, insert]) await node.propose(command, patient);
  await member.node.barrier(patient);
  // The member that stops or differs must be a follower.
  if (member.node.status().role === 'leader') await node.transferLeadership('1', patient);
  if (goal === 'be repaired') {
    await node.propose(insert, patient);
    member.database.apply([{ index: member.database.appliedIndex(), term: 1, command: insert }]);
    await node.check({ repair: true, ...patient });
  } else {
    await member.stop();
    await node.propose(insert, patient);
    const missed = node.status().commitIndex;
    // A leader keeps its log for a follower that it has heard from recently.
    await vi.waitFor(
      async () => {
        await node.propose({ sql: 'DELETE FROM t WHERE false' }, patient);
        for (const other of others) await other.node.snapshot(patient);
        for (const other of others) expect(other.node.status().firstIndex).toBeGreaterThan(missed);
      },
      { timeout: 30_000, interval: 1000 },
    );
    member = await start('3', disk);
  }
  if (goal === 'resume an installation') {
    const restore = member.database.restore.bind(member.database);
    vi.spyOn(member.database, 'restore').mockImplementation((chunks, index) => restore(interrupted(chunks), index));
    await member.failed;
    await member.stop();
    member = await start('3', disk);
  }
  expect(await member.node.read(count, patient)).toEqual([{ n: 42 }]);
});

test('a snapshot during a digest does not make a third copy', async (context) => {
  const database = open(smallDisk(context));
  database.apply([fill, insert].map((command, at) => ({ index: at + 1, term: 1, command })));
  const digest = database.digest().catch(String);
  database.apply([{ index: 3, term: 1, command: insert }]);
  await expect(database.snapshot().next()).rejects.toThrow('not enough disk space');
  expect(await digest).toContain('a snapshot needs the file');
  expect((await buffer(database.snapshot())).length).toBeGreaterThan(2e7);
});
