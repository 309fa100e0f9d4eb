import { expect, test } from 'vitest';
import { copyJson, encodeJson } from '../../src/serializer/json.js';

test('the whole encoding and the copy reject a state that could not be parsed as one string', () => {
  const text = 'x'.repeat(2 ** 20);
  const state = Array.from({ length: 512 }, () => text);
  const message = 'state is too large or too deeply nested to encode: Invalid string length';
  expect(() => encodeJson(state, 'state', 'state')).toThrow(message);
  expect(() => copyJson(state, 'state', 'call', false)).toThrow(message);
});
