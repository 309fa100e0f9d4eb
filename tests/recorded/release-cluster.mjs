// Records what `joinCluster` stores: three members with their backup, and a scratch directory.
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { pack, packFile } from './directories.mjs';
import { logsCommands, patient, text, waitFor } from './library.mjs';

/**
 * @typedef {import('./library.mjs').Library} Library
 * @typedef {import('@raft/kv').KvClient} KvClient
 *
 * @typedef {object} ClusterRecording
 * @property {('jobs' | 'app' | 'cron' | 'adapters')[]} features What the release could store, besides plain keys.
 * @property {Record<string, string>} keys
 * @property {Record<string, Record<string, string>>} members The files of members 1 and 2 as after a crash, and of 3 after a stop.
 * @property {string} [backup]
 *
 * @typedef {{ keys: Record<string, string>, files: Record<string, string> }} ScratchRecording
 */

export const ids = ['1', '2', '3'];
export const ttlMs = 3_600_000;
export const everySecond = '* * * * * *';
export const webSession = { cookie: { expires: '2200-01-01T00:00:00.000Z', originalMaxAge: null }, user: 'ada' };

/** It has no version, so its snapshots have no header. @param {Library['core']} core */
export const counter = ({ defineStateMachine }) =>
  defineStateMachine({
    ...logsCommands,
    initial: { n: 0 },
    commands: { add: (state) => ++state.n },
    queries: { n: (state) => state.n },
  });

/** @type {(kv: KvClient) => Promise<Record<string, string>>} */
export async function keysOf(kv) {
  const keys = [];
  for await (const { key, value, lease } of kv.list('', patient)) if (!lease) keys.push([text(key), text(value)]);
  return Object.fromEntries(keys);
}

/** Sets up each store as its framework does. @type {(library: Library, kv: KvClient) => Record<'sessions' | 'limits' | 'keyv5' | 'keyv6', any>} */
export function storesOf({ keyvStore, rateLimitStore, sessionStore }, kv) {
  const [sessions, limits] = [sessionStore(kv, patient), rateLimitStore(kv, { ...patient, prefix: 'rate/' })];
  limits.init({ windowMs: ttlMs, limit: 100 });
  const [keyv5, keyv6] = [keyvStore(kv, patient), keyvStore(kv, patient)];
  keyv5.namespace = 'pages';
  // Keyv 6 reads this property. If the store then has no `namespace`, Keyv puts the namespace into each key.
  Reflect.get(keyv6, 'capabilities');
  const prefix = 'namespace' in keyv6 ? '' : 'pages::';
  if (prefix === '') keyv6.namespace = 'pages';
  return {
    sessions: { get: promisify(sessions.get), set: promisify(sessions.set) },
    limits,
    keyv5,
    keyv6: {
      get: (/** @type {string} */ key) => keyv6.get(prefix + key),
      set: (/** @type {string} */ key, /** @type {string} */ value) => keyv6.set(prefix + key, value),
    },
  };
}

/** @type {(library: Library, cluster: any, features: string[], phase: string) => Promise<void>} */
async function write(library, { app, kv }, features, phase) {
  await kv.set(phase, 'first', patient);
  await kv.set(phase, 'second', patient);
  await kv.set(`${phase}/ttl`, 'x', { ttlMs, ...patient });
  await kv.once(phase, () => {}, { rememberMs: ttlMs });
  if (features.includes('app')) await app.propose(['add'], patient);
  if (!features.includes('adapters')) return;
  const { keyv5, keyv6, limits, sessions } = storesOf(library, kv);
  await sessions.set(phase, webSession);
  await limits.increment('client');
  await keyv5.set(phase, 'from Keyv 5');
  await keyv6.set(phase, 'from Keyv 6');
}

/** @type {(library: Library, directory: string, peers: Record<string, string>) => Promise<ClusterRecording>} */
export async function recordCluster(library, directory, peers) {
  const hasApp = new library.KvStateMachine().commandVersions.latest >= 2;
  // The default owner contains the host name.
  const options = { peers, logger() {}, ...(hasApp && { owner: 'recorder' }) };
  /** @type {any[]} */
  const members = await Promise.all(
    ids.map((id) => {
      const application = hasApp && { stateMachine: counter(library.core) };
      return library.joinCluster({ ...options, ...application, id, directory: join(directory, id) });
    }),
  );
  try {
    await Promise.all(members.map((member) => member.ready?.(patient)));
    const [first, , third] = members;
    /** @type {ClusterRecording['features']} */
    const features = ['jobs'];
    if (hasApp) features.push('app', 'cron');
    if (library.keyvStore !== undefined) features.push('adapters');

    await write(library, first, features, 'snapshot');
    await first.node.snapshot();
    await write(library, first, features, 'log');
    if (hasApp) {
      let hasRun = false;
      const job = first.cron('tick', everySecond, () => void (hasRun = true));
      await waitFor('the cron job', () => hasRun);
      await job.stop();
    }
    const keys = await keysOf(first.kv);
    await third.close();
    const files = Object.fromEntries(ids.map((id) => [id, pack(join(directory, id))]));
    // This comes last, because a backup takes a snapshot.
    const backup = first.kv.backup && packFile(await buffer(first.kv.backup()));
    return { features, keys, backup, members: files };
  } finally {
    await Promise.all(members.map((member) => member.close()));
  }
}

/** @type {(library: Library, directory: string) => Promise<ScratchRecording>} */
export async function recordScratch({ joinCluster }, directory) {
  const cluster = await joinCluster({ id: '1', directory, ephemeral: true, owner: 'recorder', logger() {} });
  try {
    await cluster.kv.set('snapshot', 'scratch', patient);
    await cluster.node.snapshot();
    await cluster.kv.set('log', 'scratch', patient);
    return { keys: await keysOf(cluster.kv), files: pack(directory) };
  } finally {
    await cluster.close();
  }
}
