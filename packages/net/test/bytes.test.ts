import { expect, test } from 'vitest';
import { callBytes, ownBytes } from '../src/link/bytes.js';

const chunk = Uint8Array.from({ length: 1000 }, (_, at) => at);

test('a batch of calls is copied only if it would retain more than twice its size', () => {
  expect(callBytes(chunk.subarray(500)).buffer).toBe(chunk.buffer);
  const copy = callBytes(chunk.subarray(501));
  expect(copy).toEqual(chunk.subarray(501));
  expect(copy.buffer.byteLength).toBe(499);
});

test('an envelope is copied if it would retain more than a frame header', () => {
  expect(ownBytes(chunk.subarray(9)).buffer).toBe(chunk.buffer);
  expect(ownBytes(chunk.subarray(100)).buffer.byteLength).toBe(900);
});
