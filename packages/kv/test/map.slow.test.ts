import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isLong } from '../../../tests/support/tier.js';
import { hashSpan } from '../src/state-machine/arena/hash.js';
import type { Metadata, Stored } from '../src/state-machine/arena/record.js';
import type { MapView } from '../src/state-machine/arena/view.js';
import { KvMap } from '../src/state-machine/map.js';
import { filled, generator, numbered, Writer } from './support/map.js';

const lineOf = (key: string, value: string, { revision, createRevision, version, lease }: Metadata): string =>
  [key, value, revision, createRevision, version, lease].join();
const storedLine = (stored: Stored): string => lineOf(stored.key, stored.value, stored);

function listed(map: KvMap, lowestKey: string, limit = Infinity): string[] {
  const lines: string[] = [];
  const cursor = map.seek(Buffer.from(lowestKey, 'latin1'));
  for (let stored = cursor.next(); stored && lines.length < limit; stored = cursor.next())
    lines.push(storedLine(stored));
  return lines;
}

function readRest(view: MapView): string[] {
  const lines: string[] = [];
  do view.read((stored) => lines.push(storedLine(stored)) > 0);
  while (!view.isDone);
  return lines;
}

it('behaves like a Map, and its views never change, while it grows, shrinks and compacts', async () => {
  // Each phase has its own mix, so that leaves split and merge, and segments fill and drain.
  const somePhase = fc.record({
    deletePercent: fc.constantFrom(0, 30, 95),
    maxValueBytes: fc.constantFrom(1, 12, 300),
    isSequential: fc.boolean(),
  });
  const metadata = [{}, {}, {}, { lease: -1 }, { lease: 2 ** 40 }, { version: 2 ** 32 }, { createRevision: 2 ** 50 }];
  const phases = fc.array(somePhase, { minLength: 4, maxLength: 6 });
  const property = fc.property(fc.nat(), fc.constantFrom(5, 300, 2500, 2500), phases, (seed, keyCount, mixes) => {
    const draw = generator(seed);
    // Keys have different lengths, are prefixes of each other, and contain the lowest and the highest byte.
    const keys = Array.from({ length: keyCount }, (_, n) =>
      n.toString(3).replaceAll('0', '\0').replaceAll('2', '\xff'),
    );
    keys.sort();
    const writer = new Writer(new KvMap([seed, draw(2 ** 31)]));
    const { map } = writer;
    const model = new Map<string, string>();
    const expected = (lowestKey: string): string[] => keys.flatMap((key) => (key >= lowestKey && model.get(key)) || []);
    const readers: { view: MapView; taken: string[]; lines: string[] }[] = [];
    for (const { deletePercent, maxValueBytes, isSequential } of mixes) {
      for (let step = 0; step < 2500; step++) {
        const key = keys[isSequential ? step % keyCount : draw(keyCount)]!;
        const stored = map.get(key);
        if ((stored && storedLine(stored)) !== model.get(key)) expect.fail(`wrong lookup in step ${step}`);
        if (draw(100) < deletePercent) {
          writer.delete(key);
          model.delete(key);
        } else {
          const length = draw(500) === 0 ? 32_700 + draw(100) : draw(maxValueBytes);
          const value = ''.padEnd(length, `${step};`);
          model.set(key, lineOf(key, value, writer.set(key, value, metadata[draw(metadata.length)])));
        }
        if (draw(1000) === 0) readers.push({ view: map.view(), taken: expected(''), lines: [] });
        const reader = readers[draw(30)];
        reader?.view.read((item) => reader.lines.push(storedLine(item)) % 7 !== 0);
        if (draw(500) === 0) expect(listed(map, key, 20)).toEqual(expected(key).slice(0, 20));
      }
      expect([map.size, listed(map, '')]).toEqual([model.size, expected('')]);
    }
    for (const key of keys) writer.delete(key);
    for (const { view, taken, lines } of readers) {
      expect([...lines, ...readRest(view)]).toEqual(taken);
    }
    expect([map.size, map.allocatedBytes]).toEqual([0, 0]);
  });
  await fc.assert(property, { numRuns: isLong ? 15 : 2, endOnFailure: true });
});

it('distinguishes keys with the same hash, which another seed separates', () => {
  const hashOf = (key: string, seed: number): number => hashSpan([seed, 0], Buffer.from(key), 0, key.length);
  const seen = new Map<number, string>();
  let n = 0;
  for (; !seen.has(hashOf(numbered(n), 1)); n++) seen.set(hashOf(numbered(n), 1), numbered(n));
  // A uniform 32-bit hash first collides after about 80,000 keys.
  expect(n).toBeGreaterThan(10_000);
  const keys = [numbered(n), seen.get(hashOf(numbered(n), 1))!] as const;
  expect(hashOf(keys[0], 2)).not.toBe(hashOf(keys[1], 2));
  const writer = new Writer(new KvMap([1, 0]));
  for (const key of keys) writer.set(key, key);
  expect(keys.map((key) => writer.map.get(key)?.value)).toEqual(keys);
});

describe('a view', () => {
  it.each<[string, (writer: Writer) => unknown]>([
    ['a key is added', (writer) => writer.set(`${numbered(2)}a`, 'new')],
    ['a later record is overwritten', (writer) => writer.set(numbered(2), 'new')],
    ['a later record is deleted', (writer) => writer.delete(numbered(2))],
    ['its next record is overwritten', (writer) => writer.set(numbered(1), 'new')],
    ['a record that it has read is overwritten', (writer) => writer.set(numbered(0), 'new')],
  ])('does not change when %s', (_, change) => {
    const writer = filled(4);
    const unread = listed(writer.map, numbered(1));
    const view = writer.map.view();
    view.read(() => false);
    change(writer);
    expect(readRest(view)).toEqual(unread);
  });

  it('copies only the records that change before it reads them, and frees them when it is closed', () => {
    const writer = filled(2000);
    const { allocatedBytes } = writer.map;
    const view = writer.map.view();
    view.read((stored) => stored.key < numbered(999));
    for (let n = 0; n < 1000; n++) writer.set(numbered(n), 'w'.repeat(100));
    expect(writer.map.allocatedBytes).toBe(allocatedBytes);
    for (let n = 1000; n < 2000; n++) writer.set(numbered(n), 'w'.repeat(100));
    expect(writer.map.allocatedBytes).toBeGreaterThan(allocatedBytes + 116_000);
    view.close();
    expect(writer.map.allocatedBytes).toBe(allocatedBytes);
  });

  it('pauses while it skips a long run of newer keys', () => {
    const writer = new Writer();
    writer.set('z', 'old');
    const view = writer.map.view();
    for (let n = 0; n < 10_000; n++) writer.set(numbered(n), '');
    const keys: string[] = [];
    let reads = 0;
    for (; !view.isDone; reads++) view.read((stored) => keys.push(stored.key) > 0);
    expect([keys, reads]).toEqual([['z'], 3]);
  });
});

describe('a key with a tombstone', () => {
  function markDeleted(map: KvMap, from: number, to: number): void {
    const range = { start: numbered(from), end: numbered(to) };
    map.markDeleted(map.handlesOf(range), range);
  }

  it('is not found by a lookup', () => {
    const { map } = filled(3);
    markDeleted(map, 1, 2);
    expect([0, 1, 2].filter((n) => map.get(numbered(n)) !== undefined)).toEqual([0, 2]);
  });

  it.each(['kept', 'purged'])('is only in the views from before its deletion if its record is %s', (record) => {
    const { map } = filled(3);
    const all = listed(map, '');
    const before = map.view();
    markDeleted(map, 1, 2);
    const after = map.view();
    if (record === 'purged') map.delete(map.nextDeleted()!);
    expect(readRest(before)).toEqual(all);
    expect(readRest(after)).toEqual([all[0], all[2]]);
  });

  it('does not hide a new key in the same leaf', () => {
    const writer = filled(3);
    markDeleted(writer.map, 0, 3);
    // This scan records that the whole leaf can be skipped.
    expect(listed(writer.map, '')).toEqual([]);
    const metadata = writer.set('key', 'new');
    expect(listed(writer.map, '')).toEqual([lineOf('key', 'new', metadata)]);
  });
});
