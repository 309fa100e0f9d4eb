// The previous release lacks the types of the default codec. Its members, clients and archive readers must work or fail, but never misread one.
/// <reference lib="esnext.temporal" />
import { createRequire } from 'node:module';
import { join } from 'node:path';
import * as archive from '@raft/archive';
import * as core from '@raft/core';
import * as service from '@raft/service';
import * as storage from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { pack, unpack } from '../../recorded/directories.mjs';
import { patient } from '../../recorded/library.mjs';
import { temporaryDirectory } from '../../support/cleanup.js';
import { builtRelease, previousRelease as commit } from '../../support/releases.js';
import type { Row } from '../support/random-calls.js';

const current = { ...core, ...service, ...storage, ...archive };
type Library = typeof current;
type Node = core.RaftNode<unknown[], unknown, unknown[], unknown>;

const root = knowsCommit(commit) ? await builtRelease(commit) : undefined;
const load = (name: string): object => createRequire(import.meta.url)(join(root!, 'packages', name, 'dist/index.js'));
const previous: Library = root && Object.assign({}, ...['core', 'service', 'storage-file', 'archive'].map(load));
beforeEach(({ skip }) => skip(root === undefined, `commit ${commit} is not in this clone`));

const date = new Date(5);
const shop = ({ defineTables, table }: Library, own: object = {}) =>
  defineTables({
    version: 1,
    tables: { t: table<Row>().index('byTag', (row) => [row['tag'] ?? '']) },
    commands: {
      put: (db: Row, row: object) => db.t.set('k', row),
      stamp: (db: Row) => void db.t.set('k', { at: date }),
      fail() {
        throw Object.assign(new Error('later'), { code: 'BUSY', retryAt: date });
      },
    },
    queries: { get: (db: Row) => db.t.all({ index: 'byTag' })[0]?.row },
    ...own,
  } as never) as () => never;

/** Node `a` has the only vote, so it always leads. */
async function startCluster(release: Library, stateMachine = shop(release)) {
  const network = memoryNetwork();
  const directory = temporaryDirectory();
  async function start(id: string, library: Library, definition = shop(library), data = id): Promise<Node> {
    const node = (await library.startNode({
      id,
      ...(id === 'a' ? { bootstrap: { a: 'a' } } : { listen: id }),
      storage: library.fileStorage({ directory: join(directory, data), segmentBytes: 128 * 1024 }),
      transport: network.transport,
      service: library.nodeService,
      stateMachine: definition,
      logger() {},
    })) as unknown as Node;
    onTestFinished(() => node.stop());
    return node;
  }
  function connect(library: Library, definition = shop(library)): Row {
    const client = library.connect({
      peers: { a: 'a' },
      connector: network.connector(),
      stateMachine: definition,
      ...patient,
    });
    onTestFinished(() => client.close());
    return client;
  }
  return { directory, start, connect, a: await start('a', release, stateMachine) };
}

test('a previous member holds back the types, and a rejection with a Date does not affect it', async () => {
  const { a, start } = await startCluster(current);
  await a.changeMembership({ learners: ['b'], addresses: { b: 'b' } }, patient);
  const b = await start('b', previous);
  await b.propose(['put', { tag: 'red' }], patient);
  for (const command of [['stamp'], ['put', { tag: true }]])
    await expect(a.propose(command, patient)).rejects.toMatchObject({ cause: { code: 'RAFT_COMMAND_VERSION' } });
  await expect(a.propose(['fail'], patient)).rejects.toMatchObject({ cause: { retryAt: date } });
  expect(await b.read(['get'], patient)).toEqual({ tag: 'red' });
});

test('after the first use, the previous release refuses the log and the snapshot, and says to upgrade', async () => {
  const { a, directory, start } = await startCluster(current);
  await a.propose(['stamp'], patient);
  // A clean stop may replace the entries with a snapshot.
  unpack(pack(join(directory, 'a')), join(directory, 'log'));
  await a.snapshot();
  await a.stop();
  await expect(start('a', previous)).rejects.toThrow('upgrade this node');
  const read = start('a', previous, undefined, 'log').then((node) => node.read(['get'], patient));
  await expect(read).rejects.toThrow('upgrade the library to read this entry');
});

test('previous clients and archive readers work until the first use, and then fail', async () => {
  const { a, connect, directory } = await startCluster(current);
  const [client, path] = [connect(previous), join(directory, 'archive')];
  const save = () => previous.archive(client, path, { once: true, logger() {} });
  const rowsOf = async (library: Library) => (await Array.fromAsync(library.readRows(path))).map(({ row }) => row);
  await client.propose(['put', { n: 1 }]);
  await save();
  await expect(client.propose(['fail'])).rejects.toMatchObject({ cause: { code: 'BUSY', retryAt: date } });
  await client.propose(['put', { n: 2 }]);
  await save();
  expect(await rowsOf(previous)).toEqual([{ n: 2 }]);

  await a.propose(['stamp'], patient);
  await expect(client.read(['get'])).rejects.toThrow('cannot decode');
  await current.archive(connect(current), path, { once: true, logger() {} });
  await expect(rowsOf(previous)).rejects.toThrow('cannot decode');
  expect(await rowsOf(current)).toEqual([{ at: date }]);
  await current.writeBackup(path, join(directory, 'backup'));
  await expect(Array.fromAsync(previous.readRows(join(directory, 'backup')))).rejects.toThrow('cannot decode');
  await expect(Array.fromAsync(previous.readRows(client))).rejects.toThrow('upgrade');
  expect(await Array.fromAsync(current.readRows(connect(current)))).toMatchObject([{ row: { at: date } }]);
});

test.for(['rows', 'commands'])(
  'previous members and clients keep their Dates while a version removes structuredCodec() from %s',
  async (replicate) => {
    const first = (library: Library) => shop(library, { codec: library.structuredCodec(), replicate });
    const second = shop(current, { version: 2, previous: first(current) });
    const { a, connect, start } = await startCluster(previous, first(previous));
    await a.propose(['stamp'], patient);
    await a.changeMembership({ learners: ['b'], addresses: { b: 'b' } }, patient);
    const b = await start('b', current, second);
    for (const caller of [b, connect(current, second)])
      expect(await caller.propose(['put', { at: date }], patient)).toEqual({ at: date });
    await expect(b.propose(['put', { day: new Temporal.PlainDate(2027, 1, 2) }], patient)).rejects.toBeDefined();
    expect(await a.read(['get'], patient)).toEqual({ at: date });
  },
);
