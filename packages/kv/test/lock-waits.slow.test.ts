import { type Caller, startNode } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { type KvGrant, kvService, type KvServiceOptions, KvStateMachine, kvUnaryService } from '../src/index.js';
import { LockChanges } from '../src/state-machine/lock-changes.js';
import { ask, type Asked, settled } from './support/node.js';

skipStalls();

const poll = { timeout: 60_000, interval: 5 };

/** Starts three nodes. Commands go to the leader, and WaitForLock requests to a follower. */
async function cluster(options: KvServiceOptions = {}) {
  const network = memoryNetwork();
  const bootstrap = { 1: 'node-1', 2: 'node-2', 3: 'node-3' };
  const nodes = await Promise.all(
    Object.entries(bootstrap).map(([id, address]) => {
      const transport = network.transport({ nodeId: id, address });
      const timing = { heartbeatIntervalMs: 30, electionTimeoutMs: { min: 400, max: 800 } };
      return startNode({
        id,
        bootstrap,
        transport,
        storage: memoryStorage(),
        stateMachine: new KvStateMachine(),
        ...timing,
      });
    }),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  await vi.waitUntil(() => nodes.every((node) => node.status().commandVersion === 5), poll);
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  const follower = nodes.find((node) => node !== leader)!;
  const reads = vi.spyOn(follower, 'read');
  const service = kvService(follower, options);
  const propose = (command: kvV1.Command.$Properties) => leader.propose(kvV1.Command.encode(command).finish());
  const wait = (lease: number, waitMs = 30_000, caller?: Caller): Asked =>
    ask(service, kvV1.Request.encode({ timeoutMs: 60_000, waitForLock: { lease, waitMs } }).finish(), caller);
  return {
    network,
    follower,
    wait,
    service,
    reads,
    /** Returns the types of the queries that the follower has served since the last call. */
    takeQueries: () => reads.mock.calls.splice(0).map(([query]) => query.type),
    async grant(lock: string): Promise<number> {
      return ((await propose({ grantLease: { ttlMs: 60_000, lock: Buffer.from(lock) } })) as unknown as { id: number })
        .id;
    },
    async compact(): Promise<void> {
      leader.configure({ retainedEntries: 0 });
      await leader.snapshot();
    },
    revoke: (id: number) => propose({ revokeLease: { id } }),
    /** Resolves once the follower has applied all commands, and earlier requests have ended or are waiting. */
    async idle(): Promise<void> {
      await follower.barrier();
      await settled();
    },
  };
}

const stateOf = ({ response }: Asked): unknown => response?.error?.code ?? response?.waitForLock?.holdsLock;
const outcome = async (call: Asked): Promise<unknown> => (await vi.waitUntil(() => call.ends > 0, poll), stateOf(call));

it('wakes only the next lease in the queue, and fails a waiter whose lease ends', async () => {
  const { grant, revoke, wait, idle } = await cluster();
  const ids = [await grant('a'), await grant('a'), await grant('a'), await grant('a')];
  // The follower may not have applied the last grant yet.
  const calls = ids.map((id) => wait(id));
  await idle();
  expect(calls.map(stateOf)).toEqual([true, undefined, undefined, undefined]);
  await revoke(ids[2]!);
  await idle();
  expect(calls.map(stateOf)).toEqual([true, undefined, 'RAFT_LEASE_NOT_FOUND', undefined]);
  await revoke(ids[0]!);
  await idle();
  expect(calls.map(stateOf)).toEqual([true, true, 'RAFT_LEASE_NOT_FOUND', undefined]);
  expect(await outcome(wait(ids[0]!))).toBe('RAFT_LEASE_NOT_FOUND');
  expect(await outcome(wait(await grant('')))).toBe('RAFT_INVALID_ARGUMENT');
});

it('reads one lease per handoff, however many requests wait', async () => {
  const { grant, revoke, wait, idle, takeQueries } = await cluster();
  const ids = await Promise.all(Array.from({ length: 200 }, (_, at) => grant(`lock ${at % 50}`)));
  const calls = ids.map((id) => wait(id));
  await idle();
  // The first handoff makes the service catch up with the grants above.
  await revoke(ids[1]!);
  await idle();
  takeQueries();
  await revoke(ids[0]!);
  expect(await outcome(calls[50]!)).toBe(true);
  expect(takeQueries().filter((type: string) => type === 'lease')).toHaveLength(1);
});

it('needs no ReadIndex round for a lease that it has applied, unless it has no leader', async () => {
  const { grant, wait, idle, reads, network, follower, service } = await cluster();
  const [holder, next] = [await grant('a'), await grant('a')];
  await idle();
  reads.mockClear();
  expect([await outcome(wait(holder)), await outcome(wait(next, 0))]).toEqual([true, false]);
  expect(reads.mock.calls.map(([, options]) => options?.level)).toEqual(['local', 'local', 'local']);
  network.isolate(follower.id);
  await vi.waitUntil(() => follower.status().leaderId === undefined, poll);
  const request = kvV1.Request.encode({ timeoutMs: 50, forward: true, waitForLock: { lease: holder } }).finish();
  expect(await outcome(ask(service, request))).toBe('RAFT_TIMEOUT');
});

it('reports that changes were lost when a reader is too far behind', () => {
  const changes = new LockChanges();
  const ids = Array.from({ length: 4097 }, (_, at) => at + 1);
  for (const id of ids) changes.add(id);
  expect([changes.since(0).leases, changes.since(1).leases]).toEqual([undefined, ids.slice(1)]);
});

it('sees a handoff that arrives in a snapshot', async () => {
  const { grant, revoke, wait, idle, network, follower, compact } = await cluster();
  const [holder, next] = [await grant('a'), await grant('a')];
  const call = wait(next);
  await idle();
  const installed = vi.fn();
  follower.on('snapshot', installed);
  // Heartbeats still arrive, so the follower keeps its leader.
  const unblock = network.block(
    (message) => message.to === follower.id && 'entries' in message && message.entries.length > 0,
  );
  await revoke(holder);
  await compact();
  unblock();
  expect(await outcome(call)).toBe(true);
  expect(installed).toHaveBeenCalled();
});

it('limits the waiting requests, and frees a slot when a wait ends or is canceled', async () => {
  const { grant, wait, idle } = await cluster({ maxWatches: 1 });
  await grant('a');
  const id = await grant('a');
  expect(await outcome(wait(id, 100))).toBe(false);
  const first = wait(id);
  expect(await outcome(wait(id))).toBe('RAFT_OVERLOADED');
  expect(await outcome(wait(id, 0))).toBe(false);
  first.oncancel!();
  await idle();
  expect(await outcome(wait(id, 100))).toBe(false);
});

it.each(['is cut off', 'stops'])('sends waiters to another server when the node %s', async (fault) => {
  const { grant, wait, idle, network, follower } = await cluster();
  await grant('a');
  const call = wait(await grant('a'));
  await idle();
  if (fault === 'stops') await follower.stop();
  else network.isolate(follower.id);
  expect(await outcome(call)).toBe('RAFT_NOT_LEADER');
});

it('fails a waiter whose token was revoked in the meantime', async () => {
  const token: { name: string; role: KvGrant['role'] } = { name: 'app', role: 'read' };
  const { grant, revoke, wait, idle } = await cluster({ tokens: () => token });
  const holder = await grant('a');
  const call = wait(await grant('a'), 30_000, { token: 'secret', nodeId: undefined, logRejection() {} });
  await idle();
  token.role = undefined;
  await revoke(holder);
  expect(await outcome(call)).toBe('RAFT_UNAUTHENTICATED');
});

it('serves a lock, a guarded transaction and the reads through the unary methods of a follower', async () => {
  const { methods } = kvUnaryService((await cluster()).follower);
  async function call<Name extends Extract<keyof kvV1.Request.$Properties, keyof kvV1.Response.$Properties>>(
    name: Name,
    request: kvV1.Request.$Properties[Name],
  ): Promise<NonNullable<kvV1.Response.$Properties[Name]>> {
    const method = name[0]!.toUpperCase() + name.slice(1);
    const types = kvV1 as unknown as Record<string, typeof kvV1.StatusRequest>;
    const response = await methods[method]!(types[`${method}Request`]!.encode(request as never).finish());
    return types[`${method}Response`]!.decode(response) as never;
  }
  const [lock, key] = [Buffer.from('lock'), Buffer.from('key')];
  const lease = (await call('grantLease', { ttlMs: 60_000, lock })).id!;
  expect(await call('waitForLock', { lease })).toMatchObject({ holdsLock: true });
  const { revision: createRevision } = await call('set', { key });
  // A value of this size takes the path for long values.
  const success = [{ set: { key, value: Buffer.alloc(5000), lease } }];
  const { revision } = await call('transaction', { compare: [{ key: lock, token: lease }], success });
  const metadata = { revision, createRevision, version: 2, lease };
  expect(await call('get', { key })).toMatchObject(metadata);
  expect(await call('list', {})).toMatchObject({ items: [{ ...metadata, ephemeral: true }], revision });
  expect(await call('compareAndSet', { key, absent: true })).toMatchObject({ current: metadata });
  expect(await call('getMany', { keys: [lock, key] })).toMatchObject({ items: [{ found: false }, metadata] });
  expect(await call('listLeases', {})).toMatchObject({ leases: [{ id: lease, keys: 1, holdsLock: true }] });
  expect(await call('revokeLease', { id: lease })).toMatchObject({ existed: true });
  expect(await call('renewLeases', { ids: [lease] })).toMatchObject({ missing: [lease] });
});

it('redirects a read when its node loses the leader, without a signal per read', async () => {
  const { network, follower, service, reads } = await cluster();
  const { id } = follower.status();
  network.block(({ from, to }) => from === id || to === id);
  const call = ask(service, kvV1.Request.encode({ timeoutMs: 60_000, get: { key: Buffer.from('k') } }).finish());
  expect(await outcome(call)).toBe('RAFT_NOT_LEADER');
  expect(reads.mock.calls.find(([query]) => query.type === 'get')![1]!.signal).toBeUndefined();
});
