import { afterEach, describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/index.js';
import type { NodeId } from '../../../src/index.js';
import { BackupCheck } from '../../../src/node/backup/format.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { durableRecorder, recorderDisk } from '../support/durable-recorder.js';
import { recorder } from '../support/recorder.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const ids = ['1', '2', '3'];
const nodeOf = (id: NodeId) => cluster.member(id).node;
const read = (id: NodeId) => run(nodeOf(id).read('all'));
const from = (bytes: Uint8Array): Partial<Options> => ({
  async *restoreFrom() {
    for (let at = 0; at < bytes.length; at += 7) yield bytes.subarray(at, at + 7);
  },
});

async function run<Value>(promise: Promise<Value>): Promise<Value> {
  let isSettled = false;
  void Promise.allSettled([promise]).then(() => (isSettled = true));
  await cluster.clock.until(() => isSettled, 'the call settles');
  return promise;
}

async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts = [];
  for await (const chunk of chunks) parts.push(chunk);
  return Buffer.concat(parts);
}

/** Returns a follower's backup, which has `a` but not `lost`. */
async function backUp(options: Partial<Options> = {}): Promise<Buffer> {
  cluster = testCluster({ options });
  await cluster.elect();
  await run(nodeOf('1').propose('a'));
  const bytes = await run(collect(nodeOf('3').backup()));
  await run(nodeOf('1').propose('lost'));
  return bytes;
}

async function wipe(
  which: NodeId[],
  optionsOf: (id: NodeId) => Partial<Options>,
  storage = tappedStorage,
): Promise<void> {
  for (const id of which) await cluster.recreate(id, { random: seededRandom(Number(id)), ...optionsOf(id) }, storage());
  for (const id of which) await run(nodeOf(id).start());
}

describe('a backup', () => {
  test('includes a write that the member had not received at the time of the call', async () => {
    await backUp();
    cluster.network.cut('1', '3');
    await run(nodeOf('1').propose('latest'));
    const collecting = collect(nodeOf('3').backup());
    cluster.network.heal('1', '3');
    expect(String(await run(collecting))).toContain('latest');
  });

  test('does not reuse a snapshot that was already in progress', async () => {
    const machine = recorder();
    let finish!: () => void;
    const finished = new Promise<void>((resolve) => (finish = resolve));
    async function* snapshot() {
      yield* machine.snapshot();
      await finished;
    }
    cluster = testCluster({ ids: ['1'], options: { stateMachine: { ...machine, snapshot, hasIsolatedReads: true } } });
    const { node } = await cluster.elect();
    void node.snapshot();
    await cluster.clock.advance(10);
    await run(node.propose('latest'));
    const collecting = collect(node.backup());
    await cluster.clock.advance(100);
    finish();
    expect(String(await run(collecting))).toContain('latest');
  });

  test('lets writes and compaction continue while its consumer pauses, and reports progress', async () => {
    await backUp();
    const progress: object[] = [];
    const chunks = nodeOf('1').backup({ onProgress: (one) => progress.push(one) });
    const first = await run(chunks[Symbol.asyncIterator]().next());
    await run(nodeOf('1').propose('later'));
    await run(nodeOf('1').snapshot());
    const bytes = Buffer.concat([first.value, await run(collect(chunks))]);
    expect(String(bytes)).not.toContain('later');
    expect(progress.at(-1)).toEqual({ bytes: bytes.length, totalBytes: bytes.length });
  });

  test('has the state that a checkpoint omits, and leaves no copy in storage', async () => {
    cluster = testCluster({ options: () => ({ stateMachine: { ...durableRecorder(recorderDisk()), sync() {} } }) });
    const { node, storage } = await cluster.elect();
    await run(node.propose('latest'));
    await cluster.clock.advance(100);
    expect(String(await run(collect(node.backup())))).toContain('latest');
    await cluster.clock.advance(6000);
    const reader = (await storage.openSnapshot())!;
    expect(String(await collect(reader.chunks()))).not.toContain('latest');
  });

  test('is invalid after any truncation, addition or changed byte', async () => {
    const bytes = await backUp();
    const variants = [...bytes.keys()].flatMap((at) => [bytes.subarray(0, at), bytes.with(at, bytes[at]! ^ 1)]);
    for (const variant of [...variants, Buffer.concat([bytes, Buffer.of(0)])]) {
      const check = new BackupCheck();
      expect(() => (check.add(variant), check.finish())).toThrow(/^invalid backup: /);
    }
  });
});

describe('restoreFrom', () => {
  test('names a listed node that only waits to join, and restores nothing', async () => {
    const bytes = await backUp();
    await wipe(ids, (id) => (id === '1' ? { bootstrap: undefined } : from(bytes)));
    await cluster.clock.advance(5000);
    expect(nodeOf('2').status().lastIndex).toBe(0);
    const messages = cluster.member('2').log.map(({ message }) => message);
    expect(messages).toContainEqual(expect.stringContaining('with joining nodes: 1 (127.0.0.1:7001)'));
  });

  test('starts a new history, which a restart or a lost disk does not undo', async () => {
    const bytes = await backUp();
    const old = nodeOf('1').status();
    await wipe(ids, () => from(bytes));
    await run(nodeOf('2').propose('b'));
    expect(nodeOf('2').status().clusterUuid).not.toBe(old.clusterUuid);
    expect(nodeOf('2').status().firstIndex).toBeGreaterThan(2 ** 40);

    for (const id of ids) await cluster.recreate(id, { restoreFrom: () => expect.unreachable() });
    for (const id of ids) await run(nodeOf(id).start());
    await read('1');
    await wipe(['1'], () => from(bytes));
    for (const id of ids) expect(await read(id)).toEqual(['a', 'b']);
  });

  test.each(['another backup', 'no backup'])('forms no cluster while a majority has %s', async (kind) => {
    const bytes = await backUp();
    const other = kind === 'no backup' ? {} : from(await run(collect(nodeOf('2').backup())));
    await wipe(ids, (id) => (id === '1' ? from(bytes) : other));
    await cluster.clock.advance(125_000);
    for (const { node, log } of cluster.members) {
      expect(node.status().lastIndex).toBe(0);
      expect(log.at(-1)?.message).toContain('not given the same backup');
    }
    await wipe(['2', '3'], () => from(bytes));
    expect(await read('3')).toEqual(['a']);
  });

  test('never starts empty when a founder is missing', async () => {
    const bytes = await backUp();
    await run(nodeOf('1').stop());
    await wipe(['2', '3'], () => from(bytes));
    await cluster.clock.advance(125_000);
    expect(nodeOf('2').status().lastIndex).toBe(0);
  });

  test('refuses a truncated backup before the state machine sees it', async () => {
    const bytes = await backUp();
    const disk = recorderDisk();
    const starting = wipe(ids, () => ({ ...from(bytes.subarray(0, -1)), stateMachine: durableRecorder(disk) }));
    await expect(starting).rejects.toMatchObject({
      code: 'RAFT_STORAGE_CORRUPT',
      message: expect.stringContaining('truncated'),
    });
    expect(disk.restored).toEqual([]);
  });

  test('keeps the command version, and refuses an application that lacks it', async () => {
    const bytes = await backUp({ commandVersions: { latest: 2, of: () => 2 } });
    const upTo = (latest: number) => () => ({ ...from(bytes), commandVersions: { latest, automatic: 0, of: () => 0 } });
    await expect(wipe(ids, upTo(1))).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    await wipe(ids, upTo(2));
    await read('3');
    expect(nodeOf('3').status().commandVersion).toBe(2);
  });

  test('starts again after a crash between loading the backup and storing the first snapshot', async () => {
    const bytes = await backUp();
    const disk = recorderDisk();
    const crashing = { ...durableRecorder(disk), recovered: () => expect.unreachable('crash') };
    await wipe(ids, (id) => ({ ...from(bytes), ...(id === '1' && { stateMachine: crashing }) }));
    await run(new Promise((resolve) => nodeOf('1').on('fatal', resolve)));
    await cluster.recreate('1', { ...from(bytes), stateMachine: durableRecorder(disk) });
    await run(nodeOf('1').start());
    expect(await read('1')).toEqual(['a']);
  });
});

describe('the outcome of a restore', () => {
  const loggedBy = (event: string) => ids.filter((id) => cluster.member(id).logEvents.includes(event));
  async function restart(id: NodeId, bytes: Uint8Array): Promise<void> {
    await cluster.recreate(id, from(bytes));
    await run(nodeOf(id).start());
  }

  test('is a warning on a member that has a log or follows an existing cluster', async () => {
    const bytes = await backUp();
    await restart('2', bytes);
    await wipe(['3'], () => from(bytes));
    await read('3');
    expect([loggedBy('backup_ignored'), loggedBy('backup_restored')]).toEqual([['2', '3'], []]);
    expect(cluster.member('2').log.map(({ message }) => message)).toContainEqual(
      expect.stringContaining('deleteGroup'),
    );
  });

  test('is a warning in a restored cluster only for another backup', async () => {
    const bytes = await backUp();
    const other = await run(collect(nodeOf('2').backup()));
    await wipe(ids, () => from(bytes));
    for (const id of ids) await read(id);
    expect(loggedBy('backup_ignored')).toEqual([]);
    await restart('2', bytes);
    await wipe(['3'], () => from(other));
    await read('3');
    expect(loggedBy('backup_ignored')).toEqual(['3']);
  });

  test('is a warning on a restored member with data, unless the backup is its origin', async () => {
    const bytes = await backUp();
    const other = await run(collect(nodeOf('2').backup()));
    await wipe(ids, () => from(bytes));
    for (const id of ids) await read(id);
    // The header is enough.
    await restart('2', bytes.subarray(0, 48));
    await restart('3', other);
    await cluster.clock.advance(31_000);
    expect(loggedBy('backup_ignored')).toEqual(['3']);
  });

  test.each([
    ['is missing', () => Promise.reject(new Error('ENOENT')), 'ENOENT'],
    ['is corrupt', from(new Uint8Array(10)).restoreFrom, 'truncated'],
    ['hangs', () => new Promise<never>(() => {}), 'no data within 30000 ms'],
  ])('is a warning on a restored member, which still serves, if the file %s', async (_, restoreFrom, reason) => {
    const bytes = await backUp();
    await wipe(ids, () => from(bytes));
    for (const id of ids) await read(id);
    await cluster.recreate('2', { restoreFrom });
    await run(nodeOf('2').start());
    expect(await read('2')).toEqual(await read('1'));
    await cluster.clock.advance(30_000);
    expect(loggedBy('backup_ignored')).toEqual(['2']);
    expect(cluster.member('2').log.map(({ message }) => message)).toContainEqual(expect.stringContaining(reason));
  });

  test.each([false, true])('is success only once a majority has the data (restart: %s)', async (restarts) => {
    const bytes = await backUp();
    const recovered = () => ['2', '3'].forEach((id) => cluster.network.cut('1', id));
    await wipe(ids, (id) => ({ ...from(bytes), ...(id === '1' && { stateMachine: { ...recorder(), recovered } }) }));
    await cluster.clock.until(() => nodeOf('1').status().lastIndex > 0, 'node 1 has the backup');
    if (restarts) await restart('1', bytes);
    await cluster.clock.advance(5000);
    expect(loggedBy('backup_restored')).toEqual([]);
    for (const id of ['2', '3']) cluster.network.heal('1', id);
    await read('1');
    expect(loggedBy('backup_restored')).toEqual(['1']);
  });

  test('names the member that was not wiped', async () => {
    const bytes = await backUp();
    await cluster.end();
    // Without store ids, the empty members would elect node 3.
    const storage = () => tappedStorage(undefined, { hasIdentity: true });
    cluster = testCluster({ storage });
    await cluster.elect();
    await cluster.clock.advance(1000);
    await restart('3', bytes);
    await wipe(['1', '2'], () => from(bytes), storage);
    await cluster.clock.advance(10_000);
    const messages = cluster
      .member('1')
      .log.map(({ message }) => message)
      .join('\n');
    expect(messages).toMatch(/cannot restore the backup: node 3 .* empty storage .*deleteGroup/);
    expect(messages).not.toContain('members add');
    await wipe(['3'], () => from(bytes));
    expect(await read('3')).toEqual(['a']);
  });
});

describe('state that the founders had before the first entry', () => {
  const imported = () => ({
    stateMachine: durableRecorder({ ...recorderDisk(), applied: [{ index: 0, term: 0, command: 'old' }] }),
  });
  const empty = () => ({ stateMachine: durableRecorder(recorderDisk()) });

  test.each([{}, { sync() {} }])('returns from the snapshot if only the database is lost (%#)', async (sync) => {
    cluster = testCluster({ ids: ['1'], options: { stateMachine: { ...imported().stateMachine, ...sync } } });
    await cluster.elect();
    await run(collect(nodeOf('1').backup()));
    await cluster.clock.advance(6000);
    await cluster.recreate('1', { stateMachine: { ...empty().stateMachine, ...sync } });
    await run(nodeOf('1').start());
    expect(await read('1')).toEqual(['old']);
  });

  test('must be the same on all founders that have a digest', async () => {
    const withDigest = ({ stateMachine }: ReturnType<typeof empty>) => ({
      stateMachine: { ...stateMachine, digest: () => JSON.stringify(stateMachine.applied) },
    });
    await backUp();
    await wipe(ids, (id) => withDigest(id === '1' ? imported() : empty()));
    await cluster.clock.advance(125_000);
    for (const { log } of cluster.members) expect(log.at(-1)?.message).toContain('have different data');
    await wipe(['2', '3'], () => withDigest(imported()));
    expect(await read('3')).toEqual(['old']);
  });

  test('reaches a new member and a member that has lost its disk', async () => {
    cluster = testCluster({ options: imported });
    await cluster.elect();
    await run(nodeOf('1').propose('new'));
    await cluster.join('4', empty());
    await run(nodeOf('1').changeMembership({ add: ['4'], addresses: { 4: '127.0.0.1:7004' } }));
    await wipe(['3'], empty);
    for (const id of ['3', '4']) expect(await read(id)).toEqual(['old', 'new']);
  });
});

test('isNew forms a group without one member, which joins later', async () => {
  cluster = testCluster({ options: { isNew: true } });
  const start = (id: NodeId) =>
    cluster
      .transport(id)
      .start()
      .then(() => nodeOf(id).start());
  await start('1');
  await cluster.clock.advance(2000);
  expect(nodeOf('1').status().lastIndex).toBe(0);
  await start('2');
  await run(nodeOf('1').propose('a', { timeoutMs: 150 }));
  await start('3');
  expect(await read('3')).toEqual(['a']);
});
