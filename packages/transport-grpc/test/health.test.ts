import { EventEmitter } from 'node:events';
import { Metadata, status } from '@grpc/grpc-js';
import type { Client, Server, StatusObject } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { Health } from '../src/services/health.js';
import { startNode, until } from './support/nodes.js';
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
  const health = new Health();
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
