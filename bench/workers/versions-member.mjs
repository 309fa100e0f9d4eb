// One process of the versions benchmark.
import { randomUUID } from 'node:crypto';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineObjects, defineStateMachine, defineTables, startNode, table } from '@raft/core';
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
    replicate: 'commands',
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

/** @typedef {Account & { plan?: string }} User */

/** @type {() => import('@raft/core').Table<User>} */
const userTable = table;

/** Each version has its own index functions, as in an application whose row type changes. */
const userTables = () => ({
  users: userTable()
    .index('byName', (user) => [user.name.toLowerCase()])
    .index('byVisits', (user) => [user.visits]),
});
/** @typedef {import('@raft/core').Database<ReturnType<typeof userTables>>} Db */

/** @param {Partial<User>} defaults */
const userCommands = (defaults) => ({
  /** @type {(db: Db, from: number, to: number) => void} */
  openMany(db, from, to) {
    for (let id = from; id < to; id++) db.users.set(String(id), { ...initial, name: `Account ${id}`, ...defaults });
  },
  /** @type {(db: Db, key: string) => number} */
  visit: (db, key) => ++(db.users.get(key) ?? { visits: 0 }).visits,
  /** Returns false if the name is taken. @type {(db: Db, name: string) => boolean} */
  signUp(db, name) {
    if (db.users.list({ index: 'byName', match: [name.toLowerCase()], limit: 1 }).items.length > 0) return false;
    db.users.set(name, { ...initial, name, ...defaults });
    return true;
  },
});

const users = defineTables({
  version: 1,
  tables: userTables(),
  commands: userCommands({}),
  queries: {},
});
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
  users: () => users,
  'users with plans': () =>
    defineTables({
      version: 2,
      previous: users,
      tables: userTables(),
      migrate: { users: (user) => ({ ...user, plan: 'free' }) },
      commands: userCommands({ plan: 'free' }),
      queries: {},
    }),
};
const hasTables = machine === 'users' || machine === 'users with plans';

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
      const to = Math.min(objects, from + 1000);
      const keys = Array.from({ length: to - from }, (_, at) => String(from + at));
      await node.proposeMany(
        hasTables ? [['openMany', from, to]] : keys.map((key) => ['open', key, `account ${key}`, expiresAt]),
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
    async function write() {
      const target = key ?? String(Math.floor(Math.random() * objects));
      if (!hasTables || Math.random() < 0.5) return void (await session.propose(['visit', target]));
      const isNew = Math.random() < 0.5;
      const name = isNew ? randomUUID() : `ACCOUNT ${target}`;
      if ((await session.propose(['signUp', name])) !== isNew) throw new Error(`wrong uniqueness check of ${name}`);
    }
    async function visit() {
      const sentAt = performance.now();
      try {
        await write();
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
    const peakMiB = process.resourceUsage().maxRSS / 1024;
    return {
      blockMs,
      peakMiB,
      waitMs: Math.max(0, ...all.filter(Number.isFinite)),
      failed: all.filter(Number.isNaN).length,
    };
  },
  transferLeadership: () => node.transferLeadership(),
  snapshot: () => node.snapshot(setup),
  stop: () => node.stop(),
};

serve(commands);
