import { defineTables, table } from '@raft/core';
import { expect, test } from 'vitest';
import { connect } from '../../src/index.js';
import {
  decodeRowLog,
  encodeRowLog,
  type RowLogClient,
  type RowLogEntry,
  rowLogStarts,
  rowLogStatuses,
} from '../../src/wire/row-log.js';
import { closedAfterTest, startCluster } from '../support.js';

const stateMachine = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { notes: table<{ text: string }>() },
  commands: { put: (db, key: string, bytes: number) => void db.notes.set(key, { text: 'x'.repeat(bytes) }) },
  queries: {},
});

async function start() {
  const timing = { heartbeatIntervalMs: 5, electionTimeoutMs: { min: 10, max: 11 } };
  const { reach } = await startCluster(() => stateMachine(), { bootstrap: { 1: '1' }, ...timing });
  const client = closedAfterTest(connect({ ...reach, stateMachine, timeoutMs: 60_000 }));
  return client as typeof client & RowLogClient;
}

test('the encoding of entries never changes, because archives store it', () => {
  const entries: RowLogEntry[] = [
    { kind: 'time', index: 11, time: 300 },
    { kind: 'command', index: 13, data: Uint8Array.of(7, 8) },
    { kind: 'switch', index: 14, version: 2, encoding: 'json' },
    { kind: 'switch', index: 15, version: 3, encoding: undefined },
  ];
  const bytes = Uint8Array.from(
    Buffer.from('0100ac02 0201020708 010202046a736f6e 01020300'.replaceAll(' ', ''), 'hex'),
  );
  expect(encodeRowLog(10, entries)).toEqual(bytes);
  expect([...decodeRowLog(10, bytes)]).toEqual(entries);
  expect(() => [...decodeRowLog(10, Uint8Array.of(1, 3))]).toThrow('upgrade');
});

test('concurrent requests of a stream get consecutive pages of at most 1 MiB', async () => {
  const client = await start();
  for (const key of ['a', 'b', 'c']) await client.propose(['put', key, 600_000]);
  const next = () => client.readRowLog({ stream: 'one', start: rowLogStarts.oldest, confirm: true }, {});
  await next();
  const pages = (await Promise.all([next(), next(), next()])).toSorted((a, b) => a.sequence - b.sequence);
  expect(pages.map(({ sequence }) => sequence)).toEqual([1, 2, 3]);
  expect(pages.map(({ entries }) => Math.round(entries.length / 600_000))).toEqual([1, 1, 1]);
  // Only the last page may claim that the archive is complete.
  expect(pages.map(({ checkedAt, isConfirmed, isLast }) => [isLast, isConfirmed, isLast || checkedAt === 0])).toEqual([
    [false, false, true],
    [false, false, true],
    [true, true, true],
  ]);
});

test('the server keeps only the 32 streams that were used last', async () => {
  const client = await start();
  const next = async (stream: string): Promise<number> =>
    (await client.readRowLog({ stream, start: rowLogStarts.newest }, {})).sequence;
  for (const stream of ['busy', 'idle', 'busy']) await next(stream);
  for (let n = 0; n < 31; n++) await next(String(n));
  expect([await next('busy'), await next('idle')]).toEqual([2, 0]);
});

test('a position in another cluster, or past the end of the log, gets no entries', async () => {
  const client = await start();
  const {
    clusterUuid,
    mark,
    through: after,
  } = await client.readRowLog({ stream: 'start', start: rowLogStarts.newest }, {});
  await client.propose(['put', 'a', 1]);
  for (const [stream, wrong] of Object.entries({
    cluster: { clusterUuid: 'another' },
    index: { after: after + 100 },
  })) {
    for (let page = 0; page < 2; page++) {
      const { entries, status } = await client.readRowLog({ stream, clusterUuid, mark, after, ...wrong }, {});
      expect([status, entries.length]).toEqual([rowLogStatuses.otherHistory, 0]);
    }
  }
});
