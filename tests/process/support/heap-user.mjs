// Runs three nodes next to the application's own data, and prints what they log and export about the heap.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, Worker } from 'node:worker_threads';
import { defineTables, startNode, systemClock, table } from '@raft/core';
import { heapUsage } from '@raft/core/internal';
import { monitor } from '@raft/monitor';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';

const MiB = 2 ** 20;
const limits = process.argv[2];
if (isMainThread && limits !== undefined) await once(new Worker(import.meta.filename, JSON.parse(limits)), 'exit');
else await main();

async function main() {
  const events = [];
  const logger = (level, _message, { event } = {}) => event?.startsWith('heap_') && events.push(`${level} ${event}`);
  const define = defineTables({ version: 1, tables: { rows: table() }, commands: {}, queries: {} });
  const start = (options) => {
    const parts = { transport: memoryNetwork().transport, storage: memoryStorage(), stateMachine: define() };
    return startNode({ id: '1', bootstrap: { 1: '1' }, logger, ...parts, ...options });
  };
  const custom = { clock: { ...systemClock() }, logger: (...record) => logger(...record) };
  const nodes = [await start(), await start(), await start(custom)];
  const template = Array.from({ length: 1024 }, () => 0.5);
  const megabyte = () => Array.from({ length: 128 }, () => template.slice());
  const collectUntil = async (isDone) => {
    while (!isDone()) {
      globalThis.gc();
      // Pace the collections, which are expensive.
      await sleep(100);
    }
  };

  const data = [];
  for (let i = 0; i < 250; i++) {
    data[i % 40] = megabyte();
    if (i % 50 === 0) await nextIteration();
  }
  await collectUntil(heapUsage);
  events.push('churned');

  for (const round of [1, 2]) {
    while (data.length < 144) data.push(megabyte());
    await collectUntil(() => heapUsage().isHigh);
    if (round === 1) data.length = 0;
    if (round === 1) await collectUntil(() => !heapUsage().isHigh);
  }

  events.push('late logger');
  nodes.push(await start(), await start({ logger: custom.logger }));

  const server = createServer(monitor(nodes[0])).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const get = (path) => fetch(`http://127.0.0.1:${server.address().port}${path}`);
  const text = await (await get('/metrics')).text();
  const metric = (name) => Number(new RegExp(`^raft_heap_${name}_bytes (.*)`, 'm').exec(text)[1]) / MiB;
  let stream = '';
  for await (const chunk of (await get('/events')).body) if ((stream += Buffer.from(chunk)).includes('\n\n')) break;
  const { heap } = JSON.parse(stream.split('\n\n')[0].slice('data: '.length));
  server.close().closeAllConnections();
  await Promise.all(nodes.map((node) => node.stop()));
  const result = { events, liveMiB: metric('live'), limitMiB: metric('limit'), heap, keptMiB: data.length };
  console.log(JSON.stringify({ ...result, isWatching: heapUsage() !== undefined }));
}
