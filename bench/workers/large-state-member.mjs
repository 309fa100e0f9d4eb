// One process of the large-state benchmark.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { defineUsers, userOf } from './users.mjs';

/** @type {{ checkout: string, machine: keyof typeof workloads, records: number, logsCommands: boolean, discover: string[], listen: string, directory: string }} */
const { checkout, machine, records, logsCommands, ...options } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const core = await importFrom('@raft/core', checkout);
/** @type {typeof import('@raft/embedded')} */
const { joinCluster } = await importFrom('@raft/embedded', checkout);

const patient = { timeoutMs: 120_000 };

/** @typedef {(from: number, to: number) => Promise<unknown>} AddRecords */

const workloads = {
  async defineStateMachine() {
    /** @type {Record<string, object>} */
    const users = {};
    const stateMachine = core.defineStateMachine({
      replicate: 'commands',
      initial: { visits: 0, users },
      commands: {
        add(state, /** @type {number} */ from, /** @type {number} */ to) {
          for (let id = from; id < to; id++) state.users[`user-${id}`] = userOf(id);
        },
        visit: (state) => ++state.visits,
      },
      queries: {},
    });
    const { app, node, ready } = await joinCluster({ ...options, stateMachine, logger() {} });
    /** @type {AddRecords} */
    const add = (from, to) => app.propose(['add', from, to], patient);
    return { node, ready, add, write: () => app.propose(['visit'], patient) };
  },
  async defineObjects() {
    const stateMachine = core.defineObjects({
      initial: userOf(0),
      commands: {
        add: (user, /** @type {number} */ id) => void Object.assign(user, userOf(id)),
        visit: (user) => ++user.balance,
      },
      queries: {},
    });
    const { app, node, ready } = await joinCluster({ ...options, stateMachine, logger() {} });
    /** @type {AddRecords} */
    const add = (from, to) =>
      Promise.all(
        Array.from({ length: to - from }, (_, at) => app.propose(['add', `user-${from + at}`, from + at], patient)),
      );
    const write = () => app.propose(['visit', `user-${Math.floor(Math.random() * records)}`], patient);
    return { node, ready, add, write };
  },
  async defineTables() {
    const stateMachine = defineUsers(core, logsCommands);
    const { app, node, ready } = await joinCluster({ ...options, stateMachine, logger() {} });
    /** @type {AddRecords} */
    const add = (from, to) => app.propose(['add', from, to], patient);
    return { node, ready, add, write: () => app.propose(['visit', Math.floor(Math.random() * records)]) };
  },
};

const { node, ready, add, write } = await workloads[machine]();
await ready(patient);
await write();

const delays = monitorEventLoopDelay({ resolution: 1 });
delays.enable();
/** @type {Promise<number>[]} */
const waits = [];

async function visit() {
  const startedAt = performance.now();
  return write().then(
    () => performance.now() - startedAt,
    () => Number.NaN,
  );
}

/** @typedef {typeof commands} Commands */
const commands = {
  async fill() {
    for (let from = 0; from < records; from += 2000) await add(from, Math.min(records, from + 2000));
  },
  /** @param {number} rate */
  startWriting: (rate) => void setInterval(() => waits.push(visit()), 1000 / rate),
  snapshot: () => node.snapshot(patient),
  async backup() {
    for await (const chunk of node.backup()) void chunk;
  },
  async check() {
    const { ok, members } = await node.check(patient);
    if (!ok) throw new Error(JSON.stringify(members));
  },
  /** Covers the time since the previous call. */
  async measure() {
    // An election can follow a block.
    await sleep(2000);
    const all = await Promise.all(waits.splice(0));
    const blockMs = delays.max / 1e6;
    delays.reset();
    const { role, term } = node.status();
    return {
      role,
      term,
      blockMs,
      peakMiB: process.resourceUsage().maxRSS / 1024,
      waitMs: Math.max(...all.filter(Number.isFinite)),
      failed: all.filter(Number.isNaN).length,
    };
  },
};

serve(commands);
