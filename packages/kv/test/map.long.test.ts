import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { hashSpan } from '../src/state-machine/arena/hash.js';
import type { Metadata, Stored } from '../src/state-machine/arena/record.js';
import type { MapView } from '../src/state-machine/arena/view.js';
import { KvMap, pairOf } from '../src/state-machine/map.js';

skipStalls();

const MiB = 1024 * 1024;

const lineOf = (key: string, value: string, { revision, createRevision, version, lease }: Metadata): string =>
  [key, value, revision, createRevision, version, lease].join();
const storedLine = (stored: Stored): string => lineOf(stored.key, stored.value, stored);
const numbered = (n: number): string => String(n).padStart(16, '0');

/** Returns a function that draws integers below its argument. */
function generator(seed: number): (bound: number) => number {
  let state = seed;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

class Writer {
  readonly map: KvMap;
  revision = 0;

  constructor(map = new KvMap()) {
    this.map = map;
  }

  set(key: string, value: string, extra: Partial<Metadata> = {}): Metadata {
    const metadata = { revision: ++this.revision, createRevision: 1, version: 1, lease: 0, ...extra };
    const stored = this.map.get(key);
    if (stored === undefined) this.map.add(pairOf(key, value), metadata);
    else this.map.replace(stored, pairOf(key, value), metadata);
    return metadata;
  }

  delete(key: string): void {
    const stored = this.map.get(key);
    if (stored !== undefined) this.map.delete(stored);
  }
}

function filled(count: number, valueBytes = 100): Writer {
  const writer = new Writer();
  for (let n = 0; n < count; n++) writer.set(numbered(n), 'v'.repeat(valueBytes));
  return writer;
}

function listed(map: KvMap, lowestKey: string, limit = Infinity): string[] {
  const lines: string[] = [];
  const cursor = map.seek(Buffer.from(lowestKey, 'latin1'));
  for (let stored = cursor.next(); stored && lines.length < limit; stored = cursor.next())
    lines.push(storedLine(stored));
  return lines;
}

it('behaves like a Map, and its views never change, while it grows, shrinks and compacts', () => {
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
      do view.read((item) => lines.push(storedLine(item)) > 0);
      while (!view.isDone);
      expect(lines).toEqual(taken);
    }
    expect([map.size, map.allocatedBytes]).toEqual([0, 0]);
  });
  fc.assert(property, { numRuns: 15, endOnFailure: true });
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

describe('memory', () => {
  it('is not allocated for an empty map, and is under 2 KiB for one key', () => {
    expect(new KvMap().allocatedBytes).toBe(0);
    expect(filled(1).map.allocatedBytes).toBeLessThan(2048);
  });

  it.each([
    ['sorted', 1, 52],
    ['scattered', 7919, 56],
  ])('per key is bounded for %s insertions', (_, stride, overheadBytes) => {
    const writer = new Writer();
    const count = 100_000;
    for (let n = 0; n < count; n++) writer.set(numbered((n * stride) % count), 'v'.repeat(100));
    const { allocatedBytes } = writer.map;
    expect(allocatedBytes).toBeGreaterThan(count * (116 + 52));
    expect(allocatedBytes).toBeLessThan(count * (116 + overheadBytes) + 1.25 * MiB);
  });

  it('is reused in place by a value that fits', () => {
    const writer = filled(100);
    const before = writer.map.get(numbered(5))!;
    for (const length of [100, 97, 40]) {
      writer.set(numbered(5), 'w'.repeat(length));
      const { segment, at } = writer.map.get(numbered(5))!;
      expect([segment === before.segment, at]).toEqual([true, before.at]);
    }
  });

  it('stays within 4/3 of the live records under churn with mixed sizes, and while keys are deleted', () => {
    const draw = generator(1);
    const count = 10_000;
    const writer = new Writer();
    const sizes = new Map<string, number>();
    let liveBytes = 0;
    let worstExcess = 0;
    const note = (key: string): void => {
      const size = writer.map.get(key)?.recordBytes ?? 0;
      liveBytes += size - (sizes.get(key) ?? 0);
      sizes.set(key, size);
      worstExcess = Math.max(worstExcess, writer.map.allocatedBytes - (4 / 3) * liveBytes);
    };
    for (let step = 0; step < 6 * count; step++) {
      const key = numbered(draw(count));
      writer.set(key, 'v'.repeat(draw(2 ** (8 + draw(9)))));
      note(key);
    }
    expect(liveBytes).toBeGreaterThan(50 * MiB);
    for (let n = 0; n < count; n++) {
      writer.delete(numbered(n));
      note(numbered(n));
    }
    expect(worstExcess).toBeLessThan(3 * MiB + 32 * count);
  });

  it('is compacted a few records at a time, even if all segments become sparse together', () => {
    const count = 4000;
    const writer = filled(count);
    const probes = Array.from({ length: count / 10 }, (_, n) => numbered(10 * n));
    const segments = (): unknown[] => probes.map((key) => writer.map.get(key)!.segment);
    let [before, mostMoved] = [segments(), 0];
    for (const remainder of [1, 3, 5, 7]) {
      for (let n = remainder; n < count; n += 10) {
        writer.delete(numbered(n));
        const after = segments();
        mostMoved = Math.max(mostMoved, after.filter((segment, at) => segment !== before[at]).length);
        before = after;
      }
    }
    expect(mostMoved).toBeGreaterThan(0);
    expect(mostMoved).toBeLessThan(10);
  });
});

describe('a view', () => {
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
