import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { type Logger, OverloadedError, UnknownOutcomeError } from '@raft/core';
import { KvMemory, type KvNode, type KvRole } from '@raft/kv';
import { Etcd3 } from 'etcd3';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { schema, type TxnRequest } from '../src/wire/schema.js';
import { Client, frame, messages, post, serve, startStore } from './port-support.js';

skipStalls();

const key = Buffer.from('k');
const k = key.toString('base64');
const ok = { code: 0, message: '' };
const range = frame(schema.RangeRequest, { key });
const watch = frame(schema.WatchRequest, { createRequest: { ...schema.WatchCreateRequest.create(), key } });

/** A server at command version 2 whose node's `propose` the test controls. */
async function serveWithSpy(options?: Parameters<typeof serve>[0]) {
  const node: KvNode = await startStore();
  const server = await serve(options, node);
  const client = new Client(server);
  await client.call('KV/Range', range);
  const real = node.propose.bind(node);
  const propose = vi.spyOn(node, 'propose');
  const hold = (): (() => void) => {
    let release!: () => void;
    const released = new Promise<void>((resolve) => (release = resolve));
    propose.mockImplementation(async (...args) => released.then(async () => real(...args)));
    return release;
  };
  return { node, server, client, propose, hold };
}

describe('protocols', () => {
  it('serves gRPC, and JSON over HTTP/1.1 and HTTP/2, on one port', async () => {
    const server = await serve();
    const client = new Client(server);
    expect(await client.put()).toEqual(ok);
    const expected = { count: '1', kvs: [{ key: k, value: 'dg==', version: '1' }] };
    expect(await post(server, '/v3/kv/range', { key: k })).toMatchObject({ status: 200, body: expected });
    const stream = client.session.request({ ':method': 'POST', ':path': '/v3/kv/range' });
    expect(await json(stream.end(`{"key":"${k}","sortOrder":"DESCEND","unknown":"}\\""}`))).toMatchObject(expected);
    expect((await post(server, '/version', '', { method: 'GET' })).body).toMatchObject({ etcdserver: '3.5.13' });
    expect(await post(server, '/health', '', { method: 'GET' })).toMatchObject({
      status: 200,
      body: { health: 'true' },
    });
  });

  it('streams JSON in both directions, however the objects are split', async () => {
    const server = await serve();
    const sending = request(`${server.url}/v3/watch`, { method: 'POST', agent: false });
    sending.write(`{"create_request":{"key":"${k}"}} {"create_request":{"watch_id":"9007199254740993",`);
    const [response] = (await once(sending, 'response')) as [NodeJS.ReadableStream];
    const lines = createInterface(response)[Symbol.asyncIterator]();
    const next = async (): Promise<unknown> => JSON.parse((await lines.next()).value as string);
    expect(await next()).toMatchObject({ result: { created: true } });
    sending.end('"key":"eA=="}}\n');
    expect(await next()).toMatchObject({ result: { created: true, watch_id: '9007199254740993' } });
    await post(server, '/v3/kv/put', { key: k });
    expect(await next()).toMatchObject({ result: { events: [{ kv: { key: k } }] } });
    await server.close();
    expect(await next()).toMatchObject({ error: { grpc_code: 14, message: 'etcdserver: server stopped' } });
  });

  it('names the cause of a bad request', async () => {
    const server = await serve();
    const deep = `${'{"success":[{"request_txn":'.repeat(100)}{}${'}]}'.repeat(100)}`;
    for (const [path, body, status, message] of [
      ['/v3/kv/put', '[]', 400, 'not a JSON object'],
      ['/v3/kv/put', '{"key"', 400, 'truncated'],
      ['/v3/kv/put', '{key}', 400, 'not valid JSON'],
      ['/v3/kv/put', { key: 'a b!' }, 400, 'invalid key: must be base64'],
      ['/v3/kv/put', { key: k, lease: '1.5' }, 400, 'invalid lease'],
      ['/v3/kv/put', '', 400, 'etcdserver: key is not provided'],
      ['/v3/kv/txn', deep, 400, 'nested too deeply'],
      ['/v3/lease/grant', { ID: 7 }, 501, 'cannot choose a lease ID'],
      ['/v3/lease/grant', { TTL: 1e10 }, 400, 'too large lease TTL'],
      ['/v3/cluster/member/add', {}, 501, 'raft-client members'],
      ['/v2/keys', {}, 404, 'POST /v3/'],
    ] as const) {
      const expected = { status, body: { message: expect.stringContaining(message) as string } };
      expect(await post(server, path, body)).toMatchObject(expected);
    }
    const client = new Client(server);
    expect(await client.call('KV/Put', range.subarray(0, 6))).toEqual({ code: 3, message: 'the request is truncated' });
    expect(await client.call('KV/Put', Buffer.from([0, 0, 0, 0, 1, 10]))).toMatchObject({ code: 3 });
    expect(await client.call('KV/Put', Buffer.from([1, 0, 0, 0, 0]))).toMatchObject({ code: 12 });
    expect((await client.call('Maintenance/HashKV')).message).toContain('raft-client check');
    expect(await client.put()).toEqual(ok);
  });
});

describe('leases', () => {
  it('grants, renews, lists and revokes a lease with its keys', async () => {
    const server = await serve();
    const { ID } = (await post(server, '/v3/lease/grant', { TTL: 100 })).body;
    await post(server, '/v3/kv/put', { key: k, lease: ID });
    const { body } = await post(server, '/v3/lease/timetolive', { ID, keys: true });
    expect(body).toMatchObject({ ID, grantedTTL: '100', keys: [k], TTL: expect.stringMatching(/^9\d$/) as string });
    expect((await post(server, '/v3/lease/keepalive', { ID })).body).toMatchObject({ result: { ID, TTL: '100' } });
    expect((await post(server, '/v3/lease/leases')).body).toMatchObject({ leases: [{ ID }] });
    expect(await post(server, '/v3/lease/revoke', { ID })).toMatchObject({ status: 200 });
    expect((await post(server, '/v3/kv/range', { key: k })).body).not.toHaveProperty('kvs');
    expect((await post(server, '/v3/lease/timetolive', { ID })).body).toMatchObject({ TTL: '-1' });
    expect(await post(server, '/v3/lease/revoke', { ID })).toMatchObject({ status: 404, body: { code: 5 } });
    expect((await post(server, '/v3/lease/grant', { TTL: -1 })).body).toMatchObject({ TTL: '2' });
  });

  it('batches renewals, responds in order, and echoes unknown ids exactly', async () => {
    const { server, client, propose } = await serveWithSpy();
    const id = Number((await post(server, '/v3/lease/grant', { TTL: 100 })).body['ID']);
    const ids = [...Array.from({ length: 200 }, () => id), 2n ** 62n + 1n, -5, id + 1000];
    const { stream } = client.open('Lease/LeaseKeepAlive');
    stream.end(Buffer.concat(ids.map((each) => frame(schema.LeaseRequest, { id: each }))));
    const responses = [];
    for await (const response of messages(stream, schema.LeaseResponse)) responses.push([response.id, response.ttl]);
    expect(responses).toEqual(ids.map((each) => [each, each === id ? 100 : 0]));
    expect(propose.mock.calls.length).toBeLessThan(20);
  });
});

describe('access', () => {
  function tokenTable() {
    const grants = new Map<string, { name: string; role: KvRole | undefined }>([
      ['reader', { name: 'r', role: 'read' }],
      ['writer', { name: 'w', role: 'write' }],
    ]);
    return { grants, tokens: (token: string) => grants.get(token) };
  }

  it('requires a token for every method, and the write role to change anything', async () => {
    const server = await serve(tokenTable());
    const client = new Client(server);
    const writes = [
      'KV/Put',
      'KV/DeleteRange',
      'KV/Compact',
      'Lease/LeaseGrant',
      'Lease/LeaseRevoke',
      'Lease/LeaseKeepAlive',
    ];
    const reads = [
      'KV/Range',
      'KV/Txn',
      'Watch/Watch',
      'Lease/LeaseTimeToLive',
      'Lease/LeaseLeases',
      'Maintenance/Status',
      'Maintenance/Alarm',
      'Cluster/MemberList',
    ];
    for (const name of [...reads, ...writes]) {
      expect(await client.call(name)).toEqual({ code: 3, message: 'etcdserver: user name is empty' });
      expect(await client.call(name, undefined, { token: 'x' })).toEqual({
        code: 16,
        message: 'etcdserver: invalid auth token',
      });
    }
    for (const name of writes)
      expect(await client.call(name, undefined, { token: 'reader' })).toMatchObject({ code: 7 });
    const requestPut = { ...schema.PutRequest.create(), key };
    const txn = frame(schema.TxnRequest, { failure: [{ requestPut }] as unknown as TxnRequest['failure'] });
    expect(await client.call('KV/Txn', txn, { token: 'reader' })).toMatchObject({ code: 7 });
    expect(await client.call('KV/Txn', txn, { token: 'writer' })).toEqual(ok);
    expect(await client.put()).toMatchObject({ code: 3 });
  });

  it('accepts a token as the password', async () => {
    const logger = vi.fn<Logger>();
    const server = await serve({ ...tokenTable(), logger });
    const authenticate = async (password: string) => post(server, '/v3/auth/authenticate', { name: 'any', password });
    expect(await authenticate('wrong')).toMatchObject({ status: 400 });
    expect(logger.mock.lastCall?.[1]).toMatch(/from 127\.0\.0\.1:\d+: the etcd password/);
    const headers = { authorization: (await authenticate('writer')).body['token'] as string };
    expect(await post(server, '/v3/kv/put', { key: k }, { headers })).toMatchObject({ status: 200 });
    expect(await post(server, '/v3/kv/put', { key: k })).toMatchObject({ status: 400 });
    expect(await new Client(server).put(undefined, { token: ['writer', 'writer'] })).toEqual(ok);
  });

  it('sends no more events once a token is revoked', async () => {
    const { grants, tokens } = tokenTable();
    const client = new Client(await serve({ tokens }));
    const { stream, outcome } = client.open('Watch/Watch', { token: 'reader' });
    stream.write(watch);
    const responses = messages(stream, schema.WatchResponse);
    await responses.next();
    grants.get('reader')!.role = undefined;
    await client.put(undefined, { token: 'writer' });
    expect(await responses.next()).toMatchObject({ done: true });
    expect(await outcome).toMatchObject({ code: 16 });
  });

  it('rejects writes from a web page, also after DNS rebinding', async () => {
    const server = await serve();
    for (const headers of [{ origin: 'null' }, { origin: 'http://page.test', host: 'page.test' }]) {
      expect(await post(server, '/v3/kv/put', { key: k }, { headers })).toMatchObject({ status: 403 });
    }
    expect(await post(server, '/v3/lease/grant', '', { method: 'GET' })).toMatchObject({ status: 405 });
    expect(await new Client(server).put(undefined, { origin: 'https://page.test' })).toMatchObject({ code: 7 });
    expect((await post(server, '/v3/kv/range', { key: k })).body).not.toHaveProperty('kvs');
  });

  it('requires a client certificate for both protocols, and follows a rotation', async () => {
    const [first, second] = [makeAuthority('first'), makeAuthority('second')];
    const tls = { ...first.issue('1') };
    const server = await serve({ tls });
    const credentials = first.issue('client');
    expect(await new Client(server, credentials).put()).toEqual(ok);
    const http1 = { ...credentials, ALPNProtocols: ['http/1.1'] };
    expect(await post(server, '/v3/kv/put', { key: k }, http1)).toMatchObject({ status: 200 });
    for (const other of [{ ca: first.ca }, { ...second.issue('client'), ca: first.ca }]) {
      expect(await new Client(server, other).put()).toMatchObject({ code: -1 });
    }
    await expect(post({ url: `http://${server.address}` }, '/v3/kv/put', { key: k })).rejects.toThrow(
      /hang up|ECONNRESET/,
    );
    Object.assign(tls, second.issue('1'));
    expect(await new Client(server, second.issue('client')).put()).toEqual(ok);
  });

  it('does not start with TLS that authenticates no one', async () => {
    const tls = { ...makeAuthority('ca').issue('1'), clientAuth: 'token' as const };
    await expect(serve({ tls })).rejects.toThrow('requires tokens');
  });
});

describe('outcomes', () => {
  it('does not make the npm client retry a write with an unknown outcome', async () => {
    const { server, propose } = await serveWithSpy();
    const etcd = new Etcd3({ hosts: server.url });
    onTestFinished(() => etcd.close());
    propose.mockRejectedValueOnce(new UnknownOutcomeError('the leader changed'));
    await expect(etcd.put('k').value('v').exec()).rejects.toThrow('unknown outcome');
    expect(propose).toHaveBeenCalledTimes(1);
    propose.mockRejectedValueOnce(new OverloadedError('shed'));
    await etcd.put('k').value('v').exec();
    expect(propose).toHaveBeenCalledTimes(3);
  });

  it('gives the node less time than the client waits', async () => {
    const { client, propose } = await serveWithSpy();
    await client.put(undefined, { 'grpc-timeout': '20S' });
    const timeoutMs = propose.mock.lastCall?.[1]?.timeoutMs;
    expect(timeoutMs).toBeGreaterThan(5000);
    expect(timeoutMs).toBeLessThanOrEqual(18_000);
  });

  it('on close, finishes running writes or reports their outcome as unknown', async () => {
    const { server, client, propose, hold } = await serveWithSpy();
    hold();
    const stuck = client.put();
    await vi.waitFor(() => expect(propose).toHaveBeenCalledTimes(1));
    const release = hold();
    const running = client.put();
    await vi.waitFor(() => expect(propose).toHaveBeenCalledTimes(2));
    const closing = server.close();
    expect(await client.put()).toEqual({ code: 14, message: 'etcdserver: server stopped' });
    release();
    expect(await running).toEqual(ok);
    expect(await stuck).toMatchObject({ code: 15 });
    await closing;
  });
});

describe('limits', () => {
  it('rejects requests that are too large or do not fit in memory, but still deletes', async () => {
    const memory = new KvMemory({ limitBytes: 1_000_000, logger: () => {} });
    const server = await serve({ memory });
    const client = new Client(server);
    expect(await client.put(Buffer.alloc(2_000_000))).toEqual({ code: 3, message: 'etcdserver: request is too large' });
    const stream = client.session.request({ ':method': 'POST', ':path': '/v3/kv/put' });
    expect(await json(stream.end(`{"key":"${'A'.repeat(3_000_000)}"}`))).toMatchObject({
      error: 'etcdserver: request is too large',
    });
    expect(await client.put(Buffer.alloc(1_000_000))).toEqual({
      code: 8,
      message: 'etcdserver: mvcc: database space exceeded',
    });
    expect(await client.call('KV/DeleteRange', range)).toEqual(ok);
  });

  it('holds back requests beyond maxClientRequestBytes, also after a cancellation', async () => {
    const { client, propose, hold } = await serveWithSpy({ limits: { maxClientRequestBytes: 1024 } });
    const release = hold();
    const { stream } = client.open('KV/Put');
    stream.end(frame(schema.PutRequest, { key }));
    await vi.waitFor(() => expect(propose).toHaveBeenCalled());
    stream.close(8);
    const puts = Array.from({ length: 10 }, async (_, n) => client.put(Buffer.alloc(n * 20_000)));
    await client.sync();
    await client.sync();
    expect(propose).toHaveBeenCalledTimes(1);
    release();
    expect(await Promise.all(puts)).toEqual(puts.map(() => ok));
  });

  it('builds no more large responses while a client does not read them', async () => {
    const { node, client } = await serveWithSpy({ limits: { maxClientReplyBytes: 1_000_000 } });
    await client.put(Buffer.alloc(300_000));
    const read = vi.spyOn(node, 'read');
    const calls = Array.from({ length: 30 }, () => client.open('KV/Range'));
    for (const { stream } of calls) stream.end(range);
    for (let round = 0; round < 40; round++) await client.sync();
    const copies = read.mock.calls.filter(([, options]) => options?.level === 'local');
    expect(copies.length).toBeGreaterThan(0);
    expect(copies.length).toBeLessThanOrEqual(4);
    for (const { stream } of calls) stream.resume();
    expect(await Promise.all(calls.map(async ({ outcome }) => outcome))).toEqual(calls.map(() => ok));
  });

  it('holds back responses that are much larger than estimated', async () => {
    const { node, client } = await serveWithSpy({ limits: { maxClientReplyBytes: 8_000_000 } });
    for (let n = 0; n < 4; n++)
      await client.call(
        'KV/Put',
        frame(schema.PutRequest, { key: Buffer.from(`k${n}`), value: Buffer.alloc(1_000_000) }),
      );
    const read = vi.spyOn(node, 'read');
    const calls = Array.from({ length: 16 }, () => client.open('KV/Range'));
    for (const { stream } of calls) stream.end(frame(schema.RangeRequest, { key, rangeEnd: Buffer.from('l') }));
    for (let round = 0; round < 40; round++) await client.sync();
    const copies = read.mock.calls.filter(([query]) => (query.type as string) === 'etcdLargeRead');
    expect(copies.length).toBeGreaterThan(0);
    expect(copies.length).toBeLessThanOrEqual(4);
    for (const { stream } of calls) stream.resume();
    expect(await Promise.all(calls.map(async ({ outcome }) => outcome))).toEqual(calls.map(() => ok));
  });

  it('does not list the keys of a very large lease', async () => {
    const server = await serve();
    const { ID } = (await post(server, '/v3/lease/grant', { TTL: 100 })).body;
    for (let n = 0; n < 80; n++) {
      const success = Array.from({ length: 128 }, (_, at) => ({ request_put: { key: btoa(`${n}/${at}`), lease: ID } }));
      await post(server, '/v3/kv/txn', { success });
    }
    expect((await post(server, '/v3/lease/timetolive', { ID, keys: true })).body['message']).toContain('too many keys');
    expect(await post(server, '/v3/lease/timetolive', { ID })).toMatchObject({ status: 200 });
  });

  it('resumes a watch without a gap after its client was slow', async () => {
    const server = await serve();
    const [slow, writer] = [new Client(server), new Client(server)];
    const { stream } = slow.open('Watch/Watch');
    stream.write(watch);
    const responses = messages(stream, schema.WatchResponse);
    await responses.next();
    for (let n = 0; n < 20; n++) await writer.put(Buffer.alloc(100_000));
    const versions: unknown[] = [];
    for await (const { events } of responses) {
      versions.push(...events.map((event) => (event as { kv: { version: number } }).kv.version));
      if (versions.length >= 20) break;
    }
    expect(versions).toEqual(Array.from({ length: 20 }, (_, n) => n + 1));
  });

  it('refuses clients beyond maxClients, and does not count those without a token', async () => {
    const tokens = (token: string) => (token === 't' ? { name: 't', role: 'write' as const } : undefined);
    const server = await serve({ tokens, limits: { maxClients: 1, maxClientRequests: 7 } });
    await new Client(server).put();
    const client = new Client(server);
    expect(await client.put(undefined, { token: 't' })).toEqual(ok);
    expect(client.session.remoteSettings.maxConcurrentStreams).toBe(7);
    expect((await new Client(server).put(undefined, { token: 't' })).message).toContain('too many connections');
  });

  it('times out a silent connection and an incomplete request', async () => {
    const server = await serve({ limits: { handshakeTimeoutMs: 500, silenceTimeoutMs: 50 } });
    const closed = once(connect(Number(server.address.split(':')[1]), '127.0.0.1').resume(), 'close');
    const { stream, outcome } = new Client(server).open('KV/Range');
    stream.write(range.subarray(0, 6));
    expect(await outcome).toMatchObject({ code: 4 });
    await closed;
  });
});
