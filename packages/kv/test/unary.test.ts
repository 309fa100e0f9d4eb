import { readFileSync } from 'node:fs';
import {
  InvalidArgumentError,
  NodeStoppedError,
  NotLeaderError,
  OverloadedError,
  UnknownOutcomeError,
} from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { encodeCompareAndSet, encodeDelete, encodeSet, kvUnaryService } from '../src/index.js';
import { hex } from './support/machine.js';
import { FakeNode } from './support/node.js';

const text = (value: string): Uint8Array => Buffer.from(value);

function service(options = {}): {
  node: FakeNode;
  call: (name: string, payload: Uint8Array, signal?: AbortSignal) => Promise<Uint8Array>;
} {
  const node = new FakeNode();
  const { methods } = kvUnaryService(node, options);
  return { node, call: async (name, payload, signal) => methods[name]!(payload, signal) };
}

const setRequest = kvV1.SetRequest.encode({ key: text('k'), value: text('v') }).finish();

describe('the unary service', () => {
  it('implements every unary method of kv.proto', () => {
    const { name, methods } = kvUnaryService(new FakeNode());
    expect(name).toBe('kv.v1.KV');
    const proto = readFileSync(new URL('../../../proto/kv/v1/kv.proto', import.meta.url), 'utf8');
    const unary = [...proto.matchAll(/rpc (\w+)\((?!stream)/g)].map(([, method]) => method);
    expect(new Set(Object.keys(methods))).toEqual(new Set(unary));
  });

  it('serves Set', async () => {
    const { node, call } = service();
    node.onPropose = async () => ({ type: 'set', revision: 300 });
    const answer = await call('Set', setRequest);
    expect(kvV1.SetResponse.decode(answer).revision).toBe(300);
    expect(hex(node.proposed[0]!.command)).toBe(hex(encodeSet('k', 'v')));
  });

  it.each<[kvV1.WatchRequest.$Properties, string]>([
    [{ keys: [text('a')], key: text('b') }, 'cannot be combined'],
    [{ keys: [text('a')], prefix: text('') }, 'cannot be combined'],
    [{ keys: [text('a'), text('')] }, 'the key is empty'],
    [{ keys: Array.from({ length: 65 }, () => text('a')) }, 'too many keys: 65'],
  ])('rejects a Watch with invalid keys (%#)', async (request, message) => {
    await expect(service().call('Watch', kvV1.WatchRequest.encode(request).finish())).rejects.toThrow(message);
  });

  it('serves Delete', async () => {
    const { node, call } = service();
    node.onPropose = async () => ({ type: 'delete', existed: true, revision: 4 });
    const answer = await call('Delete', kvV1.DeleteRequest.encode({ key: text('k') }).finish());
    expect(kvV1.DeleteResponse.decode(answer)).toMatchObject({ existed: true, revision: 4 });
    expect(hex(node.proposed[0]!.command)).toBe(hex(encodeDelete('k')));
  });

  it('serves CompareAndSet', async () => {
    const { node, call } = service();
    node.onPropose = async () => ({
      type: 'compareAndSet',
      swapped: false,
      current: { value: text('w'), revision: 2 },
    });
    const request = { key: text('k'), expectedRevision: 1, value: text('v') };
    const answer = kvV1.CompareAndSetResponse.decode(
      await call('CompareAndSet', kvV1.CompareAndSetRequest.encode(request).finish()),
    );
    expect(answer.swapped).toBe(false);
    expect(answer.current).toMatchObject({ found: true, value: text('w'), revision: 2 });
    expect(hex(node.proposed[0]!.command)).toBe(hex(encodeCompareAndSet('k', { revision: 1 }, 'v')));
  });

  it('serves Get and List', async () => {
    const { node, call } = service();
    node.onRead = async () => ({ type: 'get', found: { value: text('v'), revision: 1 } });
    const found = kvV1.GetResponse.decode(await call('Get', kvV1.GetRequest.encode({ key: text('k') }).finish()));
    expect(found).toMatchObject({ found: true, value: text('v'), revision: 1 });

    const items = [{ key: text('k'), value: text('v'), revision: 1 }];
    node.onRead = async () => ({ type: 'list', items, more: true });
    const page = kvV1.ListResponse.decode(await call('List', kvV1.ListRequest.encode({ limit: 1 }).finish()));
    expect(page).toMatchObject({ items, more: true });
    expect(node.reads.at(-1)!.query).toMatchObject({ type: 'list', limit: 1 });
  });

  it('returns the status', async () => {
    const { call } = service({ version: '1.2.3' });
    const status = kvV1.StatusResponse.decode(await call('Status', new Uint8Array(0)));
    expect(status).toMatchObject({ id: '1', role: 'leader', lastIndex: 10, version: '1.2.3' });
  });

  it("passes its timeout and the caller's signal to the node", async () => {
    const { node, call } = service({ defaultTimeoutMs: 321 });
    node.onPropose = async () => ({ type: 'set', revision: 1 });
    node.onRead = async () => ({ type: 'get', found: undefined });
    const { signal } = new AbortController();
    await call('Set', setRequest, signal);
    await call('Get', kvV1.GetRequest.encode({ key: text('k') }).finish(), signal);
    expect(node.proposed[0]!.options).toMatchObject({ timeoutMs: 321, signal });
    expect(node.reads[0]!.options).toMatchObject({ timeoutMs: 321, signal });
  });

  it.each([
    new NotLeaderError('2', 'host:2'),
    new OverloadedError('full'),
    new UnknownOutcomeError('deadline exceeded'),
    new NodeStoppedError('stopped', { maybeDone: true }),
  ])("rejects with the node's error: %s", async (error) => {
    const { node, call } = service();
    node.onPropose = async () => Promise.reject(error);
    node.onRead = async () => Promise.reject(error);
    await expect(call('Set', setRequest)).rejects.toBe(error);
    await expect(call('List', new Uint8Array(0))).rejects.toBe(error);
  });

  it('logs an internal error in a write and reports an unknown outcome', async () => {
    const logged: unknown[] = [];
    const { node, call } = service({
      logger: (_: unknown, __: unknown, { error }: { error: unknown }) => logged.push(error),
    });
    const bug = new TypeError('a bug');
    node.onPropose = async () => Promise.reject(bug);
    await expect(call('Set', setRequest)).rejects.toBeInstanceOf(UnknownOutcomeError);
    expect(logged).toEqual([bug]);
  });

  it.each([
    ['Set', '0a050161'],
    ['Set', '12017a'],
    ['Get', '0aff'],
    ['Get', ''],
    ['Delete', ''],
    ['CompareAndSet', '0a0161'],
    ['List', '0a'],
  ])('rejects a malformed request to %s: %s', async (name, payload) => {
    const { node, call } = service();
    await expect(call(name, Buffer.from(payload, 'hex'))).rejects.toBeInstanceOf(InvalidArgumentError);
    expect([...node.proposed, ...node.reads]).toEqual([]);
  });

  it('rejects when a replica finds the command malformed', async () => {
    const { node, call } = service();
    node.onPropose = async () => ({ type: 'malformed' });
    await expect(call('Set', setRequest)).rejects.toBeInstanceOf(InvalidArgumentError);
  });
});
