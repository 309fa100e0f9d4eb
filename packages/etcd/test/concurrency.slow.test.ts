import { once } from 'node:events';
import { expect, it } from 'vitest';
import type { EtcdOptions } from '../src/index.js';
import { schema } from '../src/wire/schema.js';
import { Client, frame, messages, post, serve } from './port-support.js';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const name = base64('job');

async function scene(options: Partial<EtcdOptions> = {}) {
  const server = await serve(options);
  const call = async (path: string, body: object, signal?: AbortSignal) =>
    (await post(server, `/v3/${path}`, body, { signal })).body;
  const contenders = async () =>
    Number((await call('kv/range', { key: name, range_end: base64('joc') }))['count'] ?? 0);
  const grant = async () => (await call('lease/grant', { TTL: 600 }))['ID'] as string;
  /** Resolves once the call is in the queue. */
  async function queue(lease: string, path = 'lock/lock', value = '') {
    const cancel = new AbortController();
    const key = base64(`job/${BigInt(lease).toString(16)}`);
    const version = async () =>
      ((await call('kv/range', { key }))['kvs'] as { version: string }[] | undefined)?.[0]?.version;
    const before = await version();
    const turn = call(path, { name, lease, value: base64(value) }, cancel.signal).catch(() => ({ canceled: true }));
    await expect.poll(version).not.toBe(before);
    return { lease, key, turn, cancel };
  }
  return { server, call, contenders, grant, queue };
}

it('passes a lock on in order, and never to a waiter whose lease has ended', async () => {
  const { call, grant, queue } = await scene();
  const [holder, expired, next] = [await queue(await grant()), await queue(await grant()), await queue(await grant())];
  expect(await holder.turn).toMatchObject({ key: holder.key });
  await call('lease/revoke', { ID: expired.lease });
  expect(await expired.turn).toMatchObject({ message: 'mutex: session is expired' });
  const { header } = await call('lock/unlock', { key: holder.key });
  expect(await next.turn).toMatchObject({ key: next.key, header });
});

it('removes a canceled waiter, unless its client has retried', async () => {
  const { call, contenders, grant, queue } = await scene();
  const [holder, abandoned, canceled] = [
    await queue(await grant()),
    await queue(await grant()),
    await queue(await grant()),
  ];
  const retried = await queue(abandoned.lease);
  abandoned.cancel.abort();
  await abandoned.turn;
  canceled.cancel.abort();
  await expect.poll(contenders).toBe(2);
  await call('lock/unlock', { key: holder.key });
  expect(await retried.turn).toMatchObject({ key: retried.key });
});

it('tells a waiter to retry when the server stops', async () => {
  const { server, grant, queue } = await scene();
  const [, waiter] = [await queue(await grant()), await queue(await grant())];
  await server.close();
  expect(await waiter.turn).toMatchObject({ code: 14 });
});

it('gives a lock without a lease one of 60 seconds', async () => {
  const { call } = await scene();
  const { key } = await call('lock/lock', { name });
  const ID = String(
    BigInt(
      `0x${Buffer.from(key as string, 'base64')
        .toString()
        .slice(4)}`,
    ),
  );
  expect(await call('lease/timetolive', { ID })).toMatchObject({ grantedTTL: '60' });
});

it('lets an observer see each value of each leader', async () => {
  const { server, call, grant, queue } = await scene();
  const { stream } = new Client(server).open('', { ':path': '/v3electionpb.Election/Observe' });
  const observed = messages(
    stream.end(frame(schema.CampaignRequest, { name: Buffer.from('job') })),
    schema.LeaderResponse,
  );
  const next = async () =>
    Buffer.from(((await observed.next()).value as { kv: { value: Buffer } }).kv.value).toString();
  const first = await queue(await grant(), 'election/campaign', 'first');
  expect(await next()).toBe('first');
  await queue(await grant(), 'election/campaign', 'second');
  const { leader } = (await first.turn) as { leader: object };
  for (const value of ['a', 'b']) await call('election/proclaim', { leader, value: base64(value) });
  await call('election/resign', { leader });
  expect([await next(), await next(), await next()]).toEqual(['a', 'b', 'second']);
  expect(await call('election/proclaim', { leader })).toMatchObject({ message: 'election: not leader' });
});

it.each([
  { limits: { maxClientReplyBytes: 1024 * 1024 }, sent: 270, admitted: 270 },
  { limits: { maxClientRequests: 8 }, sent: 10, admitted: 7 },
  { limits: { maxClientRequestBytes: 8192 }, sent: 10, admitted: 6 },
])('serves an Unlock on a connection that is full of waiters: $limits', async ({ limits, sent, admitted }) => {
  const { server, contenders, grant, queue } = await scene({ limits });
  const holder = await queue(await grant());
  const client = new Client(server);
  await client.sync();
  const call = async (method: string, body: Buffer) => client.call('', body, { ':path': `/v3lockpb.Lock/${method}` });
  const waiters = Array.from({ length: sent }, async () =>
    call('Lock', frame(schema.CampaignRequest, { name: Buffer.from('job') })),
  );
  await expect.poll(contenders, { timeout: 20_000 }).toBe(1 + admitted);
  for (const refused of waiters.splice(admitted)) expect(await refused).toMatchObject({ code: 8 });
  expect(await call('Unlock', frame(schema.UnlockRequest, { key: Buffer.from(holder.key, 'base64') }))).toMatchObject({
    code: 0,
  });
  expect(await Promise.race(waiters)).toMatchObject({ code: 0 });
});

it('serves an Unlock on a connection that is full of renewal streams', async () => {
  const { server, grant, queue } = await scene({ limits: { maxClientRequests: 16 } });
  const lease = await grant();
  const holder = await queue(lease);
  const client = new Client(server);
  await client.sync();
  const renew = async () => {
    const { stream, outcome } = client.open('Lease/LeaseKeepAlive');
    stream.write(frame(schema.LeaseRequest, { id: BigInt(lease) }));
    return Promise.race([once(stream, 'data').then(() => 'renewed'), outcome.finally(() => stream.close())]);
  };
  for (let streams = 0; streams < 15; streams++) expect(await renew()).toBe('renewed');
  expect(await renew()).toMatchObject({ code: 8 });
  // Node.js still counts the refused stream if its reset arrives in the same read as the next request.
  await new Promise((resolve) => setImmediate(() => client.session.ping(resolve)));
  const unlock = frame(schema.UnlockRequest, { key: Buffer.from(holder.key, 'base64') });
  expect(await client.call('', unlock, { ':path': '/v3lockpb.Lock/Unlock' })).toMatchObject({ code: 0 });
});
