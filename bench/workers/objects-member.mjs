// One process of the objects benchmark.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineObjects, startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../scripts/child.mjs';

/** @type {{ id: string, bootstrap: Record<string, string>, directory: string } & Record<'megabytes' | 'objects' | 'viewers' | 'rate', number>} */
const { id, bootstrap, directory, megabytes, objects, viewers, rate } = JSON.parse(process.argv[2]);
const members = Object.keys(bootstrap).length;
const setup = { timeoutMs: 30_000 };

/** @param {number} n */
const shape = (n) => ({ id: n, x: 0, y: 0, w: 120, h: 80, color: '#ffcc00', text: `note ${n}` });
const shapesPerObject = Math.ceil((1e6 * megabytes) / objects / JSON.stringify(shape(100)).length);
const shapes = () => Array.from({ length: shapesPerObject }, (_, n) => shape(n));
const boards = defineObjects({
  initial: { shapes: [shape(0)] },
  commands: { fill: (board) => void (board.shapes = shapes()), move: (board) => ++board.shapes[0].x },
  queries: { board: (board) => board },
});
const node = await startNode({
  id,
  bootstrap,
  storage: fileStorage({ directory }),
  transport: tcpTransport,
  stateMachine: boards(),
});

/** @type {Promise<number>[]} */
const writes = [];
/** @type {NodeJS.Timeout | undefined} */
let timer;
let firstTerm = 0;
let updates = 0;

async function write() {
  const key = String(Math.floor(Math.random() * (writes.length % 2 === 0 ? viewers : objects)) % objects);
  const startedAt = performance.now();
  try {
    await node.propose(['move', key]);
    return performance.now() - startedAt;
  } catch (error) {
    console.error(`a write failed: ${String(error)}`);
    return Number.NaN;
  }
}

/** @typedef {typeof commands} Commands */
const commands = {
  /** Returns the size of the state in megabytes. */
  async fill() {
    const batch = Math.min(1000, Math.ceil(10_000 / shapesPerObject));
    for (let from = 0; from < objects; from += batch) {
      const length = Math.min(batch, objects - from);
      await Promise.all(Array.from({ length }, (_, at) => node.propose(['fill', String(from + at)], setup)));
    }
    return (objects * JSON.stringify({ shapes: shapes() }).length) / 1e6;
  },
  async view() {
    await node.barrier(setup);
    for (let viewer = Number(id) - 1; viewer < viewers; viewer += members) {
      await new Promise((resolve) => node.subscribe(['board', String(viewer % objects)], () => resolve(updates++)));
    }
  },
  startWriting() {
    firstTerm = node.status().term;
    updates = 0;
    timer = setInterval(() => writes.push(write()), (1000 * members) / rate);
  },
  async snapshot() {
    const delays = monitorEventLoopDelay({ resolution: 1 });
    delays.enable();
    // The monitor sees a block only between two of its samples.
    await sleep(10);
    const startedAt = performance.now();
    await node.snapshot({ timeoutMs: 60_000 });
    const seconds = (performance.now() - startedAt) / 1000;
    await sleep(10);
    delays.disable();
    return { role: node.status().role, 'snapshot, s': seconds, 'longest block, ms': delays.max / 1e6 };
  },
  async stopWriting() {
    clearInterval(timer);
    const latencies = (await Promise.all(writes)).filter(Number.isFinite).toSorted((a, b) => a - b);
    return {
      writes: writes.length,
      'failed writes': writes.length - latencies.length,
      elections: node.status().term - firstTerm,
      'viewer updates': updates,
      'write p50, ms': latencies[latencies.length >> 1],
      'write p99, ms': latencies[Math.floor(0.99 * latencies.length)],
    };
  },
};

serve(commands);
