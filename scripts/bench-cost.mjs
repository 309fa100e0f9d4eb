// What a write or a read costs, and where: three servers and their client in one thread, their logs in memory.
//   pnpm bench:cost [--read] [--callers 256] [--seconds 5] [--build DIRECTORY]
// It is processor time, so that other work on the machine counts little. --build measures the packages of another checkout. The lines say which
// share of the time each station takes, in all four together.
import { mkdtempSync, rmSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { freePorts } from './bench/ports.mjs';

const { values: flags } = parseArgs({
  options: {
    read: { type: 'boolean', default: false },
    callers: { type: 'string', default: '256' },
    seconds: { type: 'string', default: '5' },
    build: { type: 'string', default: join(import.meta.dirname, '..') },
  },
});
const load = async (name) => import(join(flags.build, 'packages', name, 'dist/index.js'));
const [{ createNode }, { KvClient, KvStateMachine, kvService }, { tcpConnector, tcpTransport }, { fileStorage }] =
  await Promise.all(['core', 'kv', 'transport-tcp', 'storage-file'].map(load));

// /dev/shm is in memory; elsewhere the disk takes part.
const directory = mkdtempSync(join(process.platform === 'linux' ? '/dev/shm' : tmpdir(), 'raft-cost-'));
const addresses = Object.fromEntries((await freePorts(3)).map((port, at) => [at + 1, `127.0.0.1:${port}`]));
const servers = await Promise.all(Object.keys(addresses).map(start));
const client = new KvClient({ peers: addresses, connector: tcpConnector(), timeoutMs: 20_000 });
const value = Buffer.alloc(256, 'raft');
const keys = 10_000;
for (let at = 0; at < keys; at += 500)
  await Promise.all(Array.from({ length: 500 }, (_, n) => client.set(`key/${at + n}`, value)));

let calls = 0;
let hasEnded = false;
const callers = Promise.all(Array.from({ length: Number(flags.callers) }, call));
// V8 compiles what is used often in the first seconds.
await sleep(3000);
const profiler = new Session();
profiler.connect();
await profiler.post('Profiler.enable');
await profiler.post('Profiler.start');
const [callsBefore, before] = [calls, process.cpuUsage()];
await sleep(Number(flags.seconds) * 1000);
const { user, system } = process.cpuUsage(before);
const perCall = (user + system) / (calls - callsBefore);
const { profile } = await profiler.post('Profiler.stop');
hasEnded = true;
await callers;
console.log(`${perCall.toFixed(1)} µs a ${flags.read ? 'read' : 'write'} with ${flags.callers} callers`);
for (const [name, share] of stationsOf(profile))
  console.log(`${(100 * share).toFixed(0).padStart(4)} % ${(share * perCall).toFixed(1).padStart(7)} µs  ${name}`);
await client[Symbol.asyncDispose]();
for (const { node, transport } of servers) await node.stop().then(() => transport.close());
rmSync(directory, { recursive: true });

async function call() {
  while (!hasEnded) {
    const key = `key/${calls++ % keys}`;
    await (flags.read ? client.get(key) : client.set(key, value));
  }
}

async function start(id) {
  const node = {};
  const names = ['propose', 'read', 'status', 'on', 'registerSession', 'keepSession', 'closeSession'];
  const served = Object.fromEntries(names.map((name) => [name, (...given) => node.made[name](...given)]));
  const listen = addresses[id];
  const transport = tcpTransport({ nodeId: id, clusterId: 'cost', listen, onCall: kvService(served) });
  const storage = fileStorage({ directory: join(directory, id) });
  const stateMachine = new KvStateMachine();
  node.made = createNode({ id, clusterId: 'cost', transport, storage, stateMachine, bootstrap: addresses });
  await transport.start();
  await node.made.start();
  return { node: node.made, transport };
}

/** Each sample belongs to the innermost function that one of these names. */
function stationsOf({ nodes, samples, timeDeltas }) {
  const stations = [
    ['garbage collection', /garbage collector/],
    ['the client', /bench-cost|kv\/dist\/client|channel\.js|transport\/requests\.js/],
    ['the service: decode, validate, answer', /served-client\.js|served-calls\.js|kv\/dist\/server/],
    ['the state machine and sessions', /applier\.js|node\/sessions\/(table|outcomes|results|indexed-list)/],
    ['the log', /storage-file/],
    ['messages between nodes: encode, send', /transport-tcp\/dist\/writer\.js|envelope-queue/],
    ['messages between nodes: receive, decode', /inbound\.js|network-transport|receivers\.js/],
    ['the consensus and its node', /core\/dist/],
  ];
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id])));
  const times = new Map();
  let total = 0;
  for (const [place, sample] of samples.entries()) {
    let found;
    for (let id = sample; id !== undefined && found === undefined; id = parents.get(id)) {
      const { url, functionName } = byId.get(id).callFrame;
      if (functionName === '(idle)') found = 'idle';
      found ??= stations.find(([, pattern]) => pattern.test(`${url} ${functionName}`))?.[0];
    }
    if (found === 'idle') continue;
    total += timeDeltas[place];
    const name = found ?? 'Node.js: the event loop, sockets, promises';
    times.set(name, (times.get(name) ?? 0) + timeDeltas[place]);
  }
  return [...times].map(([name, time]) => [name, time / total]).toSorted((a, b) => b[1] - a[1]);
}
