// An application that blocks its event loop when its parent says so:   node blocking-instance.mjs OPTIONS-JSON
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../../scripts/child.mjs';
import { now } from '../harness/processes.mjs';
import { runClosedLoop } from './closed-loop.mjs';

const startedAt = now();
const { joinCluster } = await import('@raft/embedded');
const state = { startMs: 0, isLeader: false, roleChanges: 0, runs: 0, longestPauseMs: 0 };
/** @type {import('@raft/embedded').SharedCluster} */
const cluster = await joinCluster({
  ...JSON.parse(process.argv[2]),
  logger: (/** @type {string} */ _level, /** @type {string} */ _message, /** @type {any} */ fields) =>
    void (fields?.event === 'role' && state.roleChanges++),
});
const { kv } = cluster;

/** @param {number} ms */
function compute(ms) {
  for (const until = now() + ms; now() < until;);
}

const commands = {
  async ready() {
    await cluster.ready();
    await kv.set('ready', 'yes', { timeoutMs: 60_000 });
    state.startMs = now() - startedAt;
  },
  watchLeadership() {
    cluster.whileLeader(({ signal }) => {
      state.isLeader = true;
      signal.addEventListener('abort', () => (state.isLeader = false));
    });
  },
  state: () => state,
  /** @param {number} count */
  async medianWriteMs(count) {
    const times = [];
    for (let done = 0; done < count; done++) {
      const sentAt = now();
      await kv.set('key', 'value');
      times.push(now() - sentAt);
    }
    return times.toSorted((a, b) => a - b)[count >> 1];
  },
  /** @param {import('../harness/cluster.mjs').Load} load */
  write: (load) => runClosedLoop(load, () => kv.set('key', 'value')),
  keepWriting() {
    state.roleChanges = 0;
    void (async () => {
      for (let last = now(); ; last = now()) {
        await sleep(10);
        await kv.set(`key/${process.pid}`, 'value', { timeoutMs: 60_000 });
        state.longestPauseMs = Math.max(state.longestPauseMs, now() - last);
      }
    })();
  },
  /** @param {{ pattern: string, blockMs: number }} job */
  cron({ pattern, blockMs }) {
    state.roleChanges = 0;
    cluster.cron('report', pattern, () => {
      compute(blockMs);
      state.runs++;
    });
  },
  /** @param {number} blockMs */
  async blockWithLock(blockMs) {
    const { isHeld } = await kv.lock('hung');
    await kv.set('locked', 'yes');
    compute(blockMs);
    return { isHeld: isHeld(), endedAt: now() };
  },
  async takeOver() {
    while ((await kv.get('locked')) === undefined) await sleep(10);
    await kv.lock('hung');
    return now();
  },
};

/** @typedef {typeof commands} Commands */
serve(commands);
