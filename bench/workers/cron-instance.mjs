// An application with one cron job per customer:   node --expose-gc cron-instance.mjs OPTIONS-JSON
import { joinCluster } from '@raft/embedded';
import { serve } from '../../scripts/child.mjs';

/** @type {string[]} */
const warnings = [];
/** @type {{ job: number, delayMs: number }[]} */
const starts = [];
/** @type {{ id: string, peers: Record<string, string>, directory: string }} */
const { id, peers, directory } = JSON.parse(process.argv[2]);
const cluster = await joinCluster({
  id,
  peers,
  directory,
  logger(/** @type {string} */ level, /** @type {string} */ message) {
    if (level === 'warn' || level === 'error') warnings.push(message);
  },
});

const commands = {
  async ready() {
    await cluster.ready();
    await cluster.kv.set('ready', 'yes', { timeoutMs: 60_000 });
    warnings.length = 0;
  },
  /** @param {{ count: number, pattern: string }} jobs */
  register({ count, pattern }) {
    for (let job = 0; job < count; job++) {
      cluster.cron(`customer/${job}`, pattern, ({ scheduledAt }) => {
        starts.push({ job, delayMs: Date.now() - scheduledAt.getTime() });
      });
    }
  },
  heapBytes() {
    globalThis.gc?.();
    return process.memoryUsage().heapUsed;
  },
  state() {
    const { term, lastIndex } = cluster.node.status();
    return { term, lastIndex, started: starts.length, warnings };
  },
  starts: () => starts,
};

/** @typedef {typeof commands} Commands */
serve(commands);
