// Vitest fails the run on any unhandled rejection or uncaught exception, so each case only has to check that the error
// was reported and that the library kept working.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { Observer, startNode } from '@raft/core';
import type { RaftError, RaftNode, StartNodeOptions, StateMachine } from '@raft/core';
import type { InternalProposeOptions } from '@raft/core/internal';
import { joinCluster } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import { connect, nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

type Failing = () => never;
type TestNode = RaftNode<Uint8Array, undefined, undefined, number>;

const bytes = new Uint8Array(1);
const identity = { clusterId: 'raft', nodeId: '1', groupId: '' };

const failures: Record<string, (message: string) => unknown> = {
  throws(message) {
    throw new Error(message);
  },
  rejects: (message) => Promise.reject(new Error(message)),
  'rejects in another realm': (message) => runInNewContext('Promise.reject(new Error(message))', { message }),
};

const failing = (how: string, message: string) => (() => failures[how]!(message)) as Failing;

function machine(hooks: Partial<StateMachine<Uint8Array, undefined, undefined, number>> = {}) {
  return {
    apply: (entries: readonly unknown[]) => entries.map(() => undefined),
    query: () => 1,
    async *snapshot() {},
    restore: async () => {},
    ...hooks,
  };
}

/** The logger prints errors, so that every report ends up on the console. */
const logger = (level: string, ...rest: unknown[]): void => void (level === 'error' && console.error(...rest));

async function start(options: Partial<StartNodeOptions<Uint8Array, undefined, undefined, number>> = {}) {
  const node: TestNode = await startNode({
    id: '1',
    bootstrap: { 1: 'one' },
    storage: memoryStorage(),
    transport: memoryNetwork().transport({ nodeId: '1' }),
    stateMachine: machine(),
    // A node with memory storage waits for two election timeouts before it forms a cluster.
    heartbeatIntervalMs: 10,
    electionTimeoutMs: { min: 50, max: 100 },
    logger,
    ...options,
  });
  onTestFinished(() => node.stop());
  return node;
}

async function afterSubscribing(subscribe: (node: TestNode) => unknown, options = {}): Promise<void> {
  const node = await start(options);
  subscribe(node);
  await node.propose(bytes);
}

/** For a callback without which the node cannot continue. It may fail during or after the start. */
async function stopsTheNode(options: Parameters<typeof start>[0]): Promise<void> {
  const proposing = start(options).then(async (node) => {
    for (;;) await node.propose(bytes);
  });
  await proposing.catch((error: unknown) => console.error(error));
}

const networks = { tcp: [tcpTransport, tcpConnector], grpc: [grpcTransport, grpcConnector] } as const;

/** Sends one request to a transport, and returns the response or the error. */
async function request(name: keyof typeof networks, options: object, signal?: AbortSignal): Promise<unknown> {
  const [makeTransport, makeConnector] = networks[name];
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const onCall = (call: { respond(payload: Uint8Array): void }): void => call.respond(bytes);
  const transport = makeTransport({ nodeId: '1', clusterId: 'raft', listen, logger, onCall, ...options });
  onTestFinished(() => transport.close());
  await transport.start();
  const channel = makeConnector().connect(listen, { token: 'a-token' });
  onTestFinished(() => channel.close());
  return channel.request(bytes, { timeoutMs: 10_000, signal }).catch((error: unknown) => error);
}

/** A running storage backend may create a file while its directory is being emptied. */
const remove = (directory: string): Promise<void> => rm(directory, { recursive: true, maxRetries: 10 });

async function loseDirectory(
  context: TestContext,
  make: typeof fileStorage | typeof levelStorage,
  options: object,
  onFailure?: Failing,
) {
  const directory = temporaryDirectory(context);
  const storage = make({ directory, logger, ...options });
  await storage.open(identity, onFailure);
  context.onTestFinished(() => storage.close().catch(() => {}));
  await remove(directory);
}

async function serviceRequest(options: object): Promise<void> {
  const network = memoryNetwork();
  const service = (node: TestNode) => nodeService(node, { logger, ...options });
  await start({ transport: network.transport({ nodeId: '1' }), service });
  const client = connect({
    stateMachine: {},
    peers: { 1: '1' },
    connector: network.connector(),
    token: 'a-token',
    timeoutMs: 300,
  });
  onTestFinished(() => client.close());
  await client.status('1').catch(() => 'the server reports the cause');
}

const cases: Record<string, (fail: Failing) => Promise<unknown>> = {
  'the logger of a node': (fail) => afterSubscribing((node) => node.on('applied', fail), { logger: fail }),
  'an event listener': (fail) => afterSubscribing((node) => node.on('applied', fail)),
  'an event listener of a node without a logger': (fail) =>
    afterSubscribing((node) => node.on('applied', fail), { logger: undefined }),
  'a subscription': (fail) => afterSubscribing((node) => node.subscribe(undefined, fail)),
  'a subscribed query': (fail) =>
    afterSubscribing((node) => node.subscribe(undefined, () => {}), { stateMachine: machine({ query: fail }) }),
  'the onError of a subscription': (fail) =>
    afterSubscribing((node) => node.subscribe(undefined, () => {}, { onError: fail }), {
      stateMachine: machine({ query: fail }),
    }),
  'a whileLeader job': (fail) => afterSubscribing((node) => node.whileLeader(fail)),
  'an observer': (fail) => afterSubscribing((node) => new Observer().watch(node, { applied: fail })),
  'the logger of an observer': (fail) =>
    afterSubscribing((node) => new Observer({ logger: fail }).watch(node, { applied: fail })),
  onAppended: async (fail) => (await start()).propose(bytes, { onAppended: fail } as InternalProposeOptions),
  apply: (fail) => stopsTheNode({ stateMachine: machine({ apply: fail }) }),
  attach: (fail) => stopsTheNode({ stateMachine: machine({ attach: fail }) }),
  upgraded: (fail) =>
    stopsTheNode({ stateMachine: machine({ upgraded: fail }), commandVersions: { latest: 1, of: () => 0 } }),
  'the function that attach returns': async (fail) =>
    (await start({ stateMachine: machine({ attach: () => fail }) })).stop(),
  'the tokens of a service': (fail) => serviceRequest({ tokens: fail }),
  'writeP99Ms of a service': (fail) => serviceRequest({ writeP99Ms: fail }),
  'the logger of a service': (fail) => serviceRequest({ tokens: fail, logger: fail }),
  async 'the tokens of a monitor'(fail) {
    const server = createServer(monitor(await start(), { tokens: fail })).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close().closeAllConnections());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/status`;
    expect((await fetch(url, { headers: { authorization: 'Bearer a-token' } })).status).toBe(500);
  },
  async 'the logger of joinCluster'(fail) {
    await using cluster = await joinCluster({ id: '1', directory: temporaryDirectory(), logger: fail });
    await cluster.kv.set('key', 'value');
  },
};
for (const name of ['tcp', 'grpc'] as const) {
  cases[`onCall of ${name}`] = async (fail) => {
    const called = new AbortController();
    const onCall = (): never => {
      called.abort();
      return fail();
    };
    assert.equal(((await request(name, { onCall }, called.signal)) as RaftError).code, 'RAFT_ABORTED');
  };
  cases[`isValidToken of ${name}`] = async (fail) =>
    assert.equal(((await request(name, { isValidToken: fail })) as Uint8Array).length, 1);
  cases[`the logger of ${name}`] = async (fail) =>
    assert.equal(((await request(name, { isValidToken: fail, logger: fail })) as Uint8Array).length, 1);
}

describe.for(Object.keys(cases))('%s', (name) => {
  it.for(Object.keys(failures))('is reported if it %s', async (how) => {
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => printed.mockRestore());
    await cases[name]!(failing(how, 'bug in the application'));
    await expect
      .poll(() => inspect(printed.mock.calls, { depth: 6 }))
      .toMatch(/bug in the application|must be synchronous/);
  });
});

const lostDirectoryCases: Record<string, (fail: Failing, context: TestContext) => Promise<void>> = {
  async onFatal(fail, context) {
    const directory = temporaryDirectory(context);
    const cluster = await joinCluster({ directory, logger, onFatal: fail });
    context.onTestFinished(cluster.close);
    await cluster.kv.set('key', 'value');
    await remove(directory);
  },
};
for (const make of [fileStorage, levelStorage]) {
  lostDirectoryCases[`the logger of ${make.name}`] = (fail, context) => loseDirectory(context, make, { logger: fail });
  lostDirectoryCases[`onFailure of ${make.name}`] = (fail, context) => loseDirectory(context, make, {}, fail);
}

// Each of these cases waits for the periodic check of its directory. They share the console, so each has its own message.
vi.setConfig({ maxConcurrency: 15 });

describe('after the data directory is deleted', () => {
  const printed: unknown[] = [];
  beforeAll(() => {
    const spy = vi.spyOn(console, 'error').mockImplementation((...args) => void printed.push(args));
    return () => spy.mockRestore();
  });

  const pairs = Object.keys(lostDirectoryCases).flatMap((name) =>
    Object.keys(failures).map((how) => [name, how] as const),
  );
  it.concurrent.for(pairs)('%s is reported if it %s', async ([name, how], context) => {
    const message = `bug in ${name} (${how})`;
    await lostDirectoryCases[name]!(failing(how, message), context);
    await context.expect.poll(() => inspect(printed, { depth: 6, maxArrayLength: null })).toContain(message);
  });
});
