import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { defineStateMachine } from '@raft/core';
import type { ClusterClient } from '@raft/service';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { acceptCluster, archive, archiveStatus, readChanges, readRows, writeBackup } from '../src/index.js';
import { shop } from './shop.js';
import { archivedWorld, collect, invalid } from './support.js';

const client = { readRowLog: () => expect.unreachable() } as unknown as ClusterClient;
const naming = (name: string): object => ({ ...invalid, message: expect.stringContaining(name) });
const points = [-1, 1.5, '2027-01-01', new Date(Number.NaN), null];
const stateMachine = [{}, () => {}, defineStateMachine({ initial: {}, commands: {}, queries: {} })];
const selection = { stateMachine, tables: ['orders', [], [1]], key: [1] };
const signal = [{}, true];
const replay = { at: points, signal, onProgress: [true] };
const durations = [-1, Number.NaN, '7d', null];

const cases = (options: Record<string, unknown[]>): [string, unknown][] =>
  Object.entries({ ...options, misspelled: [true] }).flatMap(([name, values]) =>
    values.map((value): [string, unknown] => [name, value]),
  );

test('archive checks its arguments before it creates the directory', async () => {
  const directory = join(temporaryDirectory(), 'archive');
  for (const [name, value] of cases({
    once: ['yes'],
    logger: [console],
    keepMs: durations,
    backupEveryMs: durations,
    verifyEveryMs: durations,
    deleteOlder: ['yes', true],
    groupReadable: [1],
    accept: [true],
    signal,
  }))
    await expect.soft(archive(client, directory, { [name]: value }), name).rejects.toMatchObject(naming(name));
  await expect(archive({} as never, directory)).rejects.toMatchObject(naming('client'));
  await expect(archive(client, undefined as never)).rejects.toMatchObject(naming('directory'));
  await expect(acceptCluster(client, undefined as never)).rejects.toMatchObject(naming('directory'));
  expect(existsSync(directory)).toBe(false);
});

test('the readers check their options', async () => {
  const { directory, root } = await archivedWorld();
  const file = join(root, 'restored');
  for (const [name, value] of cases({
    ...selection,
    after: [1, 'nonsense'],
    since: points,
    until: points,
    follow: [1],
    signal,
  }))
    await expect.soft(collect(readChanges(directory, { [name]: value })), name).rejects.toMatchObject(naming(name));
  for (const [name, value] of cases({ ...selection, ...replay }))
    await expect.soft(collect(readRows(directory, { [name]: value })), name).rejects.toMatchObject(naming(name));
  for (const [name, value] of cases({ stateMachine, acceptOlderKeys: [1], ...replay }))
    await expect.soft(writeBackup(directory, file, { [name]: value }), name).rejects.toMatchObject(naming(name));
  await expect(writeBackup(directory, undefined as never)).rejects.toMatchObject(naming('file'));
  await expect(collect(readRows({} as never))).rejects.toMatchObject(naming('source'));
  const misspelled = { stateMachine: shop, tables: ['ordres'] } as never;
  await expect(collect(readChanges(directory, misspelled))).rejects.toMatchObject(naming('ordres'));
});

test('the readers reject a directory without an archive', async () => {
  const empty = temporaryDirectory();
  for (const directory of [empty, join(empty, 'missing')]) {
    await expect(archiveStatus(directory)).rejects.toMatchObject(naming(directory));
    await expect(collect(readChanges(directory))).rejects.toMatchObject(naming(directory));
    await expect(writeBackup(directory, join(empty, 'restored'))).rejects.toMatchObject(naming(directory));
  }
});
