// One instance of an application that uses joinCluster. It prints what it does as lines of JSON, and stops on SIGTERM.
import dns from 'node:dns';
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@raft/embedded';

const { nameServer, options } = JSON.parse(process.argv[2]);
dns.setServers([nameServer]);

/** Writes synchronously, so that the line survives SIGKILL. */
const report = (type, fields) => writeSync(1, `${JSON.stringify({ type, at: Date.now(), ...fields })}\n`);

const cluster = await joinCluster({
  ...options,
  logger: (level, message, fields) => level === 'debug' || report('log', { level, message, event: fields?.event }),
});
const { kv, node } = cluster;

let isStopping = false;
let writing;
async function shutDown() {
  isStopping = true;
  await writing;
  await cluster.close();
}
process.on('SIGTERM', () => void shutDown());
// Exit with the test's process.
process.stdin.on('end', () => process.exit(1)).resume();
process.stdin.unref();

await cluster.ready();
// With `thread`, there is no `node`.
let id = node?.id;
while (id === undefined)
  id = Object.entries((await kv.members()).addresses).find(([, address]) => address === options.listen)?.[0];
report('ready', { id });

/** `close` rejects the calls that are still waiting for a lock. */
const failed = (error) => isStopping || report('log', { level: 'error', message: `call failed: ${error.stack}` });
const lock = { ttlMs: 4000 };

async function repeat(pauseMs, task) {
  for (;;) {
    await sleep(pauseMs(), undefined, { ref: false });
    if (isStopping) return;
    await task()?.catch(failed);
  }
}

void repeat(
  () => 100,
  async () => {
    const { voters, outgoing } = node?.status().membership ?? (await kv.members());
    report('status', { id, voters, outgoing });
  },
);

// Count the seconds instead of reading the clock, so that a late timer skips none.
let nextSecond = Math.ceil(Date.now() / 1000);
void repeat(
  () => Math.max(0, 1000 * nextSecond - Date.now()),
  () => {
    const second = nextSecond++;
    kv.once(`tick/${second}`, () => report('run', { second }), { rememberMs: Infinity, ...lock }).then(
      ({ ran }) => ran && report('recorded', { second }),
      failed,
    );
  },
);

// Only the lock makes this increment atomic.
async function increment() {
  const value = Number(new TextDecoder().decode((await kv.get('counter'))?.value)) + 1;
  await kv.set('counter', String(value));
  report('incremented', { value });
}
void repeat(
  () => 100,
  () => kv.withLock('counter', increment, lock),
);

void repeat(
  () => 50,
  () => {
    const startedAt = performance.now();
    const write = kv.set(`alive/${id}`, 'yes').then(() => report('wrote', { ms: performance.now() - startedAt }));
    writing = write.catch((error) => report('log', { level: 'error', message: `write failed: ${error.stack}` }));
    return writing;
  },
);
