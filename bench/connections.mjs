import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from './harness/cluster.mjs';
import { count, positive, toggle, transportFlag } from './harness/flags.mjs';
import { kill, openFiles, residentMiB, startWorker } from './harness/processes.mjs';
import { failuresOf, sum } from './harness/report.mjs';

export const description = `Eight callers write to three servers, first alone and then next to thousands of connections that are idle,
stall in the middle of a request, or never read their responses. Fails if a write fails, a connection leaks, the leader
changes, or the p99 latency more than triples. Requires Linux, and an open-file limit (ulimit -n) above each count.`;

export const flags = {
  transport: transportFlag,
  idle: count(10_000, 'connections that send nothing after the handshake'),
  half: count(10_000, 'connections that stall in the middle of a request'),
  readers: count(500, 'connections that request 2 MB and read nothing'),
  values: count(1, 'distinct values that those request'),
  seconds: positive(20, 'duration of each measurement'),
  'no-times': toggle('ignore latency and elections, for busy machines'),
};

/** With --no-times, this replaces every timeout that could expire because the machine stalls. */
const longTimeoutMs = 60_000;

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ transport, idle, half, readers, values, seconds, 'no-times': isUntimed }, directory) {
  /** @param {string[]} names */
  const longTimeouts = (names) => (isUntimed ? names.flatMap((name) => [name, longTimeoutMs]) : []);
  const cluster = await startCluster({
    directory,
    transport,
    serverFlags: longTimeouts(['--handshake-timeout', '--silence-timeout', '--peer-timeout']),
    clientFlags: longTimeouts(['--timeout']),
  });
  const memory = () => cluster.processes.map(residentMiB);
  const files = () => sum(cluster.processes.map(openFiles));

  /**
   * @param {string} kind
   * @param {number} size
   */
  async function startCrowd(kind, size) {
    /** @type {import('../scripts/child.mjs').Child<{ connect: () => number }>} */
    const { child, call } = await startWorker('crowd', {
      kind,
      transport,
      count: size,
      values,
      addresses: cluster.addresses,
    });
    return { child, connected: await call('connect') };
  }

  for (let index = 0; index < values; index++) await cluster.client(['set', `long/${index}`, 'x'.repeat(100_000)]);
  const load = { callers: 8, seconds, warmUp: 2 };
  const alone = isUntimed ? undefined : await cluster.load(load);
  const [termBefore, filesBefore, memoryBefore] = [await cluster.term(), files(), sum(memory())];

  const idleCrowd = await startCrowd('idle', idle);
  const idleMiB = sum(memory()) - memoryBefore;
  const writing = cluster.load(load);
  // The other connections arrive after the warm-up, so that the latencies include their arrival.
  if (!isUntimed) await sleep(1000 * load.warmUp);
  const [halfCrowd, readerCrowd] = await Promise.all([startCrowd('half', half), startCrowd('reader', readers)]);
  const crowded = await writing;
  const serverMiB = Math.max(...memory());
  const elections = (await cluster.term()) - termBefore;

  await kill([idleCrowd.child, halfCrowd.child, readerCrowd.child]);
  const deadline = performance.now() + (isUntimed ? longTimeoutMs : 10_000);
  while (files() > filesBefore && performance.now() < deadline) await sleep(100);
  const leakedConnections = Math.max(0, files() - filesBefore);
  await cluster.stop();

  const result = {
    idle: idleCrowd.connected,
    half: halfCrowd.connected,
    readers: readerCrowd.connected,
    p99AloneMs: alone?.p99Ms,
    p99Ms: crowded.p99Ms,
    writesPerSecondAlone: alone?.perSecond,
    writesPerSecond: crowded.perSecond,
    errors: crowded.errors,
    elections,
    idleConnectionKiB: (1024 * idleMiB) / idleCrowd.connected,
    serverMiB,
    leakedConnections,
  };
  const failures = failuresOf({
    'some writes failed': crowded.errors > 0,
    'the servers kept connections open that the clients had closed': leakedConnections > 0,
    'the leader changed': !isUntimed && elections > 0,
    'the p99 latency more than tripled': alone !== undefined && crowded.p99Ms > 3 * alone.p99Ms,
  });
  return { results: [result], failures };
}
