// The recorders take the packages as an argument. record-release.mjs passes those of a release, and the tests the current ones.

/**
 * An old release lacks some of these.
 * @typedef {object} Library
 * @property {typeof import('@raft/core')} core
 * @property {typeof import('@raft/archive')} archive
 * @property {typeof import('@raft/service')} service
 * @property {typeof import('@raft/kv').KvStateMachine} KvStateMachine
 * @property {typeof import('@raft/kv').encodeSet} encodeSet
 * @property {typeof import('@raft/embedded').joinCluster} joinCluster
 * @property {typeof import('@raft/storage-file').fileStorage} fileStorage
 * @property {typeof import('@raft/transport-memory').memoryNetwork} memoryNetwork
 * @property {typeof import('@raft/adapters/express-rate-limit').rateLimitStore} rateLimitStore
 * @property {typeof import('@raft/adapters/fastify-session').sessionStore} sessionStore
 * @property {typeof import('@raft/adapters/keyv').keyvStore} keyvStore
 */
import { setTimeout as sleep } from 'node:timers/promises';

/** The fields that make a definition log its commands. Every recorded definition without `replicate: 'rows'` includes them. */
export const logsCommands = /** @type {const} */ ({ replicate: 'commands' });

/** Only catches hangs. */
export const patient = { timeoutMs: 60_000 };

/** @type {(bytes: Uint8Array) => string} */
export const text = (bytes) => Buffer.from(bytes).toString();

/** @type {(what: string, condition: () => unknown) => Promise<void>} */
export async function waitFor(what, condition) {
  for (const end = performance.now() + patient.timeoutMs; !(await condition()); await sleep(20))
    if (performance.now() > end) throw new Error(`timed out waiting for ${what}`);
}
