import { once } from 'node:events';
import { constants } from 'node:http2';
import { expect, test } from 'vitest';
import { CancelingClient } from '../../../tests/support/canceled-calls.js';
import type { UnaryMethod } from '../src/services/unary.js';
import { startNode } from './support/nodes.js';

const path = '/test.v1.Test/Run';

test('finishes a running call after its client has canceled many others', async () => {
  let respond!: (response: Uint8Array) => void;
  const response = new Promise<Uint8Array>((resolve) => (respond = resolve));
  const { address } = await startNode({ services: [{ name: 'test.v1.Test', methods: { Run: async () => response } }] });
  const client = new CancelingClient(address);
  const running = client.open(path).end(Buffer.alloc(5)).resume();
  for (let round = 0; round < 30 && client.goaways.length === 0; round++) await client.cancel(path, 100);
  expect(new Set(client.goaways)).toEqual(new Set([constants.NGHTTP2_NO_ERROR]));
  respond(Uint8Array.of(1));
  expect((await once(running, 'trailers'))[0]).toMatchObject({ 'grpc-status': '0' });
});

test('keeps a connection whose client cancels calls that have already finished', async () => {
  const Run: UnaryMethod = async (payload) => payload;
  const { address } = await startNode({ services: [{ name: 'test.v1.Test', methods: { Run } }] });
  const client = new CancelingClient(address);
  for (let round = 0; round < 3; round++) await client.cancelLate(path, 500);
  expect([client.goaways, client.session.destroyed]).toEqual([[], false]);
});

test('keeps streams free for unary calls that do not wait', async () => {
  const allowed: boolean[] = [];
  const Run: UnaryMethod = async (payload, signal, _caller, mayWait) => {
    allowed.push(mayWait!());
    if (allowed.at(-1) === true) await once(signal, 'abort');
    return payload;
  };
  const { address } = await startNode({ services: [{ name: 'test.v1.Test', methods: { Run } }] });
  const client = new CancelingClient(address);
  const calls = Array.from({ length: 897 }, () => client.open(path).end(Buffer.alloc(5)).resume());
  await Promise.race(calls.map(async (call) => once(call, 'trailers')));
  expect(allowed.indexOf(false)).toBe(896);
});
