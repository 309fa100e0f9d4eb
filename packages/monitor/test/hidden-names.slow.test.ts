import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { defineTables, table } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { expect, it, onTestFinished } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { isLocal } from '../src/access.js';
import { hideInReport, hideInStatus } from '../src/hide-names.js';
import { monitor } from '../src/index.js';
import type { MonitorOptions } from '../src/index.js';
import { createHandler } from '../src/routes.js';
import { listen, request } from './support.js';

skipStalls();

const proxied = { 'x-forwarded-for': '192.0.2.7' };
const secretsIn = (body: string): string[] => [...new Set(body.match(/secret_[a-z]+/g))].toSorted();

async function firstEvent(response: IncomingMessage): Promise<string> {
  let event = '';
  for await (const chunk of response) if ((event += String(chunk)).includes('\n\n')) break;
  return event;
}

it('hides names from the network unless it has tokens or is insecure', async () => {
  const tables = { secret_table: table<object>() };
  const stateMachine = defineTables({ version: 1, tables, commands: {}, queries: {} });
  const cluster = await joinCluster({ ephemeral: true, owner: 'secret_owner', stateMachine, logger() {} });
  onTestFinished(() => cluster.close());
  await cluster.ready();
  await cluster.kv.lock('secret_lock');
  await expect(
    cluster.kv.once('secret_job', () => Promise.reject(new Error('secret_error')), { rememberMs: Infinity }),
  ).rejects.toThrow('secret_error');

  async function read(options: MonitorOptions, headers: Record<string, string>): Promise<string[]> {
    const address = await listen(monitor(cluster, { showNames: true, ...options }));
    const get = (path: string) => request(address, path, headers);
    const responses = await Promise.all(['/status', '/metrics', '/healthz', '/readyz'].map(get));
    expect(responses.map(({ statusCode }) => statusCode)).toEqual([200, 200, 200, 200]);
    // A local viewer shares the stream.
    const local = await request(address, '/events');
    const bodies = await Promise.all([...responses.map((each) => text(each)), get('/events').then(firstEvent)]);
    local.destroy();
    expect(bodies[1]).toContain('raft_kv_locks 1');
    expect(bodies[4]).toContain('"lockCount":1');
    return secretsIn(bodies.join('\n'));
  }

  const all = ['secret_error', 'secret_job', 'secret_lock', 'secret_owner', 'secret_table'];
  expect(await read({}, proxied)).toEqual([]);
  expect(await read({}, {})).toEqual(all);
  expect(await read({ insecure: true }, proxied)).toEqual(all);
  const tokens = () => ({ name: 'prometheus', role: 'read' }) as const;
  expect(await read({ tokens }, { ...proxied, authorization: 'Bearer any' })).toEqual(all);
});

it("hides the members' labels and errors", () => {
  const errors = { autoCheckError: 'secret_check', stateMachineVersion: { error: 'secret_migration' } };
  const member = { id: '1', label: 'secret_label' };
  const status = hideInStatus({ ...errors, members: [member] } as never);
  const report = hideInReport({ nodes: [{ ...member, status: { autoCheckError: 'secret_check' } }] } as never);
  expect(secretsIn(JSON.stringify([status, report]))).toEqual([]);
  expect([status, report]).toMatchObject([{ hidesNames: true, members: [{ id: '1' }] }, { hidesNames: true }]);
});

it('hides the message of an internal error', async () => {
  const address = await listen(createHandler({ status: () => Promise.reject(new Error('secret_key')) } as never, {}));
  const read = async (headers = {}) => secretsIn(await text(await request(address, '/status', headers)));
  expect([await read(), await read(proxied)]).toEqual([['secret_key'], []]);
});

it.each([
  ['127.0.0.1', { host: 'localhost:7101' }, true],
  ['::1', { host: '[::1]:7101' }, true],
  ['::ffff:127.0.0.1', { host: '0.0.0.0:7101' }, true],
  ['127.0.0.1', {}, true],
  ['192.0.2.7', { host: 'localhost:7101' }, false],
  ['::ffff:192.0.2.7', {}, false],
  [undefined, { host: 'localhost' }, false],
  ['127.0.0.6', { host: '192.0.2.1:7101' }, false],
  ['127.0.0.1', { host: '127.example.org' }, false],
  ['127.0.0.1', { host: 'localhost', forwarded: 'for=192.0.2.7' }, false],
])('a request from %s with %j is local: %s', (remoteAddress, headers, expected) => {
  expect(isLocal({ socket: { remoteAddress }, headers } as never)).toBe(expected);
});
