// The node of the values benchmark.
import { deserialize, serialize } from 'node:v8';
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';

/** @type {{ checkout: string, shape: keyof typeof shapes, records?: number }} */
const { checkout, shape, records = 10_000 } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const { defineObjects, defineStateMachine, startNode, structuredCodec } = await importFrom('@raft/core', checkout);
const { memoryStorage } = await importFrom('@raft/storage-memory', checkout);
const { memoryNetwork } = await importFrom('@raft/transport-memory', checkout);

const users = Array.from({ length: records }, (_, at) => ({
  id: `user-${at}`,
  name: `Customer ${at}`,
  email: `customer${at}@example.com`,
  isActive: true,
  visits: 0,
}));
/** @typedef {(typeof users)[number]} User */
const byId = () => users.map((user) => /** @type {const} */ ([user.id, user]));

/** @type {<Users>(all: Users, find: (all: Users, at: number) => User | undefined, codec?: import('@raft/core').Codec<unknown>) => unknown} */
const defineUsers = (all, find, codec) =>
  defineStateMachine({
    ...(codec && { codec }),
    initial: { all },
    commands: { visit: (state, /** @type {number} */ at) => ++(find(state.all, at) ?? { visits: 0 }).visits },
    queries: {},
  });

const counter = {
  initial: { visits: 0 },
  commands: { visit: (/** @type {{ visits: number }} */ state) => ++state.visits },
  queries: {},
};
const shapes = {
  counter: () => defineStateMachine(counter),
  objects: () => defineObjects(counter),
  array: () => defineUsers(users, (all, at) => all[at]),
  dictionary: () => defineUsers(Object.fromEntries(byId()), (all, at) => all[`user-${at}`]),
  bare: () => defineUsers(Object.setPrototypeOf(Object.fromEntries(byId()), null), (all, at) => all[`user-${at}`]),
  map: () => defineUsers(new Map(byId()), (all, at) => all.get(`user-${at}`), structuredCodec()),
  custom: () => defineUsers(users, (all, at) => all[at], { encode: serialize, decode: deserialize }),
};

const node = await startNode({
  id: '1',
  bootstrap: { 1: '1' },
  storage: memoryStorage(),
  transport: memoryNetwork().transport,
  stateMachine: /** @type {() => import('@raft/core').StateMachine<unknown[]>} */ (shapes[shape]())(),
  logger() {},
});

/** JSON cannot hold a Map. */
const plain = shape === 'dictionary' || shape === 'bare' ? Object.fromEntries(byId()) : users;

let sent = 0;
function visit() {
  const at = (sent++ * 7919) % records;
  return node.propose(['visit', shape === 'objects' ? `user-${at}` : at], { timeoutMs: 120_000 });
}

/**
 * Returns the microseconds of CPU time per run. The batches grow, because reading that time is a system call.
 * @type {(seconds: number, batch: (runs: number) => unknown, runs: number) => Promise<number>}
 */
async function measure(seconds, batch, runs) {
  const start = process.cpuUsage();
  for (let total = runs; ; total += runs) {
    await batch(runs);
    const { user, system } = process.cpuUsage(start);
    if (user + system >= 1e6 * seconds) return (user + system) / total;
    if (user + system < 2e5 * seconds) runs *= 2;
  }
}

/** @typedef {typeof commands} Commands */
const commands = {
  /** @param {{ callers: number, seconds: number }} load */
  propose({ callers, seconds }) {
    /** @param {number} left */
    const batch = (left) =>
      Promise.all(
        Array.from({ length: callers }, async () => {
          while (left-- > 0) await visit();
        }),
      );
    return measure(seconds, batch, callers);
  },
  /** @param {number} seconds */
  stringify: (seconds) =>
    measure(seconds, (runs) => Array.from({ length: runs }, () => JSON.stringify(plain).length), 1),
};

serve(commands);
