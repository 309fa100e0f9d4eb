import { describe, expect, it, vi } from 'vitest';
import type { KvClient } from '../../src/index.js';
import { watch } from '../support/outcome.js';
import { leads } from '../support/servers.js';
import { virtualCluster } from '../support/virtual-cluster.js';
import { world } from '../support/world.js';

describe('writes that are sent as transactions', () => {
  it.each<[string, (client: KvClient) => Promise<unknown>]>([
    ['ifRevision in set', (client) => client.set('k', 'v', { ifRevision: undefined } as never)],
    ['ifRevision in delete', (client) => client.delete('k', { ifRevision: undefined } as never)],
    ['lease in set', (client) => client.set('k', 'v', { lease: undefined } as never)],
    [
      'lease in a transaction',
      (client) => client.transaction({ success: [{ set: 'k', value: 'v', lease: undefined }] }),
    ],
  ])('reject an undefined %s', async (_, write) => {
    const { client, clock, servers } = world();
    const call = watch(write(client));
    await clock.settle();
    expect([call.code, servers.asked]).toEqual(['RAFT_INVALID_ARGUMENT', []]);
  });

  it('accept a revision only from the current history', async () => {
    const { run, connect, restartEmpty } = await virtualCluster();
    const { client } = connect();
    await run(client.set('other', 'v'));
    await run(client.set('other', 'v'));
    const old = await run(client.set('k', 'v'));
    await restartEmpty();
    const changed = { code: 'RAFT_HISTORY_CHANGED' };
    await expect(run(client.delete('k', { ifRevision: old.revision }))).rejects.toMatchObject(changed);
    const { revision } = await run(client.increment('n'));
    expect(revision).toBeLessThan(old.revision);
    await expect(run(client.delete('k', { ifRevision: revision }))).rejects.toMatchObject(changed);
    expect(await run(client.delete('n', { ifRevision: revision }))).toMatchObject({ succeeded: true });
  });
});

const job = (): void => {};
type Call = (client: KvClient, options: never) => Promise<unknown>;
const newCalls = Object.entries<Call>({
  getMany: (client, options) => client.getMany(['k'], options),
  deletePrefix: (client, options) => client.deletePrefix('k', options),
  increment: (client, options) => client.increment('k', 1, options),
  transaction: (client, options) => client.transaction({}, options),
  lease: (client, options) => client.lease(options),
  leases: (client, options) => client.leases(options).next(),
  revokeLease: (client, options) => client.revokeLease(1, options),
  withLock: (client, options) => client.withLock('l', job, options),
  tryWithLock: (client, options) => client.tryWithLock('l', job, options),
  once: (client, options: object) => client.once('l', job, { rememberMs: Infinity, ...options }),
  whileLeader: (client, options: object) =>
    new Promise((_, onError) => void client.whileLeader('l', job, { ...options, onError })),
});

describe('older servers', () => {
  it.each<[string, Call]>([
    ...newCalls,
    ['set with a TTL', (client) => client.set('k', 'v', { ttlMs: 1 })],
    ['a conditional delete', (client) => client.delete('k', { ifRevision: 1 })],
  ])('make %s fail fast', async (_, call) => {
    const { client, servers, clock } = world();
    for (const address of ['a', 'b', 'c']) {
      // Every release serves `get`, with which `once` starts.
      servers.on(address, ({ request, answer, fail }) =>
        request.get ? answer({ get: {} }) : fail('RAFT_CHANNEL_REFUSED', 'maybe'),
      );
    }
    const outcome = watch(call(client, {} as never));
    await clock.advance(50);
    expect(outcome.error).toMatchObject({ code: 'RAFT_CHANNEL_REFUSED', maybeDone: false });
    expect(outcome.message).toContain('upgrade all servers');
  });
});

describe('invalid arguments', () => {
  it.each(newCalls)('%s rejects an unknown option', async (name, call) => {
    const { client, servers } = world();
    await expect(call(client, { color: 'red' } as never)).rejects.toThrow(`unknown option "color" for ${name};`);
    expect(servers.asked).toEqual([]);
  });

  it.each<[string, (client: KvClient) => Promise<unknown>]>([
    ['unknown option "else" for a transaction', (client) => client.transaction({ else: [] } as never)],
    [
      'for the set operation; use ttlMs',
      (client) => client.transaction({ success: [{ set: 'k', value: '', ttl: 1 } as never] }),
    ],
    [
      'invalid operation: must have exactly one',
      (client) => client.transaction({ success: [{ get: 'k', delete: 'k' }] }),
    ],
    ['invalid comparison: must have exactly one', (client) => client.transaction({ compare: [{ key: 'k' } as never] })],
    ['invalid value: must be a string', (client) => client.transaction({ success: [{ set: 'k', value: 1 as never }] })],
    ['invalid prefix: must not be empty', (client) => client.deletePrefix('')],
    ['invalid ttlMs 0', (client) => client.set('k', 'v', { ttlMs: 0 })],
    ['cannot set both ttlMs and lease', (client) => client.set('k', 'v', { ttlMs: 1, lease: 1 })],
    ['cannot set both ifRevision and ifAbsent', (client) => client.set('k', 'v', { ifRevision: 1, ifAbsent: true })],
    ['invalid increment 0.5', (client) => client.increment('k', 0.5)],
    ['invalid ttlMs 30', (client) => client.lease({ ttlMs: 30 })],
    ['invalid lock name', (client) => client.withLock('', job)],
    ['invalid job', (client) => client.withLock('l', {} as never)],
    [
      'invalid ifInterrupted',
      (client) => client.once('l', job, { rememberMs: Infinity, ifInterrupted: 'never' as never }),
    ],
  ])('%s', async (message, call) => {
    await expect(call(world().client)).rejects.toMatchObject({
      code: 'RAFT_INVALID_ARGUMENT',
      message: expect.stringContaining(message) as string,
    });
  });

  it('existing methods warn once about an unknown option, and still run', async () => {
    const warnings: string[] = [];
    const { client, servers } = world({ logger: (_, message) => void warnings.push(message), timeout: 1 } as Parameters<
      typeof world
    >[0]);
    servers.on('a', leads);
    for (let count = 0; count < 2; count++) await client.delete('k', { timeout: 1, unset: undefined } as object);
    await client.get('k', { level: 'local', timeoutMs: 100 });
    expect(warnings).toEqual([
      'ignoring unknown option "timeout" for KvClient; use timeoutMs',
      'ignoring unknown option "timeout" for delete; use timeoutMs',
    ]);
    expect(servers.asked).toHaveLength(3);
  });

  it('warnings go to the console by default', () => {
    const emit = vi.spyOn(console, 'error').mockImplementation(() => {});
    world({ color: 'red' } as object);
    expect(emit).toHaveBeenCalledWith(expect.stringContaining('"color"'));
    emit.mockRestore();
  });
});
