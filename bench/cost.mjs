import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildFlag, count, positive, toggle } from './harness/flags.mjs';
import { freeAddresses, importFrom } from './harness/processes.mjs';
import { sum } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';
import { runClosedLoop } from './workers/closed-loop.mjs';

export const description = `Runs three nodes and their client in one thread, with the logs on a RAM disk, and splits the CPU time
of a request among its stages with V8's sampling profiler. Other load on the machine has little effect on the result.`;

export const flags = {
  read: toggle('measure linearizable reads instead of writes'),
  callers: count(256, 'concurrent callers'),
  seconds: positive(5, 'duration of the measurement'),
  ...warmUpFlags,
  build: buildFlag,
};

/** A sample belongs to the innermost stack frame whose file or function matches one of these. The first match wins. */
const stages = {
  'garbage collection': /garbage collector/,
  client: /bench\/cost|(kv|service)\/src\/client|(channel|requests)\.ts/,
  'service: decode, validate, respond': /served-(client|calls)\.ts|(kv|service)\/src\/server/,
  'state machine and sessions':
    /applier\.ts|kv\/src\/state-machine|node\/sessions\/(table|outcomes|results|session-state)/,
  log: /storage-file/,
  'peer messages: encode, send': /(writer|outbound)\.ts|envelope-queue/,
  'peer messages: receive, decode': /inbound\.ts|network-transport|receivers\.ts/,
  'Raft core and node': /core\/src/,
};
const otherStage = 'Node.js: event loop, sockets, promises';
const keys = 10_000;

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ read, callers, seconds, build, ...values }, directory) {
  const { client, stop } = await startInProcess(build, process.platform === 'linux' ? '/dev/shm' : directory);
  const value = Buffer.alloc(256, 'raft');
  for (let first = 0; first < keys; first += 500)
    await Promise.all(Array.from({ length: 500 }, (_, offset) => client.set(`key/${first + offset}`, value)));

  let requests = 0;
  const send = () => {
    const key = `key/${requests++ % keys}`;
    return read ? client.get(key) : client.set(key, value);
  };
  await warmUp(values, (load) => runClosedLoop(load, send));
  let isRunning = true;
  const loops = Array.from({ length: callers }, async () => {
    while (isRunning) await send();
  });
  const profiler = new Session();
  profiler.connect();
  await profiler.post('Profiler.enable');
  await profiler.post('Profiler.start');
  const [requestsBefore, cpuBefore] = [requests, process.cpuUsage()];
  await sleep(1000 * seconds);
  const { user, system } = process.cpuUsage(cpuBefore);
  const cpuUs = (user + system) / (requests - requestsBefore);
  const { profile } = await profiler.post('Profiler.stop');
  isRunning = false;
  await Promise.all(loops);
  await stop();

  const times = timeByStage(profile);
  const total = sum([...times.values()]);
  const results = [...times, /** @type {const} */ (['total', total])].map(([stage, time]) => ({
    stage,
    percent: (100 * time) / total,
    cpuUs: (cpuUs * time) / total,
  }));
  // A write passes through every stage, so an empty one means that its files were renamed.
  const empty = read ? [] : Object.keys(stages).filter((stage) => times.get(stage) === 0);
  return { results, failures: empty.map((stage) => `no samples in stage "${stage}"; check its pattern`) };
}

/**
 * @param {string | undefined} checkout
 * @param {string} parentDirectory
 */
async function startInProcess(checkout, parentDirectory) {
  /** @type {typeof import('@raft/core')} */
  const { startNode } = await importFrom('@raft/core', checkout);
  /** @type {typeof import('@raft/kv')} */
  const { KvClient, KvStateMachine, kvService } = await importFrom('@raft/kv', checkout);
  /** @type {typeof import('@raft/transport-tcp')} */
  const { tcpConnector, tcpTransport } = await importFrom('@raft/transport-tcp', checkout);
  /** @type {typeof import('@raft/storage-file')} */
  const { fileStorage } = await importFrom('@raft/storage-file', checkout);

  const directory = mkdtempSync(join(parentDirectory, 'raft-bench-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  const bootstrap = Object.fromEntries((await freeAddresses(3)).map((address, index) => [index + 1, address]));
  const nodes = await Promise.all(
    Object.keys(bootstrap).map(async (id) => {
      // The handler is attached by hand, so that --build works with checkouts whose startNode has no `service` option.
      const node = await startNode({
        id,
        bootstrap,
        transport: (options) => tcpTransport({ ...options, onCall: (call) => handler(call) }),
        storage: fileStorage({ directory: join(directory, id) }),
        stateMachine: new KvStateMachine(),
      });
      /** @type {import('@raft/core').CallHandler} */
      const handler = kvService(node);
      return node;
    }),
  );
  const client = new KvClient({ peers: bootstrap, connector: tcpConnector(), timeoutMs: 20_000 });
  const stop = async () => {
    await client[Symbol.asyncDispose]();
    await Promise.all(nodes.map((node) => node.stop()));
  };
  return { client, stop };
}

/** @param {import('node:inspector').Profiler.Profile} profile */
function timeByStage({ nodes, samples = [], timeDeltas = [] }) {
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  const parents = new Map(nodes.flatMap((node) => (node.children ?? []).map((child) => [child, node])));
  const times = new Map([...Object.keys(stages), otherStage].map((stage) => [stage, 0]));
  for (const [index, id] of samples.entries()) {
    if (nodesById.get(id)?.callFrame.functionName === '(idle)') continue;
    let stage;
    for (let node = nodesById.get(id); node !== undefined && stage === undefined; node = parents.get(node.id)) {
      const frame = `${sourceOf(node.callFrame)} ${node.callFrame.functionName}`;
      stage = Object.entries(stages).find(([, pattern]) => pattern.test(frame))?.[0];
    }
    stage ??= otherStage;
    times.set(stage, (times.get(stage) ?? 0) + timeDeltas[index]);
  }
  return times;
}

/** @type {Map<string, SourceMap | undefined>} */
const sourceMaps = new Map();

/**
 * Returns the URL of the source file that a function in a bundle was compiled from.
 * @param {import('node:inspector').Runtime.CallFrame} frame
 */
function sourceOf({ url, lineNumber, columnNumber }) {
  if (!url.startsWith('file:')) return url;
  if (!sourceMaps.has(url)) {
    const file = new URL(`${url}.map`);
    sourceMaps.set(url, existsSync(file) ? new SourceMap(JSON.parse(readFileSync(file, 'utf8'))) : undefined);
  }
  const entry = sourceMaps.get(url)?.findEntry(lineNumber, columnNumber) ?? {};
  return 'originalSource' in entry ? new URL(String(entry.originalSource), url).href : url;
}
