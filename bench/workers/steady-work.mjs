// The load of one instance in `pnpm bench recovery`, and a record of when it succeeded.
import { now } from '../harness/processes.mjs';

/** @typedef {'writes' | 'lock' | 'cron' | 'shared lock' | 'shared cron'} Work */

/**
 * A call, or for a cron job, the moment at which a run started. `endedAt` is absent while a call is pending.
 * @typedef {{ work: Work, startedAt: number, endedAt?: number | undefined, error?: string }} Sample
 */

/**
 * Starts work that continues until the process ends.
 * @param {import('@raft/embedded').Cluster} cluster
 * @param {number} writesPerSecond
 */
export function startSteadyWork({ kv, cron, node }, writesPerSecond) {
  const own = `bench/${process.pid}`;
  /** @type {Sample[]} */
  const samples = [];
  /** @type {number[]} */
  const electedAt = [];
  /** @type {ReturnType<typeof cron> | undefined} */
  let sharedJob;

  /** @type {(work: Work, call: () => Promise<unknown>) => Promise<void>} */
  async function record(work, call) {
    /** @type {Sample} */
    const sample = { work, startedAt: now() };
    samples.push(sample);
    await call().catch((/** @type {unknown} */ error) => (sample.error = String(error)));
    sample.endedAt = now();
  }

  /** @type {(work: Work, name: string) => Promise<never>} */
  async function keepLocking(work, name) {
    for (;;) await record(work, () => kv.withLock(name, () => {}));
  }

  /** @type {(work: Work, name: string) => ReturnType<typeof cron>} */
  const everySecond = (work, name) => cron(name, '* * * * * *', () => record(work, async () => {}));

  const startedAt = now();
  let writes = 0;
  // Timers fire late, so the clock decides how many writes are due.
  setInterval(() => {
    const due = ((now() - startedAt) * writesPerSecond) / 1000;
    for (; writes < due; writes++) void record('writes', () => kv.set(own, 'value'));
  }, 1000 / writesPerSecond);
  void keepLocking('lock', own);
  void keepLocking('shared lock', 'shared');
  everySecond('cron', own);
  node.on('role', ({ role }) => void (role === 'leader' && electedAt.push(now())));

  return {
    /** @param {string} name */
    async replaceSharedJob(name) {
      await sharedJob?.stop();
      sharedJob = everySecond('shared cron', name);
    },
    /** @param {number} time */
    since: (time) => ({
      samples: samples.filter(({ endedAt = Infinity }) => endedAt >= time),
      electedAt: electedAt.filter((at) => at >= time),
    }),
  };
}
