import {
  type Call,
  type Clock,
  defineStateMachine,
  defineTables,
  type Receiver,
  seededRandom,
  startNode,
  table,
  type Timer,
  type Transport,
} from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { onTestFinished } from 'vitest';
import { type VirtualClock, virtualClock } from '../../../../tests/support/virtual-clock.js';
import { type ClientOptions, connect, nodeService, type ServiceOptions } from '../../src/index.js';
import { watch } from './outcome.js';

/** The event loop of one server. While it is blocked, its timers, input and output wait, and its connections stay open. */
class EventLoop implements Clock {
  readonly #time: VirtualClock;
  #blockedUntil = 0;
  readonly #timers: (() => void)[] = [];
  readonly #input: (() => void)[] = [];
  readonly #deferred: (() => void)[] = [];

  constructor(time: VirtualClock) {
    this.#time = time;
  }

  /** The code after this call runs immediately, but sees the time at which the block ends. */
  block(ms: number): void {
    if (ms === 0) return;
    this.#blockedUntil = this.now() + ms;
    this.#time.setTimer(this.#blockedUntil, () => this.#resume());
  }

  now(): number {
    return Math.max(this.#time.now(), this.#blockedUntil);
  }

  setTimer(at: number, task: () => void): Timer {
    let isCanceled = false;
    const timer = this.#time.setTimer(at, () => this.#run(this.#timers, () => void (isCanceled || task())));
    return { cancel: () => ((isCanceled = true), timer.cancel()) };
  }

  defer(task: () => void): void {
    this.#time.defer(() => this.#run(this.#deferred, task));
  }

  wrap(transport: Transport): Transport {
    const receiving = (receiver: Receiver): Receiver => ({
      receive: (messages) => this.#run(this.#input, () => receiver.receive(messages)),
    });
    const serving = (inner: Call): Call => {
      const call: Call = {
        ...inner,
        respond: (bytes) => this.#output(() => inner.respond(bytes)),
        fail: (message) => this.#output(() => inner.fail(message)),
      };
      inner.oncancel = () => this.#run(this.#input, () => call.oncancel?.());
      return call;
    };
    return {
      ...transport,
      attach: (group, receiver) => transport.attach(group, receiving(receiver)),
      send: (group, messages) => this.#output(() => transport.send(group, messages)),
      serve: (handler) =>
        transport.serve!((inner) => {
          const call = serving(inner);
          this.#run(this.#input, () => handler(call));
        }),
    };
  }

  get #isBlocked(): boolean {
    return this.#time.now() < this.#blockedUntil;
  }

  #run(queue: (() => void)[], task: () => void): void {
    if (this.#isBlocked || queue.length > 0) queue.push(task);
    else task();
  }

  #output(task: () => void): void {
    if (this.#isBlocked) this.#time.setTimer(this.#blockedUntil, task);
    else task();
  }

  /** As in Node.js, timers run before input, and deferred tasks after it. */
  #resume(): void {
    const task = this.#isBlocked ? undefined : (this.#timers.shift() ?? this.#input.shift() ?? this.#deferred.shift());
    if (task === undefined) return;
    task();
    this.#time.defer(() => this.#resume());
  }
}

type OnCommand = (ms: number, id?: number) => void;

const counter = (onQuery: () => void, onCommand: OnCommand) =>
  defineStateMachine({
    initial: { count: 0 },
    commands: { add: (state, ms: number, id?: number) => (onCommand(ms, id), ++state.count) },
    queries: {
      count: (state) => state.count,
      report: (state, _page: number) => (onQuery(), state.count),
      constant: () => (onQuery(), 0),
      broken(): never {
        onQuery();
        throw new Error('out of paper');
      },
    },
  });

const tableCounter = (replicate: 'commands' | 'rows', onCommand: OnCommand) =>
  defineTables({
    version: 1,
    replicate,
    tables: { counts: table<{ count: number }>() },
    commands: {
      add: (db, ms: number, id?: number) => (
        onCommand(ms, id),
        ++(db.counts.get('') ?? db.counts.set('', { count: 0 })).count
      ),
    },
    queries: { count: (db) => db.counts.get('')?.count ?? 0 },
  });

interface BlockingOptions {
  /** Runs tables in this mode. They have only the query `count`. */
  readonly replicate?: 'commands' | 'rows';
  readonly onStart?: (node: object) => unknown;
  readonly size?: number;
  readonly seed?: number;
  readonly service?: ServiceOptions;
}

/** Real nodes in virtual time, with the default timeouts. Every query but `count` blocks its server. */
export async function blockingCluster(
  queryMs: number,
  { size = 3, seed = 0, service, replicate, onStart }: BlockingOptions = {},
) {
  const clock = virtualClock({ holdDeferred: true });
  const network = memoryNetwork({ clock });
  const ids = Array.from({ length: size }, (_, at) => String(at + 1));
  const loops = new Map(ids.map((id) => [id, new EventLoop(clock)]));
  const state = { queryMs, runs: 0, elections: 0, ran: new Set<number>() };

  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends', 30_000);
    return promise;
  }

  async function start(id: string) {
    const loop = loops.get(id)!;
    const onCommand: OnCommand = (ms, call = -1) => (state.ran.add(call), loop.block(ms));
    const machine = counter(() => (state.runs++, loop.block(state.queryMs)), onCommand);
    const node = await startNode({
      id,
      clock: loop,
      random: seededRandom(10 * seed + Number(id)),
      bootstrap: Object.fromEntries(ids.map((each) => [each, each])),
      // A start from the clock would always elect the first node.
      bootstrapFromClock: false,
      storage: memoryStorage(),
      transport: (identity) => loop.wrap(network.transport(identity)),
      stateMachine: (replicate ? (tableCounter(replicate, onCommand) as unknown as typeof machine) : machine)(),
      service: (started) => nodeService(started, service),
      logger() {},
    });
    onStart?.(node);
    node.on('role', ({ role }) => void (role === 'leader' && state.elections++));
    return node;
  }

  const nodes = await done(Promise.all(ids.map(start)));
  onTestFinished(async () => void (await done(Promise.all(nodes.map((node) => node.stop())))));
  await clock.advance(3000);
  state.elections = 0;

  function leader(): string {
    const leaders = nodes.map((node) => node.status()).filter(({ role }) => role === 'leader');
    return leaders.toSorted((a, b) => b.term - a.term)[0]!.id;
  }

  /** The client starts at the leader. */
  async function connected(options: Partial<ClientOptions> = {}) {
    const client = connect({
      peers: [leader(), ...ids],
      connector: network.connector(),
      clock,
      random: seededRandom(seed),
      logger() {},
      ...options,
      stateMachine: counter(
        () => {},
        () => {},
      ),
    });
    onTestFinished(() => client.close());
    await done(client.read(['count']));
    return client;
  }

  const pause = (id: string, ms: number): void => loops.get(id)!.block(ms);
  return { clock, network, ids, state, done, leader, connected, pause };
}
