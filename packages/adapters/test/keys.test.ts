import { expect, test } from 'vitest';
import { escapeName, unescapeName } from '../src/keys.js';

test('every name of up to four tricky parts gets a well-formed key from which it can be restored', () => {
  const parts = ['', '\ud800', '\udc00', '\uffff', '\ufffd', 'ffff', 'd8', '00'];
  const pairs = parts.flatMap((first) => parts.map((second) => first + second));
  const names = pairs.flatMap((first) => pairs.map((second) => first + second));
  expect(names.filter((name) => !escapeName(name).isWellFormed() || unescapeName(escapeName(name)) !== name)).toEqual(
    [],
  );
});

test.each(['', '::1', 'größe 😀', '\ufffd', '\uffff', '\\ud800'])('the name %j is its own key', (name) => {
  expect(escapeName(name)).toBe(name);
});
