import { describe, expect, it } from 'vitest';
import { KvMap } from '../src/state-machine/map.js';
import { filled, generator, numbered, Writer } from './support/map.js';

const MiB = 1024 * 1024;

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
