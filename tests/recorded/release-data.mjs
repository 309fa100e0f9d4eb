// Shared by record-release.mjs, which passes in the packages of a release, and the test, which passes in the current ones.
import { logsCommands, text } from './library.mjs';

/**
 * Describes the store with one line per key, lease and change in the watch history. Includes only what every recorded
 * release reports, and nothing that depends on the time.
 * @param {import('@raft/kv').KvClient} kv
 */
export async function contentsOf(kv) {
  const keys = [];
  for await (const { key, value, revision, createRevision, version, lease, ephemeral } of kv.list('')) {
    const lifetime = lease ? `lease ${lease}` : ephemeral ? 'TTL' : 'permanent';
    keys.push(
      `${text(key)} = ${text(value)}; revisions ${createRevision}-${revision}, version ${version}, ${lifetime}`,
    );
  }
  const leases = [];
  for await (const { id, ttlMs, keys: count, lock, holdsLock } of kv.leases())
    leases.push(`${id}: ${ttlMs} ms, ${lock ? `${holdsLock ? 'holds' : 'awaits'} ${text(lock)}` : `${count} keys`}`);
  const { changes } = await kv.changes({ prefix: '' }, 1).catch(async (error) => {
    if (typeof error.oldest !== 'number') throw error;
    return kv.changes({ prefix: '' }, error.oldest);
  });
  const history = changes.map(
    (change) =>
      `${change.revision}: ${text(change.key)} ${change.type === 'put' ? `= ${text(change.value)}` : 'deleted'}`,
  );
  return { keys, leases, history };
}

/**
 * An application's state machine. `note` needs version 1 of its commands.
 * @param {typeof import('@raft/core')} core
 */
export function notebook({ defineStateMachine, structuredCodec }) {
  const create = defineStateMachine({
    ...logsCommands,
    codec: structuredCodec(),
    initial: { total: 0n, notes: /** @type {Map<string, Date>} */ (new Map()) },
    commands: {
      add: (state, /** @type {bigint} */ amount) => (state.total += amount),
      note: ({ notes }, /** @type {string} */ name, /** @type {Date} */ at) => notes.set(name, at).size,
    },
    queries: { total: ({ total }) => total, notes: ({ notes }) => [...notes] },
  });
  const of = (/** @type {readonly unknown[]} */ [name]) => (name === 'note' ? 1 : 0);
  return Object.assign(create(), { commandVersions: { latest: 1, automatic: 0, of } });
}

/**
 * From command version 4 on, the start of a single voter takes up to a day from the keys of an old recording.
 * @param {number} commandVersion
 */
export const recordedTtlMs = (commandVersion) => (commandVersion >= 4 ? 7 * 86_400_000 : 3_600_000);
