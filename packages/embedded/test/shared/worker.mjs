// A worker of node:cluster or pm2 under load. It holds a lock for its whole life, increments a counter,
// and runs a leader-only job. It appends its events to the file EVENTS.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@raft/embedded';

const { EVENTS = '', OPTIONS = '' } = process.env;

/** @type {(type: string, value?: number | string) => void} */
const report = (type, value) => appendFileSync(EVENTS, `${JSON.stringify({ pid: process.pid, type, value })}\n`);

const cluster = await joinCluster({
  ...JSON.parse(OPTIONS),
  shared: true,
  logger(level, message, fields) {
    // Other tests use the same disk.
    if (fields?.['event'] === 'disk_slow') return;
    if (fields?.['event'] === 'hosting') report('hosting');
    else if (level === 'warn' || level === 'error') report('warning', message);
  },
});
const { kv } = cluster;
const stopping = new AbortController();

async function shutDown() {
  stopping.abort();
  await load;
  await cluster.close();
  report('closed');
  // The channel to the primary would keep the process alive.
  process.exit(0);
}
process.once('SIGINT', () => void shutDown());

cluster.whileLeader(({ signal, token }) => {
  report('jobStarted', token);
  signal.addEventListener('abort', () => report('jobStopped'));
});

async function count() {
  await cluster.ready();
  for (let isFirst = true; !stopping.signal.aborted; isFirst = false) {
    const startedAt = performance.now();
    const { value } = await kv.increment('counter', 1, { timeoutMs: 60_000 });
    report('counted', value);
    if (performance.now() - startedAt > 50) report('pause', Math.round(performance.now() - startedAt));
    if (isFirst) process.send?.('ready');
    await sleep(10);
  }
}

const load = kv
  .withLock(`worker/${process.pid}`, async ({ signal }) => {
    const onLost = () => report('failure', String(signal.reason));
    signal.addEventListener('abort', onLost);
    await count();
    // Releasing the lock aborts the signal too.
    signal.removeEventListener('abort', onLost);
  })
  .catch((error) => report('failure', String(error)));
