import { UsageError } from '@raft/cli/internal';
import { expect, it } from 'vitest';
import { splitWords } from '../src/prompt/words.js';

it.each([
  ['', []],
  ['  get   key ', ['get', 'key']],
  ['set "a b" \'c "d"\' e\\ f', ['set', 'a b', 'c "d"', 'e f']],
  ['set k ""', ['set', 'k', '']],
  ['set k a"b c"d', ['set', 'k', 'ab cd']],
  ['set k "\\"\\\\" \'\\\'', ['set', 'k', '"\\', '\\']],
  ['set k {"a":1}', ['set', 'k', '{a:1}']],
])('the prompt splits %j as a shell does', (line, words) => {
  expect(splitWords(line)).toEqual(words);
});

it('the prompt reports an unterminated quote', () => {
  expect(() => splitWords("set k 'v")).toThrow(new UsageError("unterminated quote: missing closing '"));
});
