import { defineTables, seededRandom, startNode, table } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { testStateMachine } from '@raft/testkit';
import { memoryNetwork } from '@raft/transport-memory';
import { onTestFinished } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { defineTasks, task } from '../src/index.js';
import type { EnqueueOptions, TaskContext, TaskOptions, TaskRow, WorkOptions } from '../src/index.js';

// oxlint-disable-next-line typescript/no-explicit-any -- these tests pass all kinds of payloads, results and mistakes.
export type Any = any;
export type AnyHandler = (payload: Any, context: TaskContext) => unknown;

export const DAY = 86_400_000;

/** Appends to the table `ended`, so that a follow-up which commits twice leaves two rows. */
export function record(db: Any, as: string, payload: unknown, outcome?: unknown): void {
  db.ended.insert(`${1e6 + db.ended.count()}`, { as, payload, outcome });
}

export interface Setup {
  readonly options?: TaskOptions;
  readonly followUps?: object;
  readonly kinds?: readonly string[];
  readonly definition?: object;
}

export function define({ definition, followUps, kinds = ['job', 'other'], options }: Setup = {}) {
  const tasks = defineTasks(Object.fromEntries(kinds.map((kind) => [kind, task<Any, Any>(options)])));
  const recording = followUps ?? {
    done: (db: Any, payload: unknown, result: unknown) => record(db, 'done', payload, result),
    dead: (db: Any, payload: unknown, error: string) => record(db, 'dead', payload, error),
  };
  const queue = tasks.queue(
    { ended: table<{ as: string; payload: Any; outcome: Any }>() },
    Object.fromEntries(kinds.map((kind) => [kind, recording])),
  );
  const stateMachine = defineTables({
    version: 1,
    ...queue,
    commands: {
      ...queue.commands,
      add: (db, payloads: Any[], given: EnqueueOptions = {}, kind: string = 'job') =>
        payloads.map((payload) => tasks.enqueue(db, kind, payload, given)),
      addAndThrow(db) {
        tasks.enqueue(db, 'job', 'never');
        throw new Error('changed my mind');
      },
      cancel: (db, id: string) => tasks.cancel(db, id),
      deleteRow: (db, id: string) => db.tasks.delete(id),
    },
    queries: {
      ...queue.queries,
      row: (db, id: string): TaskRow | undefined => db.tasks.get(id),
      ended: (db) => db.ended.all().map(({ row }) => row),
      stored: (db) => [...db.tasks.all(), ...db.taskKeys.all()],
    },
    ...definition,
  });
  return { tasks, stateMachine };
}

/** The queue without a cluster. */
export function startQueue(setup?: Setup) {
  const { stateMachine, tasks } = define(setup);
  const app = testStateMachine(stateMachine);
  const errors: unknown[] = [];
  let claims = 0;
  return {
    app,
    tasks,
    errors,
    stateMachine,
    add: async (payload: unknown, options: EnqueueOptions = {}, kind = 'job') =>
      (await app.propose(['add', [payload], options, kind]))[0]!,
    /** Returns the payloads in the order of their starts. */
    async run(handler: AnyHandler = () => {}) {
      const started: unknown[] = [];
      const job: AnyHandler = (payload, context) => (started.push(payload), handler(payload, context));
      await tasks.runReady(app, { job }, { onError: (error) => errors.push(error) });
      return started;
    },
    /** Claims like a worker, which the test then plays. */
    async claim(limit = 10) {
      const take = { claim: ++claims, limit, isIdle: true, hadSuspect: false };
      const { claimed } = await app.propose(['syncTasks', { kinds: ['job'], leaseMs: 1000, reports: [], take }]);
      return claimed.map(([id, , , , payload]) => ({ id, claim: take.claim, payload }));
    },
    sync: (call: object) => app.propose(['syncTasks', { kinds: ['job'], leaseMs: 1000, reports: [], ...call }]),
    stats: async () => (await app.read(['taskStats']))['job'],
    ended: async () => (await app.read(['ended'])).map(({ as, payload }) => `${as} ${payload}`),
  };
}

/** Three nodes in virtual time. Node 3 leads, and each worker reaches the cluster through node 1 or a client. */
export async function startCluster(via: string, setup: Setup & { maxEntryBytes?: number } = {}) {
  const { stateMachine, tasks } = define(setup);
  const clock = virtualClock({ holdDeferred: true, startMs: 1000 });
  const network = memoryNetwork({ clock });
  async function done<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => (isSettled = true));
    await clock.until(() => isSettled, 'the call ends', 120_000);
    return promise;
  }
  const bootstrap = { 1: '1', 2: '2', 3: '3' };
  const common = { clock, stateMachine, logger() {} };
  const nodes = await Promise.all(
    Object.keys(bootstrap).map((id) =>
      startNode({
        ...common,
        id,
        bootstrap,
        random: seededRandom(Number(id)),
        priority: id === '3' ? 1 : 0,
        storage: memoryStorage(),
        transport: network.transport,
        service: nodeService,
        maxEntryBytes: setup.maxEntryBytes,
        // Fewer heartbeats make virtual minutes cheap.
        electionTimeoutMs: { min: 2000, max: 3000 },
        heartbeatIntervalMs: 500,
      }),
    ),
  );
  const client = connect({ ...common, peers: bootstrap, connector: network.connector(), random: seededRandom(4) });
  onTestFinished(async () => {
    client.close();
    await done(Promise.all(nodes.map((node) => node.stop())));
  });
  const leader = nodes[2]!;
  await done(leader.barrier({ timeoutMs: 60_000 }));
  await clock.until(() => leader.status().role === 'leader', 'node 3 leads', 60_000);
  const inner: Any = via === 'a node' ? nodes[0] : client;

  /** `link` is the worker's connection. A crashed worker never hears anything again. */
  function work(handlers: AnyHandler | Record<string, AnyHandler>, options?: WorkOptions) {
    const state = { link: 'up' as 'up' | 'cut' | 'deaf' | 'crashed', calls: 0, errors: [] as Any[] };
    const timeout = async (maybeDone: boolean): Promise<never> => {
      await sleep(100);
      throw Object.assign(new Error('no response'), { code: 'RAFT_TIMEOUT', maybeDone });
    };
    const app = {
      subscribe: inner.subscribe.bind(inner),
      propose(call: unknown) {
        state.calls++;
        if (state.link === 'crashed') return new Promise(() => {});
        if (state.link === 'cut') return timeout(false);
        return state.link === 'deaf' ? inner.propose(call).then(() => timeout(true)) : inner.propose(call);
      },
    };
    const all = typeof handlers === 'function' ? { job: handlers } : handlers;
    const worker = tasks.work(app, all, { clock, onError: (error) => state.errors.push(error), ...options });
    return Object.assign(state, { stop: (graceMs?: number) => worker.stop({ graceMs }) });
  }

  const sleep = (ms: number, signal?: AbortSignal) =>
    new Promise<void>((resolve, reject) => {
      clock.setTimer(clock.now() + ms, resolve);
      signal?.addEventListener('abort', () => reject(signal.reason));
    });

  return {
    clock,
    leader,
    done,
    work,
    sleep,
    close: () => (via === 'a node' ? done(nodes[0]!.stop()) : client.close()),
    add: (payloads: unknown[], options: EnqueueOptions = {}, kind = 'job') =>
      done(leader.propose(['add', payloads, options, kind])),
    row: (id: string) => done(leader.read(['row', id])),
    stats: async () => (await done(leader.read(['taskStats'])))['job'],
    ended: async () => (await done(leader.read(['ended']))).map(({ as, payload }) => `${as} ${payload}`),
  };
}

export const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
export const never = (): Promise<never> => new Promise(() => {});
export function fail(error: unknown = new Error('down')): never {
  throw error;
}
