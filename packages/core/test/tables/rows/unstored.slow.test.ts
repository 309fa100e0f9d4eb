import { expect, test } from 'vitest';
import { EntryType } from '../../../src/index.js';
import type { Entry, Storage } from '../../../src/index.js';
import { UnstoredParts } from '../../../src/node/commands/unstored.js';
import { watch } from '../../node/support/outcome.js';
import type { Db, Row } from '../support.js';
import { NOT_STORED, rows, startRows } from './support.js';

const refuse =
  (text: string, detail = '') =>
  (): never => {
    throw Object.assign(new Error(text), { code: 'NO', detail });
  };
const fill = (n: number) => (db: Db) => void db.b.set('large', { text: String(n).repeat(100_000) });
const caught = (call: Promise<unknown>): Promise<Row> => call.catch((error: unknown) => error);
const position = (id: number) => ({ session: { id, sequence: 1, firstUnacknowledged: 1 } });

test('no storage backend gets the details of a rejection', async () => {
  const t = await startRows();
  expect(await caught(t.propose(t.followers()[0], refuse('hunter2')))).toMatchObject({ message: 'hunter2' });
  await t.clock.advance(100);
  for (const id of ['1', '2', '3']) {
    const entries = t.cluster.member(id).storage.appends.flatMap((batch) => batch.entries);
    expect(entries.filter((entry) => 'unstored' in entry)).toEqual([]);
    expect(t.entries(id)).toEqual([['$rows', 'run', 0, { error: NOT_STORED, code: 'NO' }]]);
  }
});

test('a caller gets the details although its member and the leader read the entry from their disks', async () => {
  const t = await startRows(rows(), undefined, { cacheBytes: 1000 });
  const [leader, [follower]] = [t.leader(), t.followers()];
  const release = t.network.block(
    (message) => message.to === follower && 'entries' in message && message.entries.length > 0,
  );
  const call = caught(t.call(follower, refuse('hunter2'), { timeoutMs: 60_000 }));
  await t.clock.advance(50);
  for (let n = 0; n < 5; n++) await t.propose(leader, fill(n));
  release();
  expect(await t.run(call)).toMatchObject({ message: 'hunter2', cause: { code: 'NO' } });
});

test('a retry gets the details from every member, also after a compaction, but only the code after a restart', async () => {
  const t = await startRows(rows(), undefined, { retainedEntries: 0 });
  const [leader, [follower]] = [t.leader(), t.followers()];
  const first = position(await t.run(t.node(leader).registerSession()));
  const retry = (id: string) => caught(t.propose(id, refuse('another'), first));
  await caught(t.propose(leader, refuse('hunter2'), first));
  await t.propose(leader, fill(1));
  await t.clock.advance(100);
  for (const id of ['1', '2', '3']) await t.run(t.node(id).snapshot());
  await t.clock.advance(100);
  for (const id of ['1', '2', '3'])
    expect(await retry(id)).toMatchObject({ message: 'hunter2', cause: { detail: '' } });
  await t.restart(follower, rows());
  expect(await retry(follower)).toMatchObject({ message: NOT_STORED, cause: { code: 'NO' } });
  await t.expectHealthy();
});

test('the details of a lost entry never reach the caller of the entry that has replaced it', async () => {
  const t = await startRows();
  const deposed = t.leader();
  const first = position(await t.run(t.node(deposed).registerSession()));
  t.network.isolate(deposed);
  for (let n = 0; n < 10; n++) watch(t.call(deposed, refuse('lost')));
  await t.clock.advance(5000);
  expect(await t.propose(t.leader(), () => 'accepted', first)).toBe('accepted');
  t.network.heal();
  await t.clock.advance(3000);
  expect(await t.propose(deposed, () => 'another', first)).toBe('accepted');
});

test("a member's sessions store the details of an entry that has them, like the release that wrote it", () => {
  const { resultCodec } = rows()() as Row;
  const record = new TextEncoder().encode('{"error":"sold out","code":"NO","fields":{"left":0}}');
  const rejection = resultCodec.decode(record);
  expect(rejection).toMatchObject({ message: 'sold out', cause: { left: 0 } });
  expect(resultCodec.encode(rejection)).toEqual(record);
});

function memory(mayBeRetried: (index: number) => boolean = () => false) {
  const parts = new UnstoredParts();
  const storage = parts.wrap({ async append() {}, async compact() {} } as unknown as Storage, mayBeRetried);
  const append = (indexes: number[], unstored: Uint8Array | undefined, batch = {}) => {
    const entries = indexes.map((index): Entry => ({
      index,
      term: 1,
      type: EntryType.command,
      data: Uint8Array.of(),
      unstored,
    }));
    return storage.append({ entries, ...batch });
  };
  const kept = () => Array.from({ length: 100 }, (_, index) => index).filter((index) => parts.get(index));
  return { append, kept, storage };
}

test('the details in memory follow the log', async () => {
  const { append, kept, storage } = memory((index) => index === 2);
  await append([1, 2, 3, 4, 5, 6, 7], Uint8Array.of(1));
  await append([], undefined, { truncateFrom: 7 });
  expect(kept()).toEqual([1, 2, 3, 4, 5, 6]);
  // The storage has rejected the earlier write, so there is nothing to truncate.
  await append([5], undefined);
  expect(kept()).toEqual([1, 2, 3, 4]);
  await storage.compact(3);
  expect(kept()).toEqual([2, 4]);
  await append([], undefined, { resetTo: { index: 9, term: 2 } });
  expect(kept()).toEqual([]);
});

test('the details in memory are limited to 32 MiB, and the oldest go first', async () => {
  const { append, kept } = memory();
  for (let index = 1; index <= 40; index++) await append([index], new Uint8Array(1024 * 1024));
  expect(kept()).toEqual(Array.from({ length: 31 }, (_, at) => 10 + at));
});
