import { afterEach, expect, test } from 'vitest';
import { StorageError } from '../../../src/index.js';
import { IDLE_MS, CHUNK_BYTES, SILENCE_MS, metaAt, save, snapshotLink } from '../support/snapshot-link.js';
import type { SnapshotLink } from '../support/snapshot-link.js';

let link: SnapshotLink;
afterEach(async () => {
  await link.sender.stop();
  for (const { receiver } of link.targets.values()) await receiver.stop();
  await link.clock.settle();
  if (link.clock.timers > 0) throw new Error(`${link.clock.timers} timers leaked`);
});

const offsets = (): number[] => link.chunks.map((chunk) => chunk.offset);

test('a snapshot is sent in chunks of bounded size, and visible only once complete', async () => {
  link = await snapshotLink(1050);
  link.sender.start('2', 3);
  await link.clock.turn();
  expect(await link.arrived()).toBeUndefined();
  await link.clock.settle();
  expect(await link.arrived()).toEqual([...link.content]);
  expect(link.chunks.map((chunk) => chunk.data.length)).toEqual([...Array(10).fill(100), 50]);
  expect(link.chunks.map((chunk) => chunk.done)).toEqual([...Array(10).fill(false), true]);
  expect(link.target.installed).toEqual([metaAt(10)]);
  expect([link.failed, link.broken]).toEqual([[], []]);
});

test('at most four chunks are in flight before the first response', async () => {
  link = await snapshotLink(2000);
  link.lose = (message) => message.type === 'installSnapshotResponse';
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(offsets()).toEqual([0, 100, 200, 300]);
});

test('after the loss of any chunk or response, the transfer resumes from there', async () => {
  for (let lost = 0; lost < 21; lost++) {
    link = await snapshotLink(1000);
    let count = 0;
    link.lose = () => count++ === lost;
    link.sender.start('2', 3);
    await link.clock.advance(3 * SILENCE_MS);
    expect(await link.arrived()).toEqual([...link.content]);
    expect(link.chunks.length).toBeLessThanOrEqual(10 + 4);
    expect(link.failed).toEqual([]);
  }
});

test('after a broken connection only chunks in flight are sent again, not those already written', async () => {
  link = await snapshotLink(5000);
  let broken = false;
  link.lose = () => broken || (broken = link.chunks.length === 20);
  link.sender.start('2', 3);
  await link.clock.advance(5 * SILENCE_MS);
  broken = false;
  link.lose = () => false;
  await link.clock.advance(SILENCE_MS);
  expect(await link.arrived()).toEqual([...link.content]);
  expect(offsets().filter((offset) => offset < 1500).length).toBe(15);
});

test('after an abandoned attempt the next one resumes where the follower is', async () => {
  link = await snapshotLink(5000);
  link.lose = () => link.chunks.length > 20;
  link.sender.start('2', 3);
  await link.clock.advance(12 * SILENCE_MS);
  expect(link.failed).toEqual(['2']);
  const before = link.chunks.length;
  link.lose = () => false;
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(await link.arrived()).toEqual([...link.content]);
  expect(
    offsets()
      .slice(before)
      .filter((offset) => offset < 1500),
  ).toEqual([0, 100, 200, 300]);
});

test('a follower that lost its partial snapshot in a restart gets it from the beginning', async () => {
  link = await snapshotLink(2000);
  link.sender.start('2', 3);
  while (link.chunks.length < 12) await link.clock.turn();
  await link.target.restart();
  await link.clock.advance(2 * SILENCE_MS);
  expect(await link.arrived()).toEqual([...link.content]);
  expect(link.failed).toEqual([]);
});

test('a chunk corrupted in transit is requested again', async () => {
  link = await snapshotLink(1000);
  link.alter = (chunk) => {
    if (chunk.offset !== 500 || offsets().filter((offset) => offset === 500).length > 1) return chunk;
    return { ...chunk, data: Uint8Array.from(chunk.data, (byte, i) => (i === 3 ? byte ^ 1 : byte)) };
  };
  link.sender.start('2', 3);
  await link.clock.advance(2 * SILENCE_MS);
  expect(await link.arrived()).toEqual([...link.content]);
  expect(link.log).toContain('the snapshot chunk from 1 at offset 500 is corrupt; requesting it again');
});

test('the leader gives up on a follower without progress after a limited number of attempts', async () => {
  link = await snapshotLink(1000);
  link.alter = (chunk) => ({ ...chunk, checksum: chunk.checksum ^ 1 });
  link.sender.start('2', 3);
  await link.clock.advance(60 * SILENCE_MS);
  expect(link.failed).toEqual(['2']);
  expect(link.chunks.length).toBeLessThan(60);
});

test('the leader waits for a slow installation as long as the follower responds', async () => {
  link = await snapshotLink(1000);
  let finish = (): void => {};
  link.target.installing = new Promise((resolve) => (finish = resolve));
  link.sender.start('2', 3);
  await link.clock.advance(100 * SILENCE_MS);
  expect([link.failed, link.target.installed]).toEqual([[], []]);
  finish();
  await link.clock.advance(SILENCE_MS);
  expect(link.target.installed).toEqual([metaAt(10)]);
  expect(link.log.at(-1)).toBe('the snapshot transfer to 2 ended: installed');
  // The leader polls by resending the last byte, not the whole snapshot.
  expect(link.chunks.slice(11).every((chunk) => chunk.data.length === 1)).toBe(true);
});

test('a partial snapshot is removed when the leader changes, and never mixed with the next', async () => {
  link = await snapshotLink(2000);
  link.sender.start('2', 3);
  while (link.chunks.length < 8) await link.clock.turn();
  link.wanted = false;
  link.target.receiver.termIs(4);
  await link.clock.settle();
  expect(await link.arrived()).toBeUndefined();
  const writer = await link.target.storage.createSnapshot(metaAt(11));
  await writer.abort();
});

test('a partial snapshot is removed after a timeout without messages from its leader', async () => {
  link = await snapshotLink(2000);
  link.lose = (message) => message.type === 'installSnapshot' && link.chunks.length > 5;
  link.sender.start('2', 3);
  await link.clock.settle();
  await expect(link.target.storage.createSnapshot(metaAt(11))).rejects.toThrow('a snapshot is already being written');
  await link.clock.advance(IDLE_MS);
  const writer = await link.target.storage.createSnapshot(metaAt(11));
  await writer.abort();
});

test('a transfer ends when the leader steps down or the follower is removed', async () => {
  link = await snapshotLink(2000);
  link.lose = () => true;
  for (const end of [
    () => link.sender.retain(undefined, new Map([['2', 0]])),
    () => link.sender.retain(4, new Map([['2', 0]])),
    () => link.sender.retain(3, new Map()),
    () => (link.wanted = false),
  ]) {
    link.wanted = true;
    link.sender.start('2', 3);
    await link.clock.settle();
    link.sender.retain(3, new Map([['2', 0]]));
    end();
    await link.clock.advance(SILENCE_MS);
    const sent = link.chunks.length;
    await link.clock.advance(20 * SILENCE_MS);
    expect(link.chunks.length).toBe(sent);
    expect(link.sender.sentBytes('2')).toBeUndefined();
  }
});

test('the rate limit is shared by all transfers', async () => {
  link = await snapshotLink(2000, { bytesPerSecond: 1000 }, ['2', '3']);
  link.sender.start('2', 3);
  link.sender.start('3', 3);
  await link.clock.advance(1000);
  expect(link.chunks.length).toBe(11);
  await link.clock.advance(1000);
  expect(link.chunks.length).toBe(21);
  await link.clock.advance(2000);
  expect(await link.arrived('2')).toEqual([...link.content]);
  expect(await link.arrived('3')).toEqual([...link.content]);
});

test('each follower has one transfer, and transfers beyond maxStreams are queued', async () => {
  link = await snapshotLink(1000, { maxStreams: 2 }, ['2', '3', '4']);
  link.lose = (message) => message.to === '2';
  for (const id of ['2', '2', '3', '4']) link.sender.start(id, 3);
  await link.clock.turn();
  expect(new Set(link.chunks.map((chunk) => chunk.to))).toEqual(new Set(['2', '3']));
  await link.clock.settle();
  expect(await link.arrived('3')).toEqual([...link.content]);
  expect(await link.arrived('4')).toEqual([...link.content]);
  expect(link.chunks.filter((chunk) => chunk.to === '2').length).toBe(4);
});

/** Passes each chunk that the leader reads from its snapshot through `alter`. */
function readThrough(alter: (chunk: Uint8Array) => Uint8Array): void {
  const good = link.open;
  link.open = async () => {
    const reader = await good();
    return (
      reader && {
        ...reader,
        async *chunks(offset) {
          for await (const chunk of reader.chunks(offset)) yield alter(chunk);
        },
      }
    );
  };
}

test('a corrupt snapshot is retaken immediately, and the follower gets the valid one', async () => {
  link = await snapshotLink(1000);
  const good = link.open;
  readThrough(() => {
    throw new StorageError('RAFT_STORAGE_CORRUPT', 'snapshot-10 is corrupt at offset 300');
  });
  link.take = async () => void (link.open = good);
  link.sender.start('2', 3);
  await link.clock.settle();
  expect([link.taken, link.failed, link.broken, link.transfers]).toEqual([[true], [], [], 0]);
  expect(link.log.join()).toContain('snapshot-10 is corrupt at offset 300');
  expect(await link.arrived()).toEqual([...link.content]);
});

test("the follower detects corruption that the leader's storage missed, before it replaces its own snapshot", async () => {
  link = await snapshotLink(1000);
  await save(link.target.storage, metaAt(5), Uint8Array.of(5));
  const good = link.open;
  readThrough((chunk) => Uint8Array.from(chunk, (byte, i) => (i === 700 ? byte ^ 1 : byte)));
  link.take = async () => {
    expect(await link.arrived()).toEqual([5]);
    link.open = good;
  };
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.log.join()).toContain('the snapshot from 1 is corrupt: checksum mismatch');
  expect([link.taken, link.failed, link.broken, link.transfers]).toEqual([[true], [], [], 0]);
  expect(link.target.installed).toEqual([metaAt(10)]);
  expect(await link.arrived()).toEqual([...link.content]);
  // The replacement has the same index but a new stream id, so its chunks cannot be mixed with the corrupt ones.
  expect(link.chunks.at(-1)?.streamId).not.toBe(link.chunks[0]?.streamId);
});

test('a snapshot in an unknown format is rejected and logged, and the leader does not retake it', async () => {
  link = await snapshotLink(1000);
  readThrough((chunk) => Uint8Array.from(chunk, (byte, i) => (i === 0 ? 9 : byte)));
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.log.join()).toContain('the snapshot from 1 has unsupported format 9 (expected 2)');
  expect([link.taken, link.failed, link.broken, link.transfers]).toEqual([[], ['2'], [], 0]);
});

test('a leader whose snapshots are all corrupt retries a limited number of times, then transfers leadership', async () => {
  link = await snapshotLink(1000);
  readThrough((chunk) => Uint8Array.from(chunk, (byte, i) => (i === 700 ? byte ^ 1 : byte)));
  link.sender.start('2', 3);
  await link.clock.advance(100 * SILENCE_MS);
  expect([link.taken, link.failed, link.broken, link.transfers]).toEqual([[true, true, true], ['2'], [], 1]);
  expect([link.target.installed, await link.arrived()]).toEqual([[], undefined]);
});

test('a leader that cannot replace its corrupt snapshot transfers leadership', async () => {
  link = await snapshotLink(1000);
  readThrough((chunk) => Uint8Array.from(chunk, (byte, i) => (i === 700 ? byte ^ 1 : byte)));
  link.take = () => Promise.reject(new Error('no space left'));
  link.sender.start('2', 3);
  await link.clock.settle();
  expect([link.taken, link.failed, link.broken, link.transfers]).toEqual([[true], ['2'], [], 1]);
});

test('a snapshot that the follower cannot read back is sent again from the beginning', async () => {
  link = await snapshotLink(1000);
  link.target.unreadable = 1;
  link.sender.start('2', 3);
  await link.clock.settle();
  expect([link.target.installed, link.failed, link.taken]).toEqual([[], ['2'], []]);
  const before = link.chunks.length;
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.target.installed).toEqual([metaAt(10)]);
  expect(offsets().slice(before)).toEqual([0, 100, 200, 300, 400, 500, 600, 700, 800, 900]);
});

test('a leader without a snapshot takes one first', async () => {
  link = await snapshotLink(1000);
  const good = link.open;
  link.open = () => (link.taken.length === 0 ? Promise.resolve(undefined) : good());
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.taken).toEqual([false]);
  expect(await link.arrived()).toEqual([...link.content]);
});

test('any other storage error is fatal, on both sides', async () => {
  link = await snapshotLink(1000);
  const broken = new StorageError('RAFT_STORAGE_IO', 'read snapshot-10: EIO');
  const good = link.open;
  link.open = () => Promise.reject(broken);
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.broken).toEqual([broken]);
  link.open = good;
  link.target.storage = { ...link.target.storage, createSnapshot: () => Promise.reject(broken) };
  link.sender.start('2', 4);
  await link.clock.settle();
  expect(link.broken).toContain(broken);
});

test('a follower with a full disk rejects a snapshot, retains nothing of it, and is retried later', async () => {
  link = await snapshotLink(1000);
  const { storage } = link.target;
  const full = new StorageError('RAFT_STORAGE_FULL', 'no space left');
  link.target.storage = Object.assign(Object.create(storage) as typeof storage, {
    async createSnapshot(meta: Parameters<typeof storage.createSnapshot>[0]) {
      const writer = await storage.createSnapshot(meta);
      let left = 3;
      return { ...writer, write: (chunk: Uint8Array) => (left-- > 0 ? writer.write(chunk) : Promise.reject(full)) };
    },
  });
  link.sender.start('2', 3);
  await link.clock.settle();
  expect([link.failed, link.broken, link.taken]).toEqual([['2'], [], []]);
  link.target.storage = storage;
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(await link.arrived()).toEqual([...link.content]);
});

test('a snapshot that is too old for the follower is rejected, and the leader takes a newer one', async () => {
  link = await snapshotLink(1000);
  link.target.neededIndex = 20;
  link.sender.start('2', 3);
  await link.clock.settle();
  expect([link.failed, link.taken]).toEqual([['2'], [false]]);
  await save(link.source, metaAt(25), link.content);
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.target.installed).toEqual([metaAt(25)]);
});

test('both sides can be stopped at any point without leaking timers or partial snapshots', async () => {
  for (let turns = 0; turns < 20; turns++) {
    link = await snapshotLink(600);
    link.sender.start('2', 3);
    for (let i = 0; i < turns; i++) await link.clock.turn();
    await link.sender.stop();
    await link.target.receiver.stop();
    await link.clock.settle();
    expect(link.clock.timers).toBe(0);
    const writer = await link.target.storage.createSnapshot(metaAt(11));
    await writer.abort();
    const arrived = await link.arrived();
    if (arrived !== undefined) expect(arrived).toEqual([...link.content]);
  }
});

test('a late duplicate of a chunk of a complete snapshot is acknowledged, and the next snapshot is still received', async () => {
  link = await snapshotLink(600);
  link.sender.start('2', 3);
  await link.clock.settle();
  link.target.receiver.receive([link.chunks.at(-1)!]);
  await link.clock.settle();
  expect(link.responses.at(-1)).toMatchObject({ outcome: 'installed' });
  await save(link.source, metaAt(25), link.content);
  link.sender.start('2', 3);
  await link.clock.settle();
  expect(link.target.installed).toEqual([metaAt(10), metaAt(25)]);
});

test('a flood of unsolicited chunks is dropped instead of buffered', async () => {
  link = await snapshotLink(100);
  let open = (): void => {};
  const { storage } = link.target;
  const opened = new Promise<void>((resolve) => (open = resolve));
  link.target.storage = Object.assign(Object.create(storage) as typeof storage, {
    createSnapshot: (meta: Parameters<typeof storage.createSnapshot>[0]) =>
      opened.then(() => storage.createSnapshot(meta)),
  });
  link.sender.start('2', 3);
  await link.clock.settle();
  const chunk = link.chunks[0]!;
  for (let i = 0; i < 1000; i++) link.target.receiver.receive([{ ...chunk, done: false }]);
  open();
  await link.clock.settle();
  expect(link.responses.length).toBeLessThan(20);
  expect(CHUNK_BYTES).toBe(chunk.data.length);
});
