// One process of the versions benchmark.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineObjects, defineStateMachine, startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../scripts/child.mjs';

/** @typedef {keyof typeof machines} MachineName */
/** @typedef {{ name: string, visits: number, expiresAt: number }} Account */

/** @type {{ id: string, bootstrap: Record<string, string>, directory: string, machine: MachineName, objects: number, autoCheck?: boolean }} */
const { machine, objects, directory, ...options } = JSON.parse(process.argv[2]);
const setup = { timeoutMs: 120_000 };
const ttlMs = 3_600_000;
const alarms = { runs: 0, lastRunAt: 0 };

const initial = { name: '', visits: 0, expiresAt: 0 };

const plain = {
  initial,
  commands: {
    open: (/** @type {Account} */ account, /** @type {string} */ name, /** @type {number} */ expiresAt) =>
      void Object.assign(account, { name, expiresAt }),
    visit(/** @type {Account} */ account) {
      account.expiresAt = account.visits + ttlMs;
      return ++account.visits;
    },
  },
  queries: {},
};

/** Every visit moves the alarm. */
const timed = {
  version: 1,
  initial,
  commands: {
    open: plain.commands.open,
    /** @this {{ now: number }} */
    visit(/** @type {Account} */ account) {
      account.expiresAt = this.now + ttlMs;
      return ++account.visits;
    },
  },
  queries: {},
  alarm: {
    at: (/** @type {Account} */ account) => account.expiresAt || undefined,
    run(/** @type {Account} */ account) {
      account.expiresAt = 0;
      alarms.runs++;
      alarms.lastRunAt = Date.now();
    },
  },
};

/** @type {Record<string, Account>} */
const accounts = {};
const allAccounts = () =>
  defineStateMachine({
    initial: { accounts },
    commands: {
      open: (state, /** @type {string} */ key, /** @type {string} */ name, /** @type {number} */ expiresAt) =>
        void (state.accounts[key] = { name, visits: 0, expiresAt }),
      visit: (state, /** @type {string} */ key) => plain.commands.visit(state.accounts[key]),
    },
    queries: {},
  });

/** @param {Account} account */
const migrate = (account) => ({ ...account, name: account.name.toUpperCase() });

const plainObjects = defineObjects(plain);

const machines = {
  'plain objects': () => plainObjects,
  'versioned objects': () => defineObjects(timed),
  'migrated objects': () => defineObjects({ ...timed, previous: plainObjects, migrate }),
  'all accounts': allAccounts,
  'split accounts': () =>
    defineObjects({
      ...timed,
      previous: allAccounts(),
      split: (old) => Object.entries(old.accounts).map(([key, account]) => [key, migrate(account)]),
    }),
};

const create = /** @type {() => import('@raft/core').StateMachine<readonly unknown[]>} */ (
  /** @type {unknown} */ (machines[machine]())
);
const startedAt = performance.now();
const node = await startNode({
  ...options,
  storage: fileStorage({ directory }),
  transport: tcpTransport,
  stateMachine: create(),
});
await node.barrier(setup);
const startMs = performance.now() - startedAt;

const delays = monitorEventLoopDelay({ resolution: 1 });
/** @type {Promise<number>[]} */
const waits = [];
/** @type {NodeJS.Timeout | undefined} */
let writer;

/** @typedef {typeof commands} Commands */
const commands = {
  status() {
    const { role, term, lastIndex, stateMachineVersion } = node.status();
    const { user, system } = process.cpuUsage();
    return {
      role,
      term,
      lastIndex,
      version: stateMachineVersion?.active,
      cpuMs: (user + system) / 1000,
      startMs,
      alarms,
    };
  },
  /**
   * Creates all objects, or sets their deadlines again.
   * @param {number} expiresAt
   */
  async fill(expiresAt) {
    for (let from = 0; from < objects; from += 1000) {
      const keys = Array.from({ length: Math.min(1000, objects - from) }, (_, at) => String(from + at));
      await node.proposeMany(
        keys.map((key) => ['open', key, `account ${key}`, expiresAt]),
        setup,
      );
    }
  },
  /**
   * Starts steady writes, and measures event-loop blocks from now on.
   * @param {{ rate: number, key?: string }} load Without a key, each write goes to a random object.
   */
  async startWriting({ rate, key }) {
    const session = await node.openSession(setup);
    async function visit() {
      const sentAt = performance.now();
      try {
        await session.propose(['visit', key ?? String(Math.floor(Math.random() * objects))]);
        return performance.now() - sentAt;
      } catch (error) {
        console.error(`a write failed: ${String(error)}`);
        return Number.NaN;
      }
    }
    delays.enable();
    writer = setInterval(() => waits.push(visit()), 1000 / rate);
  },
  stopWriting: () => clearInterval(writer),
  /** Covers the time since the previous call. */
  async measure() {
    // The monitor sees a block only between two of its samples.
    await sleep(10);
    const all = await Promise.all(waits.splice(0));
    const blockMs = delays.max / 1e6;
    delays.reset();
    return { blockMs, waitMs: Math.max(0, ...all.filter(Number.isFinite)), failed: all.filter(Number.isNaN).length };
  },
  transferLeadership: () => node.transferLeadership(),
  snapshot: () => node.snapshot(setup),
  stop: () => node.stop(),
};

serve(commands);
