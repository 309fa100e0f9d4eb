// One process of the large-state benchmark.
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { serve } from '../../scripts/child.mjs';

/** @type {{ checkout: string, discover: string[], listen: string, directory: string }} */
const { checkout, ...options } = JSON.parse(process.argv[2]);
/** @param {string} name */
const load = (name) => import(pathToFileURL(join(checkout, 'packages', name, 'dist/index.js')).href);
/** @type {[typeof import('@raft/core'), typeof import('@raft/embedded')]} */
const [{ defineStateMachine }, { joinCluster }] = await Promise.all([load('core'), load('embedded')]);

const patient = { timeoutMs: 120_000 };
/** @type {Record<string, object>} */
const users = {};
const stateMachine = defineStateMachine({
  initial: { visits: 0, users },
  commands: {
    add(state, /** @type {number} */ from, /** @type {number} */ to) {
      for (let id = from; id < to; id++)
        state.users[`user-${id}`] = { id, name: `name ${id}`, tags: ['a', 'b'], balance: 3 * id };
    },
    visit: (state) => ++state.visits,
  },
  queries: {},
});
const { app, node, ready } = await joinCluster({ ...options, stateMachine, logger() {} });
await ready(patient);

const delays = monitorEventLoopDelay({ resolution: 1 });
delays.enable();
/** @type {Promise<number>[]} */
const waits = [];

async function visit() {
  const startedAt = performance.now();
  return app.propose(['visit'], patient).then(
    () => performance.now() - startedAt,
    () => Number.NaN,
  );
}

/** @typedef {typeof commands} Commands */
const commands = {
  /** @param {number} records */
  async fill(records) {
    for (let from = 0; from < records; from += 2000)
      await app.propose(['add', from, Math.min(records, from + 2000)], patient);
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
      waitMs: Math.max(...all.filter(Number.isFinite)),
      failed: all.filter(Number.isNaN).length,
    };
  },
};

serve(commands);
