import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { archive, archiveStatus, readChanges, readRows, writeBackup } from '@raft/archive';
import { BackupCheck } from '@raft/core/internal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { unpack } from './directories.mjs';
import { library, recordingOf, releasesWith } from './recordings.js';
import { filesOf, keepMs, startShop } from './release-archive-headers.mjs';
import type { HeadersRecording } from './release-archive-headers.mjs';

/** The header is the first record of a segment, after 12 bytes of framing. */
function newestHeader(directory: string): Record<string, unknown> {
  const bytes = readFileSync(filesOf(directory, 'log').at(-1)!);
  return JSON.parse(bytes.toString('utf8', 12, 12 + bytes.readUInt32LE(0)));
}

describe.each(releasesWith('archiveHeaders'))('the archive of %s with every header field', (commit) => {
  const recording = recordingOf<HeadersRecording>(commit, 'archiveHeaders');
  const unpacked = (): string => unpack(recording.archive, temporaryDirectory());

  test('keeps those fields when it continues with its cluster', async () => {
    const directory = unpacked();
    const fields = {
      keepMs,
      hasFinalTimes: true,
      oldest: { number: 3 },
      corrupt: { backup: [expect.any(Number)], log: [] },
      tables: { names: ['orders', 'refunds'] },
    };
    expect(newestHeader(directory)).toMatchObject(fields);
    const shop = await startShop(library, unpack(recording.data, temporaryDirectory()), ['orders', 'refunds']);
    onTestFinished(shop.stop);
    await shop.client.propose(['put', 'orders', 'a', 4]);
    await archive(shop.client, directory, { once: true, backupEveryMs: 0, logger() {} });
    expect(newestHeader(directory)).toMatchObject(fields);
    expect(await archiveStatus(directory)).toMatchObject({ keepMs, ranges: [{}] });
  });

  test('yields the calls around a rejection, and nothing that the rejected call has written', async () => {
    const directory = unpacked();
    expect(
      filesOf(directory, 'log')
        .map((file) => readFileSync(file, 'utf8'))
        .join(),
    ).toContain('"code":"PRICE"');
    const events = await Array.fromAsync(readChanges(directory, { since: 0 }));
    expect(events.flatMap(({ changes }) => changes)).toEqual([
      { table: 'orders', key: 'a', after: { price: 1 } },
      { table: 'orders', key: 'a', before: { price: 1 }, after: { price: 2 } },
      { table: 'refunds', key: 'b', after: { price: 3 } },
    ]);
  });

  test('restores the rows and the tables of the last deploy', async () => {
    const [directory, file] = [unpacked(), join(temporaryDirectory(), 'restored')];
    await writeBackup(directory, file);
    const check = new BackupCheck();
    check.add(readFileSync(file));
    expect(check.describe().tables).toEqual(['orders', 'refunds']);
    expect(await Array.fromAsync(readRows(file))).toMatchObject([
      { table: 'orders', key: 'a', row: { price: 2 } },
      { table: 'refunds', key: 'b', row: { price: 3 } },
    ]);
  });

  test('reports the loss of its oldest files', async () => {
    const directory = unpacked();
    const { ranges, lostSince } = await archiveStatus(directory);
    expect(lostSince).toBeUndefined();
    for (const kind of ['log', 'backup'] as const) rmSync(filesOf(directory, kind)[0]!);
    expect(await archiveStatus(directory)).toMatchObject({ lostSince: ranges[0]!.since.time });
  });
});
