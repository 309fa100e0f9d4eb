import { deserialize, serialize } from 'node:v8';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { compareKeys, compareRecord, keyInRecord, recordOf } from '../../src/definitions/keyed/records.js';
import type { Encoded } from '../../src/definitions/keyed/snapshot.js';
import { SortedPages } from '../../src/definitions/keyed/sorted-pages.js';
import { PackedRows } from '../../src/definitions/tables/packed-rows/packed-rows.js';
import { seededRandom, structuredCodec, table } from '../../src/index.js';
import type { StateMachine } from '../../src/index.js';
import { traitsOf } from '../../src/internal.js';
import { script, scripted } from './support.js';
import type { Db, Row } from './support.js';

// A smaller map has no cache.
const keys = Array.from({ length: 6000 }, (_, n) => `table/${n}`);

function recordsIn(each: Encoded): string {
  if (each instanceof Uint8Array) return new TextDecoder().decode(each);
  return typeof each === 'string' ? each : recordOf(each[0], each[1] as string);
}
const textOf = (scan: Iterable<Encoded>): string => Array.from(scan, recordsIn).join('');
const snapshotOf = (rows: PackedRows): string => textOf(rows.scan(JSON.stringify));
const recordsOf = (model: Map<string, object>): string =>
  textOf([...model.keys()].toSorted().map((key) => [key, JSON.stringify(model.get(key))]));

/** Takes a snapshot, and returns how many rows it had to encode. */
function countEncoded(rows: PackedRows): number {
  let count = 0;
  textOf(rows.scan((row) => (count++, JSON.stringify(row))));
  return count;
}

function filled(row: object = { n: 0 }): PackedRows {
  const rows = new PackedRows();
  for (const key of keys) rows.put(key, row);
  return rows;
}

test(`reads and scans match a model, with keys that JSON escapes (seed ${seed})`, () => {
  const parts = ['', 'a', '"', '\\', '\0', '\u0002', '\n', ' ', '!', '",1],\n', '\ud83d', '😀', 'é', '\uffff'];
  const random = seededRandom(seed);
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!;
  // Long runs of similar keys give the pages common prefixes.
  const someKey = () => `t/${pick(parts)}${pick(['', 'common'])}${Math.floor(random() * 40)}${pick(parts)}`;
  const [rows, model] = [new PackedRows(), new Map<string, object>()];
  let open: { scan: Iterator<Encoded>; seen: Encoded[]; expected: string } | undefined;
  let scans = 0;
  for (let n = 0; n < 40_000; n++) {
    const [key, action] = [someKey(), random()];
    const row = { n, text: n % 50 === 0 ? 'x'.repeat(600) : pick(parts) };
    if (action < 0.05) expect(rows.delete(key)).toBe(model.delete(key));
    else if (action < 0.4) expect(rows.put(key, row)).toBe(model.size < model.set(key, row).size);
    else if (action < 0.5) expect(rows.peek(key)?.state).toEqual(model.get(key));
    else if (action < 0.998) expect(rows.use(key)?.state).toEqual(model.get(key));
    else {
      const [high, reverse] = [`${key.slice(0, -1)}9`, random() < 0.5];
      const expected = [...model].filter(([id]) => id >= key && id < high).toSorted(([a], [b]) => (a < b ? -1 : 1));
      const found = Array.from(rows.useRange(key, high, reverse), (each) => [each.key, each.state]);
      expect(reverse ? found.toReversed() : found).toEqual(expected);
    }
    if (n % 4000 === 0) open ??= { scan: rows.scan(JSON.stringify), seen: [], expected: recordsOf(model) };
    for (let step = 0; step < 3 && open !== undefined; step++) {
      const next = open.scan.next();
      if (next.done !== true) open.seen.push(next.value);
      else [open, scans] = [void expect(textOf(open.seen) === open.expected).toBe(true), scans + 1];
    }
  }
  expect([scans > 5, model.size > 5000, snapshotOf(rows) === recordsOf(model)]).toEqual([true, true, true]);
});

test('a record compares like its key, whichever character JSON escapes or UTF-8 expands', () => {
  const wide = [0x80, 0x7ff, 0x800, 0xd7ff, 0xd800, 0xd83d, 0xdabc, 0xdfff, 0xe000, 0xffff, 0x10000, 0x1f600, 0x1f601];
  const codes = [...Array.from({ length: 128 }, (_, code) => code), ...wide, 0x10ffff];
  const all = codes.flatMap((code) => ['', 'a'].map((end) => String.fromCodePoint(code) + end));
  const wrong = all.filter((a) => {
    const record = Buffer.from(recordOf(a, '{}'));
    if (keyInRecord(record, 0) !== a) return true;
    return all.some((b) => Math.sign(compareRecord(record, 0, b)) !== compareKeys(a, b));
  });
  expect(wrong).toEqual([]);
});

test.each<[string, (n: number) => string]>([
  ['JSON.stringify', (n) => JSON.stringify([`tag-${n % 100}`, `"${n}`])],
  ['NUL as a separator', (n) => `tag-${n % 100}\0${n}`],
  ['tab as a separator', (n) => `tag-${n % 100}\t${n}`],
])('a search parses no packed key that was made with %s', (_, keyOf) => {
  const rows = new PackedRows();
  for (let n = 0; n < 6000; n++) rows.put(keyOf(2 * n), { n });
  expect([countEncoded(rows), countEncoded(rows)]).toEqual([6000, 0]);
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  const found = Array.from({ length: 1000 }, (_key, n) => rows.peek(keyOf(n))).filter(Boolean);
  expect([found.length, parse.mock.calls.length]).toEqual([500, 0]);
});

test('a snapshot encodes only the rows that calls have used since the last one', () => {
  const rows = filled();
  expect([countEncoded(rows), countEncoded(rows)]).toEqual([keys.length, 0]);
  rows.put('table/1', { n: 1 });
  rows.use('table/2');
  expect([...rows.useRange('table/5998', 'table/6', false)]).toHaveLength(2);
  // Alarms, rehearsals and index builds visit every row.
  for (const { key, state } of rows.items().values()) expect(rows.peek(key)!.state).toEqual(state);
  expect([countEncoded(rows), countEncoded(rows)]).toEqual([4, 0]);
});

test.each<[string, (rows: PackedRows) => unknown]>([
  ['lists', (rows) => [...rows.useRange('table/', 'table0', false)]],
  ['gets', (rows) => keys.map((key) => rows.use(key))],
  ['updates', (rows) => keys.map((key) => rows.put(key, { ...rows.use(key)!.state }))],
])('a snapshot or check leaves rows unpacked while %s keep using them', (_, useAll) => {
  const rows = filled();
  snapshotOf(rows);
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  const parsesAfterScans = [2, 1, 1, 0, 1].map((uses) => {
    parse.mockClear();
    for (let n = 0; n < uses; n++) useAll(rows);
    snapshotOf(rows);
    return parse.mock.calls.length;
  });
  expect(parsesAfterScans).toEqual([keys.length, 0, 0, 0, keys.length]);
});

test.each<[string, object]>([
  ['a long text', { text: 'x'.repeat(600) }],
  ['a text that other rows may share', { text: 'x'.repeat(400) }],
  ['many objects', { items: Array.from({ length: 8 }, () => ({})) }],
  ['long names and small values', Object.fromEntries(keys.slice(0, 8).map((key) => [`isNotifiedAbout${key}`, true]))],
  ['short words that other rows may share', Object.fromEntries(keys.slice(0, 14).map((key) => [key, 'weekly']))],
])('a row with %s stays unpacked', (_, row) => {
  const rows = filled(row);
  expect([countEncoded(rows), countEncoded(rows)]).toEqual([keys.length, keys.length]);
});

test('a large map packs a new row immediately, and an open scan does not see it', () => {
  const rows = new PackedRows();
  for (let n = 0; n < 140_000; n++) rows.loadRecord(`t/${1e6 + n}`, Buffer.from(recordOf(`t/${1e6 + n}`, '{}')));
  const before = snapshotOf(rows);
  const scan = rows.scan(JSON.stringify);
  const first = scan.next().value!;
  const added = Array.from({ length: 600 }, (_, n) => ({
    key: `t/1000200-é${(n * 7) % 600}`,
    state: { n, text: '😀' },
  }));
  for (const { key, state } of added) expect(rows.put(key, state, JSON.stringify)).toBe(true);
  expect(textOf([first, ...scan]) === before).toBe(true);
  expect(countEncoded(rows)).toBe(0);
  expect(added.filter(({ key }) => !rows.isWritten(key))).toEqual([]);
  expect(added.map(({ key }) => rows.use(key))).toMatchObject(added);
});

test('a write after a snapshot does not go to the row that was packed', () => {
  const rows = filled();
  for (const key of keys) rows.use(key);
  snapshotOf(rows);
  for (const key of keys) rows.put(key, { n: 1 });
  expect(snapshotOf(rows)).not.toContain('"n":0');
});

test('a scan lets its caller pause after each row that it encodes, because a migration can make that slow', () => {
  let encoded = 0;
  const scan = filled().scan((row) => (encoded++, JSON.stringify(row)));
  const counts = new Set(Array.from(scan, () => encoded));
  expect(counts.size).toBe(keys.length);
});

test('a write does not affect an open scan', () => {
  const rows = filled();
  const scan = rows.scan(JSON.stringify);
  scan.next();
  for (const key of keys) rows.put(key, { ...rows.use(key)!.state, n: 1 });
  expect(textOf(scan)).not.toContain('"n":1');
  expect(snapshotOf(rows)).not.toContain('"n":0');
});

test('the next version finds packed rows that come through another copy of this package', async () => {
  const path = '../../src/definitions/keyed/sorted-pages.ts?copy';
  const { SortedPages: OtherPages } = await import(path);
  const old = filled();
  snapshotOf(old);
  const items = new OtherPages(old.items());
  expect(items).not.toBeInstanceOf(SortedPages);
  const rows = PackedRows.adopt(items);
  expect(keys.filter((key) => rows.use(key) === undefined)).toEqual([]);
});

describe.each([false, true])('if the rows are packed: %s', (isPacked) => {
  test('the next version neither changes them nor takes them for its own writes', () => {
    const old = filled();
    if (isPacked) snapshotOf(old);
    const rows = PackedRows.adopt(old.items());
    expect([old.isWritten(keys[0]!), rows.isWritten(keys[0]!)]).toEqual([true, false]);
    for (const key of keys) rows.put(key, { ...rows.use(key)!.state, n: 1 });
    expect(snapshotOf(old)).not.toContain('"n":1');
  });

  test('a row remembers whether it was written or restored', () => {
    const rows = filled();
    rows.load('table/restored', { n: 0 });
    const origins = () => [rows.isWritten(keys[0]!), rows.isWritten('table/restored')];
    if (isPacked) snapshotOf(rows);
    expect(origins()).toEqual([true, false]);
    for (const key of [keys[0]!, 'table/restored']) rows.use(key);
    expect(origins()).toEqual([true, false]);
    rows.put('table/restored', { n: 1 });
    expect(origins()).toEqual([true, true]);
  });
});

describe('a definition', () => {
  type Machine = Required<StateMachine<unknown, unknown, unknown, Row>>;
  const tables = { a: table<Row>() };
  function open(definition: object): Machine {
    const machine = scripted({ tables, replicate: 'commands', ...definition })() as Machine;
    const clock = { now: () => 0 } as never;
    traitsOf(machine).hosts!.add({ clock, maxBlockMs: 100, fieldsMissing() {}, paused() {} });
    return machine;
  }
  const apply = (machine: Machine, code: (db: Db) => unknown) =>
    machine.apply([{ index: 1, term: 1, command: script(code) }]);
  const restore = (machine: Machine, bytes: Uint8Array) =>
    machine.restore(
      (async function* () {
        yield bytes;
      })(),
      1,
    );
  async function bytesOf(machine: Machine): Promise<Buffer> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of machine.snapshot()) chunks.push(chunk);
    return Buffer.concat(chunks);
  }
  function started(definition: object, rows: object[]): Machine {
    const machine = open(definition);
    traitsOf(machine).versions!.switchTo(1, 'initial');
    void apply(machine, (db) => rows.forEach((row, n) => db.a.set(`${n}`, row)));
    return machine;
  }
  const plain = [{ text: 'ü€😀\ud800"\n\u0002' }, { zero: -0 }, { mark: '\0' }, JSON.parse('{"__proto__":{"x":1}}')];
  const structured = [...plain, { at: new Date(5) }, { big: 5n }];
  const custom = { encode: serialize, decode: deserialize };
  const listOf = (machine: Machine) =>
    machine.query(script((db) => db.a.list({ limit: 100 }).items.map(({ row }) => row)));

  test.each([
    ['JSON', undefined, plain],
    ['the structured codec', structuredCodec(), structured],
  ])('with %s has the same rows and snapshot, whether they are packed, restored or used', async (_, codec, rows) => {
    const [machine, restored] = [started({ codec }, rows), open({ codec })];
    const first = await bytesOf(machine);
    await restore(restored, first);
    for (const each of [machine, restored]) {
      expect(await bytesOf(each)).toEqual(first);
      expect(listOf(each)).toEqual(rows);
      expect(await bytesOf(each)).toEqual(first);
    }
  });

  test('that adds the structured codec encodes packed rows as it does the others', async () => {
    const codec = structuredCodec();
    const snapshots: Buffer[] = [];
    for (const isPacked of [false, true]) {
      const machine = started({ version: 2, previous: scripted({ tables, replicate: 'commands' }), codec }, [
        ...plain,
        Object.create(null),
      ]);
      if (isPacked) await bytesOf(machine);
      traitsOf(machine).versions!.switchTo(2, 'migrate');
      snapshots.push(await bytesOf(machine));
    }
    expect(snapshots[1]).toEqual(snapshots[0]);
  });

  test('refuses the snapshot of another codec', async () => {
    const bytes = await bytesOf(started({ codec: custom }, [{ n: 1 }]));
    await expect(restore(open({}), bytes)).rejects.toThrow('JSON');
  });

  test('fails instead of rejecting a command if a record cannot be parsed, even if the command catches the error', async () => {
    const text = String(await bytesOf(started({}, [{ n: 1 }, { n: 2 }])));
    const machine = open({});
    await restore(machine, Buffer.from(text.replace('{"n":2}', '{"n":?}')));
    const careless = (db: Db) => {
      try {
        return db.a.get('1');
      } catch {
        return undefined;
      }
    };
    expect(() => apply(machine, careless)).toThrow('cannot decode a["1"] of the snapshot');
  });
});
