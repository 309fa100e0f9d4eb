// An instance with a slow job and a one-second job. It prints one line of JSON per event, with the true time.
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const { skewMs, slowMs, slowPattern, ttlMs, retires, ...options } = JSON.parse(process.argv[2] ?? '');
const trueNow = Date.now;
// A bound function looks native, so the library does not take it for a fake timer and bypass it.
Date.now = ((/** @type {number} */ ms) => trueNow() + ms).bind(undefined, skewMs);

const { joinCluster } = await import('@raft/embedded');
const cluster = await joinCluster(options);
process.once('SIGTERM', () => void cluster.close());
// Like any write, `remove` times out if no leader is known.
if (retires !== undefined) await cluster.ready();

for (const [name, pattern, durationMs] of [
  ['slow', slowPattern, slowMs],
  ['fast', '* * * * * *', 100],
]) {
  /** @param {import('@raft/embedded').CronContext} context */
  const job = async ({ scheduledAt, attempt, signal }) => {
    /** @param {string} event */
    const print = (event) =>
      writeSync(1, `${JSON.stringify({ name, event, time: scheduledAt.getTime(), attempt, at: trueNow() })}\n`);
    print('start');
    print(await sleep(durationMs, 'end', { signal }).catch(() => 'abort'));
  };
  const handle = cluster.cron(name, pattern, job, { ttlMs });
  if (name === retires) await handle.remove();
}
await cluster.ready();
console.error('ready');
