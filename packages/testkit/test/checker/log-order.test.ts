import { describe, expect, it } from 'vitest';
import { checkLogOrder } from '../../src/index.js';
import type { PlacedOperation, Write } from '../../src/index.js';

const write = (index: number, call: number, end: number | null): PlacedOperation => ({
  client: `w${index}`,
  op: 'set',
  key: 'all',
  value: `v${index}`,
  call,
  return: end,
  index,
});

const read = (output: string | null, call: number, end: number): PlacedOperation => ({
  client: 'r',
  op: 'get',
  key: 'k',
  output,
  call,
  return: end,
});

/** Each write sets the key to a value that names its log index. */
const writes: readonly Write[] = [3, 5, 9].map((index) => ({ index, key: 'k', value: `v${index}` }));

describe('a history whose writes have known log indices', () => {
  it('is linearizable if each call takes effect after all calls that returned before it', () => {
    const history = [
      read(null, 0, 5),
      write(3, 1, 10),
      read('v3', 2, 4),
      write(5, 11, 20),
      read('v3', 12, 19),
      read('v5', 13, 14),
      write(9, 21, null),
      read('v5', 30, 31),
      read('v9', 40, 41),
    ];
    expect(checkLogOrder(history, writes)).toEqual([]);
  });

  it.each<[string, PlacedOperation[], string]>([
    [
      'a read of an overwritten value',
      [write(3, 1, 2), write(5, 3, 4), read('v3', 5, 6)],
      '= v3 does not match the state',
    ],
    ['a read that misses a write', [write(3, 1, 2), read(null, 3, 4)], '= nothing does not match the state at index 3'],
    [
      'reads that go back in time',
      [write(3, 1, 9), read('v3', 2, 3), read(null, 4, 5)],
      '= nothing does not match the state',
    ],
    [
      'a read of a write that starts later',
      [read('v3', 1, 2), write(3, 3, 4)],
      'includes a write that began after it returned',
    ],
    ['writes that are logged out of order', [write(5, 1, 2), write(3, 3, 4)], 'set all v3 took effect at index 3, but'],
    ['an out-of-order write without a response', [write(5, 1, 2), write(3, 3, null)], 'took effect at index 3'],
    ['a read of a value that was never written', [read('v7', 1, 2)], '= v7 does not match the state'],
  ])('is not linearizable with %s', (_, history, why) => {
    expect(checkLogOrder(history, writes).join('\n')).toContain(why);
  });
});
