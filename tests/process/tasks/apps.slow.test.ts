// Each rule of the manual, through each kind of `app`, with the built packages and the real clock.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNode } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { connect, nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { TaskError } from '@raft/tasks';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import type { Any, AnyHandler } from '../../../packages/tasks/test/support.js';

const module = new URL('shop-machine.mjs', import.meta.url);
const { default: stateMachine, tasks } = await import(module.href);
const patient = { timeoutMs: 60_000 };
const logger = () => {};
const aborted = async (signal: AbortSignal) => (
  signal.aborted || (await once(signal, 'abort')),
  signal.throwIfAborted()
);

async function startService(stack: AsyncDisposableStack) {
  const peers = { 1: `127.0.0.1:${await freeBasePort()}` };
  const parts = { storage: memoryStorage(), transport: tcpTransport, service: nodeService };
  const node = stack.use(await startNode({ id: '1', bootstrap: peers, stateMachine, logger, ...parts }));
  const client = connect({ peers, connector: tcpConnector(), stateMachine, logger });
  stack.defer(() => client.close());
  return { node, client };
}

/** With `shared`, the first instance hosts the node, and the test uses the second. */
const instance = (options: { shared?: boolean; thread?: boolean }) => async (stack: AsyncDisposableStack) => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-tasks-'));
  stack.defer(() => rm(directory, { recursive: true, force: true }));
  const start = async () => stack.use(await joinCluster({ directory, stateMachine: module, logger, ...options }));
  if (options.shared) await start();
  return ((await start()) as Any).app;
};

describe.each<[string, (stack: AsyncDisposableStack) => Promise<unknown>]>([
  ['a node', async (stack) => (await startService(stack)).node],
  ['connect()', async (stack) => (await startService(stack)).client],
  ['cluster.app', instance({})],
  ['cluster.app with thread', instance({ thread: true })],
  ['cluster.app with shared', instance({ shared: true })],
])('%s', (_name, open) => {
  const stack = new AsyncDisposableStack();
  let app: Any;
  beforeAll(async () => void (app = await open(stack)));
  afterAll(() => stack.disposeAsync());

  const add = (kind: string, payloads: unknown[], options = {}) =>
    app.propose(['add', kind, payloads, options], patient);
  const work = (kind: string, handler: AnyHandler, options?: object, via = app) =>
    tasks.work(via, { [kind]: handler }, { onError() {}, ...options });
  const statsOf = async (kind: string) => (await app.read(['taskStats'], patient))[kind];
  const untilStats = (kind: string, stats: object) =>
    vi.waitFor(async () => expect(await statsOf(kind)).toEqual(stats));
  const untilEnded = (kind: string, calls: object[]) =>
    vi.waitFor(async () => expect(await app.read(['ended', kind], patient)).toEqual(calls));
  const done = (payload: unknown) => ({ as: 'done', payload });

  it.concurrent('commits the follow-up with the typed result, deletes the task, and leaves other kinds alone', async () => {
    await add('foreign', [1]);
    await using _ = work('values', ({ at, cents }) => ({ at, cents: 2n * cents }));
    const payload = { at: new Date(5), cents: 7n };
    await add('values', [payload]);
    await untilEnded('values', [{ ...done(payload), outcome: { at: new Date(5), cents: 14n } }]);
    expect([await statsOf('values'), await statsOf('foreign')]).toMatchObject([undefined, { ready: 1 }]);
  });

  it.concurrent('repeats no work for a follow-up that throws, or a result that cannot be stored', async () => {
    await add('buggy', ['bug', 'instance', 'large', 'fine']);
    const results: Any = { instance: new URL('http://a'), large: 'x'.repeat(5 * 2 ** 20) };
    let starts = 0;
    await using _ = work('buggy', (payload) => (starts++, results[payload]));
    await untilStats('buggy', { finishing: 3 });
    await untilEnded('buggy', [done('fine')]);
    expect(starts).toBe(4);
  });

  it.concurrent('makes no call before a task is due, and then one to claim the batch', async () => {
    let calls = 0;
    const propose = (call: unknown) => (calls++, app.propose(call));
    const isLive = Promise.withResolvers<void>();
    const subscribe = (query: unknown, listener: Any, options: unknown) =>
      app.subscribe(query, (heads: unknown) => (listener(heads), isLive.resolve()), options);
    const callsAtStart: number[] = [];
    await using _ = work('idle', () => void callsAtStart.push(calls), {}, { propose, subscribe });
    await isLive.promise;
    await add('idle', [0], { runAt: Date.now() + 1e9 });
    await add('idle', [1, 2, 3]);
    await untilEnded('idle', [1, 2, 3].map(done));
    expect(callsAtStart).toEqual([1, 1, 1]);
  });

  it.concurrent('aborts the signal on cancel', async () => {
    const [id] = await add('cancel', [1]);
    const reasons = new Set<string>();
    const handler: AnyHandler = (_payload, { signal }) =>
      aborted(signal).finally(() => reasons.add(signal.reason.message));
    await using _ = work('cancel', handler, { leaseMs: 8000 });
    await untilStats('cancel', { running: 1 });
    await app.propose(['cancel', id], patient);
    await vi.waitFor(() => expect(reasons).toContain('the task was canceled, or has succeeded'));
    await vi.waitFor(async () => expect(await statsOf('cancel')).toBeUndefined());
  });

  it.concurrent('aborts the signal at the timeout', async () => {
    await add('timeout', [1]);
    await using _ = work('timeout', (_payload, { signal }) => aborted(signal));
    await untilEnded('timeout', [{ as: 'dead', payload: 1, outcome: 'the attempt timed out' }]);
  });

  it.concurrent('returns its tasks when it stops', async () => {
    await add('stop', [1]);
    const worker = work('stop', (_payload, { signal }) => aborted(signal));
    await untilStats('stop', { running: 1 });
    await worker.stop({ graceMs: 0 });
    expect(await statsOf('stop')).toMatchObject({ ready: 1 });
  });

  it.concurrent('retries with the same id, stores only the message of a TaskError, and keeps a dead task', async () => {
    const [id] = await add('retry', [1]);
    const ids: string[] = [];
    await using _ = work('retry', (_payload, context) => {
      throw ids.push(context.id) <= 3 ? new RangeError('secret') : new TaskError('declined', { retry: false });
    });
    const dead = ['RangeError', 'declined'].map((outcome) => ({ as: 'dead', payload: 1, outcome }));
    await untilEnded('retry', dead.slice(0, 1));
    await app.propose(['retryTasks', 'retry'], patient);
    await untilEnded('retry', dead);
    expect([ids, await statsOf('retry')]).toEqual([[id, id, id, id], { dead: 1 }]);
  });

  it.concurrent('runs the tasks of a serial key singly and in order', async () => {
    const payloads = [0, 1, 2, 3, 4, 5, 6, 7];
    await add('serial', payloads, { serialKey: 'k', runAt: Date.now() + 200 });
    const running: number[] = [];
    await using _ = work('serial', async () => void running.push((await statsOf('serial')).running));
    await untilEnded('serial', payloads.map(done));
    expect(running).toEqual(payloads.map(() => 1));
  });

  it.concurrent('merges only tasks that have not started, at the earlier time', async () => {
    await add('dedupe', ['first'], { dedupeKey: 'k', runAt: Date.now() + 1e9 });
    await add('dedupe', ['merged'], { dedupeKey: 'k' });
    const handler = async (payload: string) =>
      void (payload === 'first' && (await add('dedupe', ['again'], { dedupeKey: 'k' })));
    await using _ = work('dedupe', handler, { concurrency: 1 });
    await untilEnded('dedupe', ['first', 'again'].map(done));
  });

  it.concurrent('counts lost leases, and makes a task dead only after five while it runs alone', async () => {
    await add('poison', ['poison']);
    // These calls imitate workers that die when the handler starts.
    for (let claim = 1; claim <= 7; claim++) {
      const state = claim <= 2 ? 'ready' : 'suspect';
      await vi.waitFor(async () => expect(await statsOf('poison')).toMatchObject({ [state]: 1 }));
      const call = { kinds: ['poison'], reports: [], leaseMs: 1 };
      const take = { claim, limit: 1, isIdle: true, hadSuspect: false };
      const { claimed } = await app.propose(
        ['syncTasks', { ...call, take, leaseMs: claim <= 2 ? 1 : 60_000 }],
        patient,
      );
      const renew = [{ id: claimed[0][0], claim, isAlone: true }];
      if (claim > 2) await app.propose(['syncTasks', { ...call, renew }], patient);
    }
    await untilEnded('poison', [{ as: 'dead', payload: 'poison', outcome: expect.stringContaining('lease expired') }]);
  });
});
