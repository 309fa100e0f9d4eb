// One member of the viewers benchmark, with its own viewers and buyers.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../../scripts/child.mjs';
import { importFrom, waitFor } from '../harness/processes.mjs';
import { runClosedLoop } from './closed-loop.mjs';

/** @type {{ checkout: string, id: string, peers: Record<string, string>, directory: string, queryMs: number }} */
const { checkout, id, peers, directory, queryMs } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const { defineTables, startNode, table } = await importFrom('@raft/core', checkout);
const { fileStorage } = await importFrom('@raft/storage-file', checkout);
const { tcpTransport } = await importFrom('@raft/transport-tcp', checkout);

/** Milliseconds on a clock that all processes of the machine share. */
const now = () => Number(process.hrtime.bigint()) / 1e6;
const cell = new Int32Array(new SharedArrayBuffer(4));
/** Queries take time only until then, so that a build that cannot keep up recovers for the next measurement. */
let measuredUntil = 0;
/** Each wait takes a little longer than requested, so the next one is shortened by this much. */
let excessMs = 0;

/** Blocks the event loop without using a core. */
function block() {
  const startedAt = now();
  if (startedAt >= measuredUntil) return;
  const waitMs = queryMs - excessMs;
  Atomics.wait(cell, 0, 0, waitMs);
  excessMs = Math.min(now() - startedAt - waitMs, queryMs / 2);
}

/** @type {import('@raft/core').Table<{ sold: number, seats: number[] }>} */
const events = table();
const shop = defineTables({
  version: 1,
  // This is not the default in every build.
  replicate: 'rows',
  tables: { events },
  commands: {
    sell(db) {
      const event = db.events.get('concert') ?? db.events.set('concert', { sold: 0, seats: Array(100).fill(0) });
      return ++event.sold;
    },
  },
  queries: {
    seats(db, /** @type {number} */ _viewer) {
      block();
      return db.events.get('concert');
    },
  },
});

const node = await startNode({
  id,
  bootstrap: peers,
  transport: tcpTransport,
  storage: fileStorage({ directory }),
  stateMachine: shop(),
  logger: (level, message) => level === 'error' && console.error(`node ${id}: ${message}`),
});

/** @type {{ sold: number | undefined, leave: () => void }[]} */
let viewers = [];
/** For each number of sold seats, the last time at which a viewer still showed it. @type {Map<number, number>} */
const shownUntil = new Map();

/** @param {number} argument */
function addViewer(argument) {
  /** @type {(typeof viewers)[number]} */
  const viewer = {
    sold: undefined,
    leave: node.subscribe(['seats', argument], (event) => {
      if (viewer.sold !== undefined) shownUntil.set(viewer.sold, Math.min(now(), measuredUntil));
      viewer.sold = event?.sold ?? 0;
    }),
  };
  return viewer;
}

/** @typedef {typeof commands} Commands */
const commands = {
  /** @param {import('../harness/cluster.mjs').Load} load */
  warmUp: (load) => runClosedLoop(load, () => node.propose(['sell'], { timeoutMs: 60_000 })),

  /** Replaces the viewers, and waits for their first results. @param {{ count: number, isPersonal: boolean }} audience */
  async watch({ count, isPersonal }) {
    for (const { leave } of viewers) leave();
    await node.barrier({ timeoutMs: 60_000 });
    viewers = Array.from({ length: count }, (_, at) => addViewer(isPersonal ? at : 0));
    await waitFor('the first results', async () => viewers.every(({ sold }) => sold !== undefined));
  },

  /** @param {{ buyers: number, pauseMs: number, seconds: number }} load */
  async sell({ buyers, pauseMs, seconds }) {
    /** @type {{ sold: number, at: number }[]} */
    const sales = [];
    let failed = 0;
    const delays = monitorEventLoopDelay({ resolution: 1 });
    shownUntil.clear();
    delays.enable();
    measuredUntil = now() + 1000 * seconds;
    const buy = async () => {
      for (await sleep(Math.random() * pauseMs); now() < measuredUntil; await sleep(pauseMs)) {
        const sold = await node.propose(['sell']).catch(() => void failed++);
        if (sold !== undefined && now() < measuredUntil) sales.push({ sold, at: now() });
      }
    };
    await Promise.all(Array.from({ length: buyers }, buy));
    delays.disable();
    for (const { sold = 0 } of viewers) shownUntil.set(sold, measuredUntil);
    return { sales, failed, blockMs: delays.max / 1e6, shownUntil: [...shownUntil] };
  },

  /** Waits until every viewer shows the latest sale. */
  async catchUp() {
    const event = await node.read(['seats', 0], { timeoutMs: 60_000 });
    await waitFor('the latest result', async () => viewers.every(({ sold = 0 }) => sold >= (event?.sold ?? 0)));
  },

  term: () => node.status().term,
};

serve(commands);
