// An application instance for `pnpm bench embedded`, `members` and `recovery`:
//   node embedded-instance.mjs URL-OF-@raft/embedded
// It reports its import time, then runs the tasks that its parent sends, one at a time.
const importStartedAt = performance.now();
/** @type {typeof import('@raft/embedded')} */
const { joinCluster } = await import(process.argv[2]);
const importMs = performance.now() - importStartedAt;

// These come second, because the import above would not have to load the built-in modules that they share with it.
const { pbkdf2 } = await import('node:crypto');
const { setImmediate: nextIteration } = await import('node:timers/promises');
const { runClosedLoop, value } = await import('./closed-loop.mjs');
const { startSteadyWork } = await import('./steady-work.mjs');
const { now } = await import('../harness/processes.mjs');

/** @typedef {typeof tasks} Tasks */
/** @typedef {keyof typeof operations} Operation */

/** @type {import('@raft/embedded').Cluster} */
let cluster;
/** @type {import('@raft/core').JobContext} */
let held;
/** @type {ReturnType<typeof startSteadyWork>} */
let steadyWork;
let jobs = 0;
/** @type {string[]} */
let discovered = [];

const own = `bench/${process.pid}`;
const limits = { timeoutMs: 5000 };
/** @satisfies {Record<string, (name: string) => Promise<unknown>>} */
const operations = {
  set: (name) => cluster.kv.set(name, value, limits),
  get: (name) => cluster.kv.get(name, limits),
  withLock: (name) => cluster.kv.withLock(name, () => {}, limits),
  'once, new': (name) => cluster.kv.once(`${name}/${jobs++}`, () => {}, limits),
  'once, done': (name) => cluster.kv.once(name, () => {}, limits),
};

/** Keeps one hash in the thread pool or in its queue, as a login would. */
function hashForever() {
  pbkdf2('password', 'salt', 200_000, 64, 'sha512', (error) => {
    if (error) throw error;
    hashForever();
  });
}

const tasks = {
  /**
   * Returns the milliseconds until the first write is acknowledged.
   * @param {import('@raft/embedded').JoinOptions} options
   */
  async join(options) {
    const startedAt = performance.now();
    cluster = await joinCluster({
      ...options,
      logger: (level, message) => void (level === 'error' && console.error(message)),
    });
    await cluster.kv.set(own, value, { timeoutMs: 30_000 });
    return performance.now() - startedAt;
  },

  /** @param {string[]} addresses */
  async discover(addresses) {
    discovered = addresses;
  },

  /**
   * Returns the milliseconds until the instance is ready.
   * @param {import('@raft/embedded').JoinOptions} options
   */
  async joinDiscovered(options) {
    const startedAt = performance.now();
    cluster = await joinCluster({ ...options, discover: () => discovered });
    await cluster.ready({ timeoutMs: 30_000 });
    return performance.now() - startedAt;
  },

  async status() {
    const { role, term } = cluster.node.status();
    return { role, term };
  },

  /** @param {{ operation: Operation, seconds: number }} load */
  async latency({ operation, seconds }) {
    await operations[operation](own);
    return runClosedLoop({ callers: 1, seconds, warmUp: 0 }, () => operations[operation](own));
  },

  /**
   * Divides the calls among the operations. Each caller has its own key and lock.
   * @param {import('../harness/warm-up.mjs').WarmUpLoad & { names: Operation[] }} load
   */
  async warmUp({ names, ...load }) {
    const share = { ...load, calls: load.calls / names.length, seconds: load.seconds / names.length };
    for (const name of names) await runClosedLoop(share, (_, caller) => operations[name](`${own}-${caller}`));
  },

  /**
   * Returns each acquisition of the shared lock. The times come from a clock that all processes share.
   * @param {{ contenders: number, seconds: number }} load
   */
  async contend({ contenders, seconds }) {
    /** @type {{ holder: string, from: number, to: number }[]} */
    const holds = [];
    await runClosedLoop({ callers: contenders, seconds, warmUp: 0 }, (_, caller) =>
      cluster.kv.withLock('shared', async () => {
        const from = now();
        await nextIteration();
        holds.push({ holder: `${own}/${caller}`, from, to: now() });
      }),
    );
    return holds;
  },

  /**
   * Acquires a lock and never releases it.
   * @param {{ ttlMs: number }} options
   */
  async holdLock(options) {
    held = await new Promise((resolve, reject) => {
      cluster.kv.withLock(`${own}/held`, (context) => new Promise(() => resolve(context)), options).catch(reject);
    });
  },

  /**
   * Fills the thread pool until the process ends, and runs all operations side by side.
   * @param {{ hashes: number, seconds: number }} load
   */
  async saturate({ hashes, seconds }) {
    for (let count = 0; count < hashes; count++) hashForever();
    const loops = Object.entries(operations).map(async ([operation, send]) => {
      let errors = 0;
      const result = await runClosedLoop({ callers: 1, seconds, warmUp: 0 }, () => send(own).catch(() => errors++));
      return { ...result, operation, errors };
    });
    return { latencies: await Promise.all(loops), isLockLost: !held.isHeld() };
  },

  /** @param {number} writesPerSecond */
  async startSteadyWork(writesPerSecond) {
    steadyWork = startSteadyWork(cluster, writesPerSecond);
  },

  /** @param {string} name */
  replaceSharedJob: (name) => steadyWork.replaceSharedJob(name),

  /** @param {number} time */
  steadyWorkSince: async (time) => steadyWork.since(time),
};

process.on('disconnect', () => process.exit());
process.on('message', (/** @type {{ task: keyof Tasks, argument: never }} */ { task, argument }) => {
  void tasks[task](argument).then((result) => process.send?.({ result }));
});
process.send?.({ result: importMs });
