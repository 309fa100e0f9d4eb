// An application instance for `pnpm bench healing`:
//   node pod.mjs SETTINGS-AS-JSON
// It follows the recipe in docs/operations/deploying-an-application.md, and reports each success immediately, because it may be killed.
import { joinCluster } from '@raft/embedded';
import { emit, serve } from '../../scripts/child.mjs';
import { now } from '../harness/processes.mjs';

/** @typedef {'writes' | 'lock' | 'cron' | 'own cron'} Work */
/** @typedef {{ work: Work, at: number, key?: string, token?: number }} Success */
/** @typedef {{ listen: string, addresses: string[], bootstrapExpect: number, clusterToken: string, rate: number, directory: string | undefined, ephemeral: boolean }} Settings */
/** @typedef {{ isReady?: true, isLeader?: boolean, success?: Success, log?: string, event?: unknown, error?: string }} Message */

/** @type {Settings} */
const { addresses, rate, ...options } = JSON.parse(process.argv[2]);
const locksPerSecond = 2;
const name = `${process.pid}-${Math.round(now())}`;
let discovered = addresses;

/** @type {(message: Message) => void} */
const send = emit;
/** @type {(work: Work, details?: { key?: string, token?: number }) => void} */
const succeeded = (work, details) => send({ success: { work, at: now(), ...details } });
/** @param {unknown} error */
const failed = (error) => send({ error: String(error) });

/** @typedef {typeof commands} Commands */
const commands = { listKeys, discover: (/** @type {string[]} */ listed) => void (discovered = listed) };
serve(commands);

const cluster = await joinCluster({
  ...options,
  discover: () => discovered,
  logger: (level, message, fields) =>
    void (level === 'debug' || send({ log: `${level} ${message}`, event: fields?.['event'] })),
});
const { kv, node } = cluster;
send({ isLeader: node.status().role === 'leader' });
node.on('role', ({ role }) => send({ isLeader: role === 'leader' }));

async function listKeys() {
  const keys = [];
  for await (const { key } of kv.list('writes/')) keys.push(new TextDecoder().decode(key));
  return keys;
}

/** @type {(perSecond: number, call: (index: number) => Promise<unknown>) => NodeJS.Timeout} */
function atFixedRate(perSecond, call) {
  const startedAt = now();
  let calls = 0;
  // Timers fire late, so the clock decides how many calls are due.
  return setInterval(() => {
    for (const due = ((now() - startedAt) * perSecond) / 1000; calls < due; calls++) call(calls).catch(failed);
  }, 1000 / perSecond);
}

const timers = [
  atFixedRate(rate, async (index) => {
    const key = `writes/${name}/${index}`;
    await kv.set(key, 'value');
    succeeded('writes', { key });
  }),
  atFixedRate(locksPerSecond, () =>
    kv.withLock('shared', ({ token }) => succeeded('lock', { token }), { timeoutMs: 5000 }),
  ),
];
cluster.cron('shared', '* * * * * *', ({ token }) => succeeded('cron', { token }));
// Any one instance can keep the shared job running. This job shows that the scheduler works on each of them.
cluster.cron(name, '* * * * * *', () => succeeded('own cron'));

process.once('SIGTERM', () => {
  for (const timer of timers) clearInterval(timer);
  void cluster.close().then(() => process.disconnect());
});

await cluster.ready({ timeoutMs: 30_000 }).catch(failed);
send({ isReady: true });
