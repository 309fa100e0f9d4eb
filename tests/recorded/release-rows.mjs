// The tables with `replicate: 'rows'` that record-release.mjs writes with the packages of a release, and that the test reads with
// the current ones.
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pack, unpack } from './directories.mjs';

/**
 * @typedef {import('./library.mjs').Library} Library
 *
 * @typedef {object} Member
 * @property {import('@raft/core').RaftNode<any, any, any, any>} node
 * @property {Pick<Member['node'], 'propose' | 'read'>} app
 * @property {() => Promise<void>} stop
 *
 * @typedef {object} RowsRecording
 * @property {Record<string, string>} files
 * @property {number} snapshotIndex
 * @property {number} lastIndex
 * @property {string[]} contents
 * @property {Retry[]} retries The last call of several sessions, in the snapshot and in the log.
 *
 * @typedef {{ command: unknown[], session: { id: number, sequence: number }, outcome: string }} Retry
 * @typedef {import('@raft/core').Table<any>} Table
 * @typedef {{ notes: Table, reminders: Table }} Db
 */

/** A node with each kind of codec, and `joinCluster` with the default one. */
export const rowSetups = /** @type {const} */ (['json', 'structured', 'custom', 'embedded']);
/** @typedef {(typeof rowSetups)[number]} RowSetup */

const timeoutMs = 60_000;
/** The row `large` does not fit in an entry, so its first change after a switch needs a checksum. */
const maxEntryBytes = 2048;

/** JSON that also shows the order of properties, and the values of the structured codec. @type {(value: unknown) => string} */
const show = (value) =>
  JSON.stringify(value, (_, each) =>
    each instanceof Map || each instanceof Set || each instanceof Uint8Array
      ? { [each[Symbol.toStringTag]]: [...each] }
      : each,
  );

/** Every note has random values, so only its row entries can rebuild it. @type {(core: Library['core'], setup: RowSetup) => any[]} */
function versionsOf({ defineTables, structuredCodec, table }, setup) {
  /** @type {import('@raft/core').Codec<unknown>} */
  const custom = {
    encode: (value) => Buffer.from(JSON.stringify([value])),
    decode: (bytes) => JSON.parse(Buffer.from(bytes).toString())[0],
  };
  const commands = {
    /** @type {(db: Db, key: string) => string} */
    create(db, key) {
      const note = {
        token: randomUUID(),
        text: 'Zoë wrote the first line 🙂',
        draft: true,
        tags: ['a', { n: 1, name: 'b' }, 'c'],
      };
      const collections = setup === 'structured' && {
        readers: new Set(['ada', 'bob']),
        votes: new Map(Object.entries({ ada: 1, bob: 2 })),
        bytes: Uint8Array.from({ length: 20 }, (_, at) => at),
        createdAt: new Date(),
      };
      return db.notes.set(key, { ...note, ...collections }).token;
    },
    /** Makes every kind of patch. @type {(db: Db, key: string) => void} */
    edit(db, key) {
      const note = db.notes.get(key);
      note.token = randomUUID();
      note.text += ' and another';
      delete note.draft;
      note.tags[1].n++;
      note.tags.push('d');
      note.editor = { name: 'Ada' };
      if (setup !== 'structured') return;
      note.readers.add('eve');
      note.votes.set('bob', 3);
      note.bytes = Uint8Array.of(...note.bytes, 255);
    },
    /** @type {(db: Db, text: string) => void} */
    append(db, text) {
      (db.notes.get('large') ?? db.notes.set('large', { text: '' })).text += text;
    },
    /** @type {(db: Db, key: string) => void} */
    remove: (db, key) => void db.notes.delete(key),
    /** @type {(db: Db, key: string) => void} */
    reject(db, key) {
      db.notes.delete(key);
      throw Object.assign(new RangeError('the note is locked'), { code: 'LOCKED', key });
    },
    /** @type {(db: Db, key: string, at: number) => void} */
    remind: (db, key, at) => void db.reminders.set(key, { at }),
  };
  const shape = {
    replicate: /** @type {const} */ ('rows'),
    codec: { json: undefined, embedded: undefined, structured: structuredCodec(), custom }[setup],
    tables: { notes: table(), reminders: table() },
    commands,
    queries: {
      /** @param {Db} db */
      all: (db) => [db.notes, db.reminders].flatMap((rows) => rows.list({ limit: 100 }).items.map(show)),
      /** @type {(db: Db, key: string) => boolean} */
      isPending: (db, key) => db.reminders.get(key).at !== undefined,
    },
    alarms: {
      reminders: {
        at: (/** @type {{ at?: number }} */ { at }) => at,
        /** @type {(db: Db, row: object, key: string) => void} */
        run: (db, _row, key) => void db.reminders.set(key, { token: randomUUID() }),
      },
    },
  };
  const define = /** @type {(definition: object) => unknown} */ (defineTables);
  const first = define({ ...shape, version: 1 });
  const migrate = { notes: (/** @type {object} */ note) => ({ ...note, migrated: true }) };
  return [first, define({ ...shape, version: 2, previous: first, migrate })];
}

/** @type {(library: Library, setup: RowSetup, version: 1 | 2, directory: string) => Promise<Member>} */
export async function startRows({ core, fileStorage, joinCluster, memoryNetwork }, setup, version, directory) {
  const stateMachine = versionsOf(core, setup)[version - 1];
  const common = { id: '1', stateMachine, logger() {} };
  if (setup === 'embedded') {
    const address = { peers: '1=127.0.0.1:7001', listen: '127.0.0.1:0' };
    const cluster = await joinCluster({ ...common, ...address, directory, owner: 'recorder' });
    await cluster.ready();
    return { node: cluster.node, app: cluster.app, stop: () => cluster.close() };
  }
  const transport = memoryNetwork().transport({ nodeId: '1' });
  const storage = fileStorage({ directory, segmentBytes: 128 * 1024 });
  // A node takes a snapshot after a switch, and would then never read the switch entry again.
  if (version === 2)
    storage.createSnapshot = () => Promise.reject(new core.StorageError('RAFT_STORAGE_FULL', 'snapshots are off'));
  // A custom codec has no patches, so it logs the row `large` whole.
  const limit = setup !== 'custom' && { maxEntryBytes };
  const node = core.createNode({ ...common, bootstrap: { 1: '1' }, ...limit, storage, transport });
  await transport.start();
  await node.start();
  await node.barrier({ timeoutMs });
  return { node, app: node, stop: () => node.stop().then(() => transport.close()) };
}

/** Describes the result or the rejection. @type {(member: Member, retry: Omit<Retry, 'outcome'>) => Promise<string>} */
export const outcomeOf = ({ node }, { command, session }) =>
  node.propose(command, { session, timeoutMs }).then(show, ({ cause }) => show([cause.message, cause.code]));

/** Writes every kind of change and reply to keys that start with `phase`. @type {(member: Member, phase: string) => Promise<Retry[]>} */
async function write(member, phase) {
  const { app, node } = member;
  const propose = (/** @type {unknown[]} */ ...command) => app.propose(command, { timeoutMs });
  for (const key of ['edited', 'removed']) await propose('create', `${phase}/${key}`);
  await propose('edit', `${phase}/edited`);
  await propose('remove', `${phase}/removed`);
  await propose('reject', `${phase}/edited`).catch(() => {});
  // These calls are too long for an entry to include their arguments.
  for (const letter of 'ab') await propose('append', letter.repeat(maxEntryBytes * 0.6));
  await propose('remind', `${phase}/pending`, Date.UTC(2200, 0));
  await propose('remind', `${phase}/due`, 1);
  while (await app.read(['isPending', `${phase}/due`])) await sleep(10);

  // The node of `joinCluster` does not take the application's commands directly.
  if (app !== node) return [];
  const retries = [];
  for (const name of ['create', 'reject']) {
    const call = { command: [name, `${phase}/session`], session: { id: await node.registerSession(), sequence: 1 } };
    retries.push({ ...call, outcome: await outcomeOf(member, call) });
    // The duplicate leaves an entry that the session skips.
    await outcomeOf(member, call);
  }
  return retries;
}

/**
 * Records a snapshot of version 1, and a log with row entries before and after the switch to version 2. `joinCluster` cannot
 * be kept from taking a snapshot after the switch, so its recording has a snapshot of version 2 and the entries after that.
 * @type {(library: Library, setup: RowSetup, scratch: string) => Promise<RowsRecording>}
 */
export async function recordRows(library, setup, scratch) {
  const [before, after] = [join(scratch, 'before'), join(scratch, 'after')];
  const first = await startRows(library, setup, 1, before);
  const retries = await write(first, 'snapshot');
  await first.node.snapshot();
  retries.push(...(await write(first, 'log')));
  // Copy the files of the idle node, because a clean stop may replace the entries with a snapshot.
  unpack(pack(before), after);
  await first.stop();

  const second = await startRows(library, setup, 2, after);
  while (second.node.status().stateMachineVersion?.active !== 2) await sleep(10);
  if (setup === 'embedded') await second.node.snapshot();
  retries.push(...(await write(second, 'switched')));
  const contents = await second.app.read(['all']);
  const { snapshotIndex, lastIndex } = second.node.status();
  const files = pack(after);
  await second.stop();
  return { snapshotIndex, lastIndex, retries, contents, files };
}
