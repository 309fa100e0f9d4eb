import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { virtualClock } from '../../../../../tests/support/virtual-clock.js';
import { StorageError } from '../../../src/index.js';
import { restoreWhole } from '../../../src/node/machine/checked-calls.js';
import { readAhead } from '../../../src/node/machine/read-ahead.js';
import { watch } from '../support/outcome.js';
import { bank, codec, gate, LIMIT_MS, startBank } from './support.js';
import type { Methods, Started } from './support.js';

/** Its snapshot reads the state only after `pause`. */
const withoutView = (pause: () => unknown): Methods => ({
  async *snapshot() {
    await pause();
    yield codec.encode(this.accounts);
  },
});

describe('a snapshot without a view', () => {
  test('holds up commands but not queries, so that a restart applies nothing twice', async () => {
    const { opened, open } = gate();
    const { clock, node, restart, run } = await startBank(withoutView(() => opened));
    await run(node.propose(1));
    const snapshot = node.snapshot();
    await clock.settle();
    const write = watch(node.propose(1));
    await clock.settle();
    expect([write.end, await node.read('all', { level: 'local' })]).toEqual(['hanging', { ada: -1, bob: 1 }]);
    open();
    await run(snapshot);
    expect(write.end).toBe('done');
    expect(await run((await restart()).read('all'))).toEqual({ ada: -2, bob: 2 });
  });

  test('does not hold up replication, and a long wait names hasIsolatedSnapshots', async () => {
    const t = await startBank((id) => withoutView(() => id === '2' && new Promise(() => {})), ['1', '2', '3']);
    await t.run(t.node.propose(1));
    await t.clock.advance(100);
    t.cluster.network.isolate('3');
    const { term } = t.node.status();
    watch(t.nodeOf('2').snapshot());
    await t.clock.settle();
    await t.run(t.node.propose(1));
    await expect(t.run(t.nodeOf('2').propose(1))).rejects.toThrow('set hasIsolatedSnapshots');
    await expect(t.run(t.nodeOf('2').read('all'))).rejects.toThrow('set hasIsolatedSnapshots');
    expect(t.logged('apply_stalled', t.cluster.member('2'))).toEqual([expect.stringContaining('hasIsolatedSnapshots')]);
    expect([t.node.status().term, t.nodeOf('2').status().healthy]).toEqual([term, false]);
  });

  test('releases the commands when it fails', async () => {
    const t: Started = await startBank(withoutView(() => t.sleep(50).then(() => Promise.reject(new Error('broken')))));
    const snapshot = watch(t.node.snapshot());
    await t.clock.settle();
    await t.run(t.node.propose(1));
    expect(snapshot.end).toBe('broken');
  });

  test.each([
    ['directly', (stream: Readable) => stream],
    [
      'in a generator',
      async function* (stream: Readable) {
        yield* stream;
      },
    ],
  ])('reports a Node.js stream that fails to open, returned %s', async (_, wrap) => {
    const snapshot = () => wrap(new Readable({ construct: (done) => done(new Error('cannot open')) }));
    const { node, run } = await startBank({ snapshot });
    await expect(run(node.snapshot())).rejects.toThrow('cannot open');
    await expect(run(node.propose(1))).resolves.toBe(1);
  });

  test('does not make commands wait for the disk', async () => {
    const { clock, cluster, node, run } = await startBank({});
    const { storage } = cluster.member('1');
    const { createSnapshot } = storage;
    const { opened, open } = gate();
    storage.createSnapshot = (meta) => opened.then(() => createSnapshot(meta));
    const snapshot = watch(node.snapshot());
    await clock.settle();
    await run(node.propose(1));
    expect(snapshot.end).toBe('hanging');
    open();
  });

  test('is read at most 64 MiB ahead, besides its largest chunk', async () => {
    const chunk = new Uint8Array(16 << 20);
    let yielded = 0;
    async function* endless() {
      for (; yielded++ < 10;) yield chunk;
    }
    const clock = virtualClock();
    const chunks = readAhead(endless, clock, () => {});
    await clock.settle();
    expect(yielded).toBe(6);
    await chunks.return!();
  });
});

test.each(['hasIsolatedSnapshots', 'hasIsolatedReads'])('with %s, commands run during a snapshot', async (flag) => {
  const { clock, node } = await startBank({ ...withoutView(() => new Promise(() => {})), [flag]: true });
  watch(node.snapshot());
  await clock.settle();
  const write = watch(node.propose(1));
  await clock.settle();
  expect(write.end).toBe('done');
});

describe('an asynchronous digest', () => {
  test('describes the state at the index of its check', async () => {
    const t: Started = await startBank(
      (id) => ({
        async digest() {
          await t.sleep(20 * Number(id));
          return String(this.accounts.bob);
        },
      }),
      ['1', '2', '3'],
    );
    const check = watch(t.node.check());
    while (check.end === 'hanging') await t.run(t.node.propose(1).then(() => t.sleep(5)));
    expect(check.value?.members.map(({ status }) => status)).toEqual(['agrees', 'agrees', 'agrees']);
  });

  test('of an automatic check holds up commands for half of the election timeout', async () => {
    let calls = 0;
    const digest = () => new Promise<string>(() => calls++);
    const { clock, node, run } = await startBank({ digest }, ['1', '2', '3'], { autoCheck: true });
    await run(node.propose(1));
    await clock.until(() => calls === 3, 'the check begins', 60_000);
    const write = watch(node.propose(1));
    await clock.advance(LIMIT_MS / 2 - 1);
    expect(write.end).toBe('hanging');
    await clock.advance(1);
    expect(write.end).toBe('done');
  });

  test('holds up commands only until its check ends', async () => {
    const { clock, node, run } = await startBank({ digest: () => new Promise(() => {}) });
    watch(node.check({ timeoutMs: 1000 }));
    await clock.settle();
    await expect(run(node.propose(1))).resolves.toBe(1);
  });
});

describe('a restore', () => {
  const padded: Methods = {
    async *snapshot() {
      yield codec.encode(this.accounts);
      yield new Uint8Array(1 << 20).fill(32);
    },
  };
  const stopsEarly: Methods['restore'] = async (chunks) => void (await chunks[Symbol.asyncIterator]().next());

  test('fails if it leaves chunks unread', async () => {
    const { node, restart, run } = await startBank(padded);
    await run(node.propose(1));
    await run(node.snapshot());
    await expect(restart({ restore: stopsEarly })).rejects.toThrow('before the end of the snapshot');
  });

  const corruption = new StorageError('RAFT_STORAGE_CORRUPT', 'checksum mismatch');
  async function* corrupt() {
    yield Uint8Array.of(1);
    throw corruption;
  }

  test.each<[string, Methods['restore']]>([
    ['catches the error', async (chunks) => void (await buffer(chunks).catch(() => {}))],
    ['replaces the error', (chunks) => buffer(chunks).then(undefined, () => Promise.reject(new Error('other')))],
    ['stops before the error', stopsEarly],
    ['fails before the error', (chunks) => stopsEarly(chunks).then(() => Promise.reject(new Error('bad record')))],
  ])('reports a corrupt snapshot although it %s', async (_, restore) => {
    await expect(restoreWhole(corrupt(), {}, restore!)).rejects.toBe(corruption);
  });

  describe('of an on-disk state', () => {
    type Disk = { index: number; restores: number };
    const onDisk = (disk: Disk, read: Methods['restore'] = bank().restore, after = () => {}): Methods => ({
      ...padded,
      appliedIndex: () => disk.index,
      apply(entries) {
        disk.index = entries.at(-1)!.index;
        return bank().apply.call(this, entries);
      },
      async restore(chunks, index) {
        await read.call(this, chunks);
        Object.assign(disk, { index, restores: disk.restores + 1 });
        after();
      },
    });
    /** Like a crash, this leaves the node no chance to correct anything. */
    const crash = (): never => {
      throw new Error('killed');
    };

    test('is repeated at the next start if it was refused or not confirmed, and only then', async () => {
      const { node, restart, run } = await startBank(onDisk({ index: 0, restores: 0 }));
      await run(node.propose(1));
      await run(node.snapshot());
      const disk = { index: 0, restores: 0 };
      await expect(restart(onDisk(disk, stopsEarly, crash))).rejects.toThrow('killed');
      await expect(restart(onDisk(disk, stopsEarly))).rejects.toThrow('before the end of the snapshot');
      expect(await run((await restart(onDisk(disk))).read('all'))).toEqual({ ada: -1, bob: 1 });
      await restart(onDisk(disk));
      expect(disk.restores).toBe(3);
    });

    test("is repeated if the leader's snapshot was not confirmed, although the term has risen meanwhile", async () => {
      const disk = { index: 0, restores: 0 };
      const { opened, open } = gate();
      const slowly: Methods['restore'] = (chunks) => opened.then(() => stopsEarly(chunks));
      const create = (id: string) => (id === '3' ? onDisk(disk, slowly, crash) : onDisk({ index: 0, restores: 0 }));
      const t = await startBank(create, ['1', '2', '3'], { retainedEntries: 0 });
      await t.run(t.node.propose(1));
      await t.sendSnapshot();
      await t.clock.advance(500);
      const { term } = t.node.status();
      await t.run(t.node.transferLeadership('2'));
      await t.clock.advance(100);
      open();
      expect(t.nodeOf('3').status().term).toBe(term + 1);
      await t.clock.until(() => t.nodeOf('3').status().state === 'stopped', 'node 3 stops');
      await t.cluster.recreate('3', { stateMachine: bank(onDisk(disk)) as never });
      await t.run(t.nodeOf('3').start());
      expect(await t.run(t.nodeOf('3').read('all'))).toEqual({ ada: -2, bob: 2 });
    });
  });
});
