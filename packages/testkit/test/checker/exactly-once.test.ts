import { expect, test } from 'vitest';
import { checkExactlyOnce } from '../../src/index.js';

test('reports commands that were lost, applied twice, applied after a rejection or never submitted', () => {
  const commands = [
    { name: 'a', end: 'done' },
    { name: 'b', end: 'maybe' },
    { name: 'c', end: 'no' },
  ] as const;
  expect(checkExactlyOnce(commands, ['a'])).toEqual([]);
  expect(checkExactlyOnce(commands, ['b', 'a'])).toEqual([]);
  expect(checkExactlyOnce(commands, ['b'])).toEqual(['a was acknowledged, but never applied']);
  expect(checkExactlyOnce(commands, ['a', 'b', 'b'])).toEqual(['b was applied 2 times']);
  expect(checkExactlyOnce(commands, ['a', 'a', 'c'])).toEqual([
    'a was applied 2 times',
    'c was reported as not applied, but was applied',
  ]);
  expect(checkExactlyOnce(commands, ['a', 'ghost'])).toEqual(['ghost was applied, but never submitted']);
});
