// One process of the library benchmark. Its callers use the node in the same process, as an application does.
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { runClosedLoop, value } from './closed-loop.mjs';

/** @type {{ bootstrap: Record<string, string> } & Record<'id' | 'directory' | 'checkout' | 'machine' | 'transport', string>} */
const { id, bootstrap, directory, checkout, machine, transport } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const { defineObjects, defineStateMachine, defineTables, startNode, table } = await importFrom('@raft/core', checkout);
const { fileStorage } = await importFrom('@raft/storage-file', checkout);
const transports = await importFrom(`@raft/transport-${transport}`, checkout);
const options = { id, bootstrap, storage: fileStorage({ directory }), transport: transports[`${transport}Transport`] };

const keyBytes = 'bench/00000000'.length;
const entryBytes = keyBytes + value.length;

/** @param {string} key */
const orderOf = (key, note = padding) => ({
  id: key,
  owner: 'customer-1042',
  total: 129.5,
  paid: true,
  tags: ['new', 'retail'],
  address: { city: 'Lisbon', zip: '1000-001' },
  note,
});
/** Makes the JSON of an order as long as the value of the other benchmarks. @type {string} */
const padding = value.toString('latin1', JSON.stringify(orderOf('k'.repeat(keyBytes), '')).length);

/** @typedef {ReturnType<typeof orderOf>} Order */
/** @typedef {(key: string) => Promise<unknown>} Call */

/** @type {Record<string, () => Promise<{ node: { status(): { role: string, term: number } }, write: Call, read: Call }>>} */
const machines = {
  async bytes() {
    /** @type {Map<string, Buffer>} */
    const entries = new Map();
    /** @param {Buffer} entry */
    const put = (entry) => void entries.set(entry.toString('latin1', 0, keyBytes), entry);
    /** @type {import('@raft/core').StateMachine<Uint8Array, undefined, string>} */
    const stateMachine = {
      apply: (batch) => batch.map(({ command }) => put(Buffer.from(command))),
      query: (key) => entries.get(key),
      async *snapshot() {
        yield Buffer.concat([...entries.values()]);
      },
      async restore(chunks) {
        const parts = [];
        for await (const chunk of chunks) parts.push(chunk);
        const bytes = Buffer.concat(parts);
        entries.clear();
        for (let at = 0; at < bytes.length; at += entryBytes) put(bytes.subarray(at, at + entryBytes));
      },
    };
    const node = await startNode({ ...options, stateMachine });
    return {
      node,
      write: (key) => node.propose(Buffer.concat([Buffer.from(key), value])),
      read: (key) => node.read(key),
    };
  },
  async defineStateMachine() {
    const orders = defineStateMachine({
      // One value with all records is too large to copy for each command.
      replicate: 'commands',
      initial: { orders: /** @type {Record<string, Order>} */ (Object.create(null)) },
      commands: {
        put: (state, /** @type {string} */ key, /** @type {Order} */ order) => void (state.orders[key] = order),
      },
      queries: { get: (state, /** @type {string} */ key) => state.orders[key] },
    });
    const node = await startNode({ ...options, stateMachine: orders() });
    return { node, write: (key) => node.propose(['put', key, orderOf(key)]), read: (key) => node.read(['get', key]) };
  },
  async defineObjects() {
    const orders = defineObjects({
      initial: { order: /** @type {Order | null} */ (null) },
      // A write that changes nothing is not logged, which would flatter objects here.
      commands: {
        put: (state, /** @type {Order} */ order) =>
          void (state.order = { ...order, total: (state.order?.total ?? 0) + 1 }),
      },
      queries: { get: (state) => state.order },
    });
    const node = await startNode({ ...options, stateMachine: orders() });
    return { node, write: (key) => node.propose(['put', key, orderOf(key)]), read: (key) => node.read(['get', key]) };
  },
  async defineTables() {
    const orders = defineTables({
      version: 1,
      // This is not the default in every build.
      replicate: 'rows',
      tables: { orders: table() },
      commands: {
        put(db, /** @type {string} */ key, /** @type {Order} */ order) {
          // Tables skip a write that changes nothing, which would flatter them here.
          order.total = this.now;
          db.orders.set(key, order);
        },
      },
      queries: { get: (db, /** @type {string} */ key) => db.orders.get(key) },
    });
    const node = await startNode({ ...options, stateMachine: orders() });
    return { node, write: (key) => node.propose(['put', key, orderOf(key)]), read: (key) => node.read(['get', key]) };
  },
};

const { node, write, read } = await machines[machine]();

/** @typedef {typeof commands} Commands */
const commands = {
  isLeader: () => node.status().role === 'leader',
  /** @param {import('../harness/cluster.mjs').Load} load */
  load: (load) => runClosedLoop(load, load.operation === 'reads' ? read : write),
};

serve(commands);
