// An application instance for `pnpm bench embedded`, `members`, `recovery`, `replay` and `restart`:
//   node embedded-instance.mjs OPTIONS-JSON
const importStartedAt = performance.now();
/** @type {typeof import('@raft/embedded')} */
const { joinCluster } = await import(JSON.parse(process.argv[2]).entry);
const importMs = performance.now() - importStartedAt;

// These come second, because the import above would not have to load the built-in modules that they share with it.
const { serve } = await import('../../scripts/child.mjs');
const { runClosedLoop, value } = await import('./closed-loop.mjs');
const { startSteadyWork } = await import('./steady-work.mjs');

/** @typedef {typeof commands} Commands */
/** @typedef {keyof typeof operations} Operation */

/** @type {import('@raft/embedded').Cluster} */
let cluster;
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
  'once-new': (name) => cluster.kv.once(`${name}/${jobs++}`, () => {}, limits),
  'once-done': (name) => cluster.kv.once(name, () => {}, limits),
};

const commands = {
  importMs: () => importMs,
  cpuMs: () => (process.cpuUsage().user + process.cpuUsage().system) / 1000,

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

  /** @param {{ keys: number, ttlMs: number | undefined }} load */
  async fill({ keys, ttlMs }) {
    const session = new Uint8Array(256);
    let left = keys;
    const write = async () => {
      while (left-- > 0) await cluster.kv.set(`session/${crypto.randomUUID()}`, session, { ttlMs, timeoutMs: 60_000 });
    };
    await Promise.all(Array.from({ length: 512 }, write));
  },

  /**
   * Writes one entry for each increment, as light traffic does, because calls with different signals are not batched.
   * @param {number} count
   */
  async increment(count) {
    let left = count;
    const write = async () => {
      const options = { ttlMs: 3_600_000, timeoutMs: 60_000, signal: new AbortController().signal };
      while (left-- > 0) await cluster.kv.increment(`hits/${left % 1000}`, 1, options);
    };
    await Promise.all(Array.from({ length: 128 }, write));
  },

  snapshot: () => cluster.node.snapshot({ timeoutMs: 60_000 }),

  /** Returns the milliseconds that it takes. */
  async close() {
    const startedAt = performance.now();
    await cluster.close();
    return performance.now() - startedAt;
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

serve(commands);
