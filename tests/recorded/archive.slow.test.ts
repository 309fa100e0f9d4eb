import { createReadStream, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { archive, archiveStatus, readChanges, readRows, writeBackup } from '@raft/archive';
import { startNode, systemClock } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { read } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { unpack } from './directories.mjs';
import { library, recordingOf, releasesWith, thisCheckout } from './recordings.js';
import { archivedShops, recordArchive } from './release-archive.mjs';
import type { ArchiveRecording } from './release-archive.mjs';

const DAY_MS = 86_400_000;
const { centsShop } = archivedShops(library.core);

const unpacked = (files: Record<string, string>): string => unpack(files, temporaryDirectory());

async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

async function start(directory: string, backup?: string) {
  const network = memoryNetwork();
  const node = await startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: fileStorage({ directory }),
    transport: network.transport,
    service: nodeService,
    stateMachine: centsShop,
    heartbeatIntervalMs: 25,
    clock: { ...systemClock(), wallNow: () => Date.now() },
    electionTimeoutMs: { min: 50, max: 60 },
    restoreFrom: backup === undefined ? undefined : () => createReadStream(backup),
  });
  const client = connect({ peers: ['1'], connector: network.connector(), stateMachine: centsShop, timeoutMs: 60_000 });
  onTestFinished(() => (client.close(), node.stop()));
  return client;
}

const archives: [string, ArchiveRecording][] = [
  ['a9175d6f', JSON.parse(read('tests/recorded/archive.json'))],
  ...releasesWith('archive').map((commit): [string, ArchiveRecording] => [commit, recordingOf(commit, 'archive')]),
];

test(`the recorder covers every kind of event with ${thisCheckout}`, async () => {
  const { feeds } = await recordArchive(library, temporaryDirectory());
  expect(feeds.map(({ events }) => new Set(events.map(({ cause }) => cause)).size)).toEqual([5, 5]);
});

describe.each(archives)('the archive of %s', (_source, recording) => {
  const { events } = recording.feeds[0]!;

  test.each(recording.feeds)('yields its events for $selection, and resumes from each stored cursor', async (feed) => {
    const directory = unpacked(recording.archive);
    expect(new Set(feed.events.map(({ cause }) => cause)).size).toBe(5);
    expect(await collect(readChanges(directory, { ...feed.selection, since: 0 }))).toEqual(feed.events);
    for (const [at, { cursor: after }] of feed.events.entries())
      expect(await collect(readChanges(directory, { ...feed.selection, after }))).toEqual(feed.events.slice(at + 1));
    expect((await archiveStatus(directory)).ranges).toHaveLength(3);
  });

  test('has digests that still match its rows', async () => {
    const directory = unpacked(recording.archive);
    const checkpoint = join(
      directory,
      readdirSync(directory)
        .filter((name) => name.endsWith('.backup'))
        .sort()[1]!,
    );
    writeFileSync(checkpoint, readFileSync(checkpoint).fill(0));
    expect(await collect(readChanges(directory, { since: 0 }))).toEqual(events);
  });

  test('restores a point between two backups', async () => {
    const file = join(temporaryDirectory(), 'restored');
    const { index } = events.find(({ call }) => call?.[0] === 'reprice')!;
    await writeBackup(unpacked(recording.archive), file, { at: index });
    const client = await start(temporaryDirectory(), file);
    await expect.poll(() => collect(readRows(client))).toMatchObject([{ key: 'a', row: { price: 200 } }]);
  });

  test('continues with its cluster, without a gap', async () => {
    const directory = unpacked(recording.archive);
    const client = await start(unpacked(recording.data));
    await client.propose(['reprice', 'a', 300]);
    await archive(client, directory, { once: true, keepMs: Infinity, backupEveryMs: 0 });
    expect(await collect(readChanges(directory, { after: events.at(-1)!.cursor }))).toMatchObject([
      { cause: 'call', changes: [{ before: { price: 250 }, after: { price: 300 } }] },
      { cause: 'checkpoint' },
    ]);
  });
});

describe.each(archives.filter(([source]) => ['a9175d6f', 'f5570e83'].includes(source)))(
  'the archive of %s, which stores no retention',
  (_source, recording) => {
    const { events } = recording.feeds[0]!;

    test('loses nothing until it gets a retention, and does not take one that is shorter than its history', async () => {
      const directory = unpacked(recording.archive);
      const client = await start(unpacked(recording.data));
      vi.useFakeTimers({ toFake: ['Date'], now: events.at(-1)!.time + 30 * DAY_MS, shouldAdvanceTime: true });
      onTestFinished(() => void vi.useRealTimers());
      const logger = vi.fn();
      await client.propose(['reprice', 'a', 300]);
      await archive(client, directory, { once: true, logger });
      expect(logger).toHaveBeenCalledWith('warn', expect.stringContaining('--keep'), { event: 'archive_retention' });
      await archive(client, directory, { once: true, keepMs: 7 * DAY_MS, logger });
      expect(logger).toHaveBeenCalledWith('warn', expect.stringContaining('cannot shorten'), expect.anything());
      await archive(client, directory, { once: true, keepMs: 90 * DAY_MS });
      expect((await archiveStatus(directory)).keepMs).toBe(90 * DAY_MS);
      expect((await collect(readChanges(directory, { since: 0 }))).slice(0, events.length)).toEqual(events);
    });
  },
);
