import { once } from 'node:events';
import { constants } from 'node:http2';
import { expect, it } from 'vitest';
import { CancelingClient } from '../../../tests/support/canceled-calls.js';
import { schema } from '../src/wire/schema.js';
import { Client, frame, serve } from './port-support.js';

const path = '/etcdserverpb.Watch/Watch';
const watch = frame(schema.WatchRequest, {
  createRequest: { ...schema.WatchCreateRequest.create(), key: Buffer.from('k') },
});

it.each([100, 1500])('keeps a watch running while its client cancels calls, %i at a time', async (batch) => {
  const server = await serve();
  const client = new CancelingClient(server.address);
  const running = client.open(path);
  running.write(watch);
  await once(running, 'data');
  for (let count = 0; count < 3000 && client.goaways.length === 0; count += batch) await client.cancel(path, batch);
  expect(new Set(client.goaways)).toEqual(new Set([constants.NGHTTP2_NO_ERROR]));
  await Promise.all([once(running, 'data'), new Client(server).put()]);
  running.close(constants.NGHTTP2_CANCEL);
  await once(client.session, 'close');
});

it('keeps using a connection after a few cancellations and many complete calls', async () => {
  const server = await serve();
  const client = new Client(server);
  for (let n = 0; n < 100; n++) client.open('Watch/Watch').stream.close(constants.NGHTTP2_CANCEL);
  await Promise.all(Array.from({ length: 600 }, async () => client.put()));
  await Promise.all(Array.from({ length: 600 }, async () => client.sync()));
  expect(await client.put()).toMatchObject({ code: 0 });
  expect(client.session.closed).toBe(false);
});

it('keeps a watch and its connection while the client cancels calls that have already finished', async () => {
  const server = await serve();
  const client = new CancelingClient(server.address);
  const running = client.open(path);
  running.write(watch);
  await once(running, 'data');
  for (let round = 0; round < 3; round++) await client.cancelLate('/etcdserverpb.Maintenance/Alarm', 500);
  expect(client.goaways).toEqual([]);
  await Promise.all([once(running, 'data'), new Client(server).put()]);
});
