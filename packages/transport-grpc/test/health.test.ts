import { EventEmitter } from 'node:events';
import { Metadata, status } from '@grpc/grpc-js';
import type { Client, Server, StatusObject } from '@grpc/grpc-js';
import { systemClock } from '@raft/core';
import { expect, test } from 'vitest';
import { until } from '../../../tests/support/until.js';
import { Health } from '../src/services/health.js';
import { startNode, tick } from './support/nodes.js';
import { rawClient, rawUnary } from './support/raw.js';

// Manually encoded grpc.health.v1 messages. The request's `service` and the response's `status` are both field 1.
const request = (service: string): Uint8Array =>
  service === '' ? new Uint8Array(0) : Buffer.concat([Buffer.of(10, service.length), Buffer.from(service)]);
const serving = Buffer.of(8, 1);
const notServing = Buffer.of(8, 2);
const serviceUnknown = Buffer.of(8, 3);

const check = (client: Client, service: string): Promise<Uint8Array> =>
  rawUnary(client, '/grpc.health.v1.Health/Check', request(service));

function watch(client: Client, service: string): { reported: Uint8Array[]; ended: Promise<StatusObject> } {
  const path = '/grpc.health.v1.Health/Watch';
  const stream = client.makeServerStreamRequest(
    path,
    Buffer.from,
    (bytes): Uint8Array => bytes,
    request(service),
    new Metadata(),
  );
  const reported: Uint8Array[] = [];
  stream.on('data', (bytes: Uint8Array) => void reported.push(bytes));
  stream.on('error', () => {});
  return { reported, ended: new Promise((resolve) => stream.on('status', resolve)) };
}

test('reports the health of the server and of each service, and NOT_FOUND for an unknown service', async () => {
  const services = [{ name: 'test.v1.Test', methods: { Run: async () => Uint8Array.of(1) } }];
  const node = await startNode({ services, onCall: (call) => call.respond(call.payload) });
  const client = rawClient(node.address);
  for (const service of ['', 'raft.v1.Peer', 'kv.v1.KV', 'test.v1.Test'])
    expect(await check(client, service)).toEqual(serving);
  await expect(check(client, 'unknown')).rejects.toMatchObject({ code: status.NOT_FOUND });
  node.transport.setServing(false);
  node.transport.setServing(false, 'kv.v1.KV');
  expect(await check(client, '')).toEqual(notServing);
  expect(await check(client, 'kv.v1.KV')).toEqual(notServing);
  expect(await check(client, 'raft.v1.Peer')).toEqual(serving);
});

test('does not report the client service if there is no call handler', async () => {
  const node = await startNode();
  await expect(check(rawClient(node.address), 'kv.v1.KV')).rejects.toMatchObject({ code: status.NOT_FOUND });
});

test('notifies watchers of each status change and of shutdown', async () => {
  const node = await startNode();
  const client = rawClient(node.address);
  const server = watch(client, '');
  const later = watch(client, 'later');
  await until(() => server.reported.length === 1 && later.reported.length === 1, 'the initial status arrives');
  node.transport.setServing(true);
  node.transport.setServing(true, 'later');
  await until(() => later.reported.length === 2, 'the change arrives');
  node.transport.setServing(false);
  await until(() => server.reported.length === 2, 'the change arrives');
  expect(server.reported).toEqual([serving, notServing]);
  await node.transport.close();
  expect(await later.ended).toMatchObject({ code: status.UNAVAILABLE });
  expect(later.reported).toEqual([serviceUnknown, serving, notServing]);
});

test('sends the latest state to a watcher that reads slowly', async () => {
  const node = await startNode();
  const { reported } = watch(rawClient(node.address), '');
  await until(() => reported.length === 1, 'the initial status arrives');
  for (const serving of [false, true, false, true]) node.transport.setServing(serving);
  await until(() => reported.length === 3, 'the changes arrive');
  expect(reported).toEqual([serving, notServing, serving]);
});

test('removes a watcher that disconnects', () => {
  const health = new Health({ isReady: undefined, clock: systemClock(), log: () => {} });
  const handlers = new Map<string, (stream: unknown) => void>();
  health.register({
    register: (path: string, handle: () => void) => void handlers.set(path, handle),
  } as unknown as Server);
  const stream = Object.assign(new EventEmitter(), {
    request: { service: 'x' },
    written: 0,
    write: () => (stream.written += 1),
  });
  handlers.get('/grpc.health.v1.Health/Watch')?.(stream);
  expect(stream.written).toBe(1);
  stream.emit('cancelled');
  health.set('x', true);
  health.close();
  expect(stream.written).toBe(1);
});

test('does not report readiness without isReady', async () => {
  const node = await startNode();
  await expect(check(rawClient(node.address), 'readiness')).rejects.toMatchObject({ code: status.NOT_FOUND });
});

test('reports readiness under its own name, and liveness under the others', async () => {
  let isReady = async (): Promise<boolean> => true;
  const node = await startNode({ isReady: () => isReady(), onCall: (call) => call.respond(call.payload) });
  const client = rawClient(node.address);
  const { reported } = watch(client, 'readiness');
  await until(() => reported.length === 1, 'the initial status arrives');
  isReady = () => Promise.reject(new Error('broken'));
  await until(() => reported.length === 2, 'the change arrives');
  expect(reported).toEqual([serving, notServing]);
  expect(node.log).toEqual(['error the readiness check failed: Error: broken']);
  expect(await check(client, 'readiness')).toEqual(notServing);
  for (const service of ['', 'kv.v1.KV']) expect(await check(client, service)).toEqual(serving);
});

test('shares one readiness check among all callers, and repeats it only on demand', async () => {
  const timers: (() => void)[] = [];
  const checks: ((isReady: boolean) => void)[] = [];
  const health = new Health({
    isReady: () => new Promise((resolve) => void checks.push(resolve)),
    clock: { ...systemClock(), setTimer: (_, task) => (timers.push(task), { cancel() {} }) },
    log: () => {},
  });
  const handlers: ((call: unknown, callback: (error: unknown, bytes: Uint8Array) => void) => void)[] = [];
  health.register({ register: (_: string, handler: never) => handlers.push(handler) } as unknown as Server);
  const responses: Uint8Array[] = [];
  const call = (): EventEmitter => {
    const made = Object.assign(new EventEmitter(), { request: { service: 'readiness' } });
    handlers[0]!(made, (_, bytes) => void responses.push(Buffer.from(bytes)));
    return made;
  };

  call();
  call();
  call().emit('cancelled');
  checks[0]!(true);
  await until(() => responses.length > 0, 'the check completes');
  call();
  expect(responses.splice(0)).toEqual([serving, serving, serving]);
  timers.shift()!();
  expect(checks).toHaveLength(1);

  // The result has expired, so this call waits. A result that arrives after shutdown is ignored.
  call();
  expect([checks.length, responses.length]).toEqual([2, 0]);
  health.close();
  checks[1]!(true);
  await tick();
  call();
  expect(responses).toEqual([notServing, notServing]);
  expect(timers).toEqual([]);
});
