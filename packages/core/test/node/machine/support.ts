import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { structuredCodec } from '../../../src/index.js';
import type { Applied, RaftNode, StateMachine } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Options } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

/** The maximum election timeout of `testCluster`. */
export const LIMIT_MS = 400;
export const codec = structuredCodec<unknown>();

export interface Accounts {
  ada: number;
  bob: number;
}

export interface Bank extends StateMachine<number, unknown, unknown, unknown> {
  accounts: Accounts;
}

export type Methods = Partial<Bank> & ThisType<Bank>;

/** A command moves an amount from Ada to Bob, so that a whole state always adds up to 0. */
export function bank(methods: Methods = {}): Bank {
  return {
    accounts: { ada: 0, bob: 0 },
    codec: structuredCodec<number>(),
    resultCodec: codec,
    apply(entries) {
      return entries.map(({ command }) => ((this.accounts.ada -= command), (this.accounts.bob += command)));
    },
    query() {
      return { ...this.accounts };
    },
    async *snapshot() {
      yield codec.encode(this.accounts);
    },
    async restore(chunks) {
      Object.assign(this.accounts, codec.decode(await buffer(chunks)));
    },
    ...methods,
  };
}

/** Applies a batch, and awaits `pause` in the middle of each command. */
export async function applySlowly({ accounts }: Bank, entries: readonly Applied<number>[], pause: () => unknown) {
  const results = [];
  for (const { command } of entries) {
    accounts.ada -= command;
    await pause();
    results.push((accounts.bob += command));
  }
  return results;
}

export function gate() {
  let open!: () => void;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { opened, open };
}

/** Starts a cluster on a virtual clock. `node` and `machine` belong to its leader. */
export async function startBank(
  methods: Methods | ((id: string) => Methods),
  ids = ['1'],
  options: Partial<Options> = {},
) {
  const create = (id: string) => bank(typeof methods === 'function' ? methods(id) : methods) as never;
  const cluster = testCluster({ ids, options: (id) => ({ ...options, stateMachine: create(id) }) });
  onTestFinished(() => cluster.end());
  const { clock } = cluster;
  const leader = await cluster.elect();
  const nodeOf = (id: string) => cluster.member(id).node as unknown as RaftNode<number, unknown, unknown, unknown>;
  async function run<T>(call: Promise<T>): Promise<T> {
    const outcome = watch(call);
    await clock.until(() => outcome.end !== 'hanging', 'the call ends', 60_000);
    return call;
  }
  return {
    cluster,
    clock,
    run,
    nodeOf,
    node: nodeOf('1'),
    machine: leader.machine as unknown as Bank,
    sleep: (ms: number) => new Promise<void>((resolve) => clock.setTimer(clock.now() + ms, resolve)),
    logged: (event: string, { log, logEvents } = leader) =>
      log.filter((_, at) => logEvents[at] === event).map(({ message }) => message),
    async restart(next: Methods = {}) {
      await run(nodeOf('1').stop());
      await cluster.recreate('1', { stateMachine: bank(next) as never });
      await run(nodeOf('1').start());
      return nodeOf('1');
    },
    /** Makes node 3 fall behind the leader's log, and reconnects it. */
    async sendSnapshot(whileIsolated = () => {}) {
      cluster.network.isolate('3');
      await run(nodeOf('1').propose(1));
      await run(nodeOf('1').snapshot());
      await clock.advance(2000);
      whileIsolated();
      cluster.network.heal();
    },
  };
}

export type Started = Awaited<ReturnType<typeof startBank>>;
