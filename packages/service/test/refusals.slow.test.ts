import { ChannelError, createNode, defineStateMachine, OverloadedError, startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { connect, nodeService } from '../src/index.js';
import { LocalChannel } from '../src/local-channel.js';
import { encodeError } from '../src/wire/response.js';
import { watch } from './fakes/outcome.js';

const counter = defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state, _padding?: string) => ++state.count },
  queries: {
    count: (state) => state.count,
    refused(): never {
      throw new OverloadedError('not now');
    },
  },
});

const parts = () => ({
  id: 'a',
  bootstrap: { a: 'a' },
  storage: memoryStorage(),
  stateMachine: counter(),
  logger() {},
});

/** Nothing that is deferred runs until the test drives the clock. */
async function setUp(options: { maxPending?: number; maxUncommittedBytes?: number } = {}) {
  const clock = virtualClock({ holdDeferred: true });
  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends');
    return promise;
  }
  const { transport, connector } = memoryNetwork({ clock });
  const node = await done(startNode({ ...parts(), ...options, clock, transport, service: nodeService }));
  onTestFinished(() => done(node.stop()));
  await done(node.propose(['add']));

  /** Returns the outcome of the call after all microtasks, and after the event loop has run. */
  async function codesOf(call: Promise<unknown>): Promise<string[]> {
    const outcome = watch(call);
    await new Promise(setImmediate);
    const early = outcome.code;
    await clock.settle();
    return [early, outcome.code];
  }
  function connected(clientOptions: object) {
    const client = connect({ peers: ['a'], connector: connector(), clock, stateMachine: counter, ...clientOptions });
    onTestFinished(() => client.close());
    return client;
  }
  return { clock, node, done, codesOf, connected };
}

type Setup = Awaited<ReturnType<typeof setUp>>;

describe('a refusal settles only after the event loop has run', () => {
  const overloaded = ['pending', 'RAFT_OVERLOADED'];

  it.each<[string, (node: Setup['node']) => Promise<unknown>]>([
    ['propose', (node) => node.propose(['add'])],
    ['proposeMany', (node) => node.proposeMany([['add']])],
    ['read', (node) => node.read(['count'])],
    ['barrier', (node) => node.barrier()],
    ['openSession', (node) => node.openSession()],
    ['keepSession', (node) => node.keepSession(1)],
    ['closeSession', (node) => node.closeSession(1)],
    ['changeMembership', (node) => node.changeMembership({ learners: ['b'], addresses: { b: 'b' } })],
    ['transferLeadership', (node) => node.transferLeadership()],
    ['snapshot', (node) => node.snapshot()],
    ['check', (node) => node.check()],
    ['backup', (node) => node.backup()[Symbol.asyncIterator]().next()],
  ])('for %s at maxPending', async (_, call) => {
    const { node, codesOf } = await setUp({ maxPending: 1 });
    for (const pending of [node.propose(['add']), node.read(['count']), node.barrier()]) watch<unknown>(pending);
    expect(await codesOf(call(node))).toEqual(overloaded);
  });

  it('at maxUncommittedBytes', async () => {
    const { node, codesOf } = await setUp({ maxUncommittedBytes: 1000 });
    const add = () => node.propose(['add', 'x'.repeat(600)]);
    watch(add());
    expect(await codesOf(add())).toEqual(overloaded);
  });

  it('for a command that has waited too long', async () => {
    const { node, codesOf } = await setUp();
    expect(await codesOf(node.propose(['add'], { waitedMs: 5000 } as object))).toEqual(overloaded);
  });

  it('for a local read', async () => {
    const { node, codesOf } = await setUp();
    expect(await codesOf(node.read(['refused'], { level: 'local' }))).toEqual(overloaded);
  });

  it('during another check', async () => {
    const { node, codesOf } = await setUp();
    watch(node.check());
    expect(await codesOf(node.check())).toEqual(overloaded);
  });

  it('while the node has not started', async () => {
    const { clock, codesOf } = await setUp();
    const transport = memoryNetwork({ clock }).transport({ id: 'a', address: 'a', clusterId: 'raft' } as never);
    const node = createNode({ ...parts(), clock, transport });
    expect(await codesOf(node.propose(['add']))).toEqual(['pending', 'RAFT_NODE_STOPPED']);
  });

  it.each<[string, (client: ReturnType<Setup['connected']>) => Promise<unknown>]>([
    ['propose', (client) => client.propose(['add'])],
    ['read', (client) => client.read(['count'])],
    ['members', (client) => client.members()],
    ['transferLeadership', (client) => client.transferLeadership()],
  ])('for %s at maxInFlight', async (_, call) => {
    const { connected, codesOf } = await setUp();
    const client = connected({ maxInFlight: 1 });
    for (const pending of [client.propose(['add']), client.read(['count'])]) watch(pending);
    expect(await codesOf(call(client))).toEqual(overloaded);
  });

  it('if a server in the same process has refused the call', async () => {
    const { clock, connected, codesOf } = await setUp();
    const full = encodeError(new OverloadedError('the disk is full', 'RAFT_STORAGE_FULL'));
    const channel = new LocalChannel((call) => call.respond(full), undefined, clock);
    const client = connected({ connector: { connect: () => channel } });
    for (const call of [() => client.propose(['add']), () => client.transferLeadership(), () => client.snapshot('a')])
      expect(await codesOf(call())).toEqual(['pending', 'RAFT_STORAGE_FULL']);
  });

  it('if the channel has refused a request to one server', async () => {
    const { connected, codesOf } = await setUp();
    const request = () => Promise.reject(new ChannelError('RAFT_CHANNEL_LOST', 'connection refused', 'no'));
    const client = connected({ connector: { connect: () => ({ closed: false, request, close() {} }) } });
    expect(await codesOf(client.status('a'))).toEqual(['pending', 'RAFT_CHANNEL_LOST']);
  });
});

it('does not delay an error that a retry cannot fix', async () => {
  const { node, connected, done, codesOf } = await setUp();
  for (const target of [node, connected({})]) {
    const [aborted] = await codesOf(target.propose(['add'], { signal: AbortSignal.abort() }));
    const [invalid] = await codesOf(target.propose(['unknown'] as never));
    expect([aborted, invalid]).toEqual(['RAFT_ABORTED', 'RAFT_INVALID_ARGUMENT']);
  }
  await done(node.stop());
  expect((await codesOf(node.propose(['add'])))[0]).toBe('RAFT_NODE_STOPPED');
});

it("completes jobs that retry without a pause, even under an application's fake timers", async () => {
  const { transport, connector } = memoryNetwork();
  await using node = await startNode({ ...parts(), transport, service: nodeService, maxPending: 5 });
  await using client = connect({ peers: ['a'], connector: connector(), stateMachine: counter, maxInFlight: 5 });
  await client.propose(['add'], { timeoutMs: 60_000 });
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  for (const target of [node, client]) {
    let refusals = 0;
    async function job(): Promise<void> {
      for (;;) {
        try {
          return void (await target.propose(['add'], { timeoutMs: 60_000 }));
        } catch (error) {
          // The limit makes the test fail instead of hang.
          if (!(error instanceof OverloadedError) || ++refusals > 100_000) throw error;
        }
      }
    }
    await Promise.all(Array.from({ length: 8 }, job));
    expect(refusals).toBeGreaterThan(0);
  }
  expect(await node.read(['count'])).toBe(17);
});
