import { expect, it } from 'vitest';
import { availableBytes } from '../src/free-space.js';

it.each([
  [{}, 40_960],
  [{ bavail: 0 }, 0],
  [{ bsize: 2 ** 20, frsize: 512 }, 5120],
  [{ frsize: 0 }, 40_960],
  [{ bsize: 0 }, undefined],
  [{ bavail: 0, blocks: 0 }, undefined],
  [{ bavail: -1 }, undefined],
  [{ blocks: -100 }, undefined],
  [{ bavail: 101 }, undefined],
  [{ bavail: Number.NaN }, undefined],
])('the free space with %o is %s', (counts, bytes) => {
  expect(availableBytes({ bavail: 10, blocks: 100, bsize: 4096, ...counts })).toBe(bytes);
});
