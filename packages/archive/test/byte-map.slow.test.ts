import { seededRandom } from '@raft/core';
import { expect, it } from 'vitest';
import { seed } from '../../../tests/support/seed.js';
import { ByteMap } from '../src/readers/byte-map.js';

it('agrees with a Map while values grow, shrink and are deleted', () => {
  const random = seededRandom(seed);
  const below = (limit: number) => Math.floor(random() * limit);
  const [map, model] = [new ByteMap(), new Map<string, Buffer>()];
  for (let step = 1; step <= 20_000; step++) {
    const key = `k${below(300)}`;
    const limit = [20, 200, 5000, 300_000][below(100) === 0 ? 3 : below(3)]!;
    const value = below(5) === 0 ? undefined : Buffer.alloc(below(limit), String(step));
    map.set(key, value);
    if (value === undefined) model.delete(key);
    else model.set(key, value);
    if (step % 200 > 0) continue;
    expect([...map.keys()]).toEqual([...model.keys()].sort());
    expect([...model].filter(([each, bytes]) => !bytes.equals(map.get(each)!)).map(([each]) => each)).toEqual([]);
  }
});

it('reclaims the space of replaced values', () => {
  const map = new ByteMap();
  for (let length = 1; length <= 2000; length++)
    for (let key = 0; key < 100; key++)
      if (length > key * 20 - 20 && key * 20 >= length) map.set(`kept${key}`, Buffer.of(1));
      else if (key < 20) map.set(`growing${key}`, Buffer.alloc(length * 8));
  const buffers = new Set([...map.keys()].map((key) => map.get(key)!.buffer));
  // Without compaction, each kept value would hold on to another slab.
  expect(buffers.size).toBeLessThan(10);
});

it('moves only a few values per write while it reclaims space', () => {
  const map = new ByteMap();
  const keys = Array.from({ length: 400 }, (_, n) => `k${n}`);
  for (const key of keys) map.set(key, Buffer.alloc(20_000));
  const kept = keys.filter((_, n) => n % 4 === 0);
  const buffers = (): ArrayBufferLike[] => kept.map((key) => map.get(key)!.buffer);
  const moved = keys
    .filter((key) => !kept.includes(key))
    .map((key) => {
      const before = buffers();
      map.set(key, undefined);
      return buffers().filter((buffer, at) => buffer !== before[at]).length;
    });
  expect(Math.max(...moved)).toBeLessThanOrEqual(16);
  expect(new Set(buffers()).size).toBeLessThan(20);
});
