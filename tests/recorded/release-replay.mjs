// Records logs whose replay depends on a rule that must never change, such as what a command that throws leaves behind.
import { pack } from './directories.mjs';
import { logsCommands, patient, waitFor } from './library.mjs';

/**
 * @typedef {import('./library.mjs').Library} Library
 * @typedef {import('@raft/core').RaftNode<any, any, any, any>} Node
 * @typedef {{ contents: unknown, files: Record<string, string> }} ReplayRecording
 * @typedef {{ define(core: any): any, write(node: Node): Promise<unknown>, query: string[] }} Application
 */

/** An alarm that charges a fee and throws while the account is overdrawn. Releases differ in how often they log it. */
const overdraft = {
  ...logsCommands,
  version: 1,
  initial: { dueAt: 0, isOverdrawn: false, fees: 0, settled: 0 },
  commands: {
    /** @type {(this: { now: number }, state: any, isOverdrawn: boolean) => void} */
    pay(state, isOverdrawn) {
      Object.assign(state, { isOverdrawn, dueAt: this.now + 1 });
    },
  },
  queries: { all: (/** @type {any} */ state) => state },
  alarm: {
    at: (/** @type {any} */ state) => state.dueAt || undefined,
    run(/** @type {any} */ state) {
      if (state.isOverdrawn) throw new Error(`fee ${++state.fees}`);
      Object.assign(state, { dueAt: 0, settled: state.settled + 1 });
    },
  },
};

/** @type {(node: Node, key: string[]) => Promise<void>} */
async function overdraw(node, key) {
  const state = () => node.read(['all', ...key], patient);
  await node.propose(['pay', ...key, true], patient);
  // 8c03929e never logs an alarm that throws.
  await waitFor('the alarm', async () => node.status().stateMachineVersion?.failingAlarms || (await state()).fees > 0);
  await node.propose(['pay', ...key, false], patient);
  await waitFor('the settlement', async () => (await state()).settled > 0);
}

/** Objects without a version. A command that throws keeps its changes. */
const payments = {
  ...logsCommands,
  initial: { ids: [] },
  commands: {
    /** @type {(account: any, id: string) => void} */
    pay(account, id) {
      account.ids.push(id);
      if (id.endsWith('declined')) throw new Error('declined');
    },
  },
  queries: { all: (/** @type {any} */ account) => account },
};

/** @type {(node: Node, phase: string) => Promise<void>} */
async function pay(node, phase) {
  await node.propose(['pay', 'account', phase], patient);
  await node.propose(['pay', 'account', `${phase}/declined`], patient).catch((error) => {
    if (!error.message.includes('declined')) throw error;
  });
}

/** @type {(fields: object) => (core: any) => unknown} */
const results =
  (fields) =>
  ({ defineTables, structuredCodec, table }) =>
    defineTables({
      ...fields,
      version: 1,
      codec: structuredCodec(),
      tables: { results: table() },
      commands: {
        /** @type {(db: any, levels: number) => unknown} */
        nest(db, levels) {
          db.results.set(`nested ${levels}`, { levels });
          return Array.from({ length: levels }).reduce((inner) => [inner], 1);
        },
        /** Only a query can use `through`. @type {(db: any) => void} */
        listThrough(db) {
          try {
            db.results.list({ through: 'cursor', limit: 1 });
          } catch (error) {
            db.results.set('through', { message: /** @type {Error} */ (error).message });
          }
        },
      },
      queries: { all: (/** @type {any} */ db) => db.results.list({ limit: 100 }).items },
    });

/** Some releases accept the deeper result, and others reject it. @type {(node: Node) => Promise<void>} */
async function nest(node) {
  await node.propose(['nest', 1000], patient);
  await node.propose(['nest', 1700], patient).catch((error) => {
    if (!/levels|deeply/.test(error.message)) throw error;
  });
}

/** @satisfies {Record<string, Application>} */
export const applications = {
  alarm: {
    define: ({ defineStateMachine }) => defineStateMachine(overdraft),
    write: (node) => overdraw(node, []),
    query: ['all'],
  },
  objectAlarm: {
    define: ({ defineObjects }) => defineObjects(overdraft),
    write: (node) => overdraw(node, ['account']),
    query: ['all', 'account'],
  },
  objects: {
    define: ({ defineObjects }) => defineObjects(payments),
    async write(node) {
      await pay(node, 'snapshot');
      await node.snapshot();
      await pay(node, 'log');
    },
    query: ['all', 'account'],
  },
  commandResults: {
    define: results(logsCommands),
    write: (node) => nest(node).then(() => node.propose(['listThrough'], patient)),
    query: ['all'],
  },
  rowResults: { define: results({ replicate: 'rows' }), write: nest, query: ['all'] },
};

/** @type {(library: Library, name: keyof typeof applications, directory: string) => Promise<Node>} */
export function startApplication({ core, fileStorage, memoryNetwork }, name, directory) {
  return core.startNode({
    id: '1',
    bootstrap: { 1: '1' },
    // The log must hold the whole state.
    bootstrapFromClock: false,
    storage: fileStorage({ directory, segmentBytes: 128 * 1024 }),
    transport: memoryNetwork().transport,
    stateMachine: applications[name].define(core)(),
    logger() {},
  });
}

/** @type {(library: Library, name: keyof typeof applications, directory: string) => Promise<ReplayRecording>} */
export async function recordReplay(library, name, directory) {
  const node = await startApplication(library, name, directory);
  try {
    const { query, write } = applications[name];
    if (name !== 'objects') await waitFor('version 1', () => node.status().stateMachineVersion?.active === 1);
    await write(node);
    // Copy the files of the idle node, because a clean stop may replace the entries with a snapshot.
    return { contents: await node.read(query, patient), files: pack(directory) };
  } finally {
    await node.stop();
  }
}
