import { kvV1 } from '@raft/proto';
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeResponse } from '../src/wire/response.js';

test.each([1, 127, 128, 20_000])('encodes a backup chunk of %i bytes like the generated encoder', (bytes) => {
  const body = { backup: { id: 300, data: Buffer.alloc(bytes, 'abc') } };
  expect(Buffer.compare(encodeResponse(body), kvV1.Response.encode(body).finish())).toBe(0);
});

test('copies a backup chunk once', () => {
  const data = new Uint8Array(100_000);
  const set = vi.spyOn(Object.getPrototypeOf(Uint8Array.prototype) as Uint8Array, 'set');
  onTestFinished(() => set.mockRestore());
  encodeResponse({ backup: { id: 1, data } });
  expect(set.mock.calls.filter(([source]) => source.length >= data.length).length).toBe(1);
});
