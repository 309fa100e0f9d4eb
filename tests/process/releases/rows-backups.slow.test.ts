import { createReadStream, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as core from '@raft/core';
import type * as storageFile from '@raft/storage-file';
import type * as transportMemory from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { root } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { builtRelease } from '../../support/releases.js';
import { run } from '../support/programs.js';

/** The only release with `replicate: 'rows'` whose backups do not list their tables. */
const commit = '73de5d2c';
const patient = { timeoutMs: 60_000 };

type Library = typeof core & typeof storageFile & typeof transportMemory;

function load(checkout: string): Library {
  const of = (name: string) => createRequire(import.meta.url)(join(checkout, 'packages', name, 'dist/index.js'));
  return { ...of('core'), ...of('storage-file'), ...of('transport-memory') };
}

async function start(library: Library, directory: string, names: string[], backup?: string) {
  const { defineTables, fileStorage, memoryNetwork, startNode, table } = library;
  const node = await startNode({
    id: '1',
    bootstrap: { 1: '1' },
    transport: memoryNetwork().transport,
    storage: fileStorage({ directory }),
    stateMachine: defineTables({
      version: 1,
      replicate: 'rows',
      tables: Object.fromEntries(names.map((name) => [name, table<object>()])),
      commands: { add: (db, name: string) => void db[name]!.set('x', { name }) },
      queries: { get: (db, name: string) => db[name]!.get('x') },
    }),
    restoreFrom: backup === undefined ? undefined : () => createReadStream(backup),
    logger() {},
  });
  onTestFinished(() => node.stop());
  return node;
}

/** Backs up a cluster after the rollback of the release that added `coupons`. */
async function backUp(library: Library): Promise<string> {
  const scratch = temporaryDirectory();
  const [directory, file] = [join(scratch, 'data'), join(scratch, 'nightly.backup')];
  const added = await start(library, directory, ['coupons', 'orders', 'outbox']);
  for (const name of ['coupons', 'orders']) await added.propose(['add', name], patient);
  await added.stop();
  await library.saveBackup(await start(library, directory, ['orders', 'outbox']), file);
  return file;
}

async function restore(library: Library, file: string, names: string[]): Promise<unknown> {
  const node = await start(library, temporaryDirectory(), names, file);
  return node.read(['get', names[0]!], patient);
}

test('a backup that does not list its tables is restored once it is amended, but not with a renamed table', async ({
  skip,
}) => {
  skip(!knowsCommit(commit), `this clone does not contain ${commit}`);
  const [current, file] = [load(root), await backUp(load(await builtRelease(commit)))];
  const original = readFileSync(file);
  await expect(restore(current, file, ['orders', 'outbox'])).rejects.toThrow('raft-client backup amend');

  const amend = (...args: string[]) => run('client', ['backup', 'amend', file, ...args]);
  expect(await amend()).toMatchObject({ code: 2 });
  expect(await amend('--tables', 'orders,outbox')).toMatchObject({ code: 0, stderr: '' });
  expect(readFileSync(file).equals(original)).toBe(true);
  const amended = `${file}.amended`;
  expect((await run('client', ['backup', 'inspect', amended])).stdout).toMatch(/^tables +orders, outbox$/m);
  expect(await restore(current, amended, ['orders', 'outbox'])).toEqual({ name: 'orders' });
  await expect(restore(current, amended, ['renamed', 'outbox'])).rejects.toThrow('rows of the table orders');

  // A copy must not give corrupt data a valid checksum.
  const at = original.length - 20;
  writeFileSync(file, original.with(at, original[at]! ^ 1));
  expect((await amend('--tables', 'orders,outbox')).stderr).toContain('corrupt');
});

test(`${commit} restores a backup that lists its tables`, async ({ skip }) => {
  skip(!knowsCommit(commit), `this clone does not contain ${commit}`);
  const [earlier, file] = [load(await builtRelease(commit)), await backUp(load(root))];
  expect(await restore(earlier, file, ['orders', 'coupons', 'outbox'])).toEqual({ name: 'orders' });
});
