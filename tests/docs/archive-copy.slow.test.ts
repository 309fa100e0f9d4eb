// Runs the recipe "Copy the archive" of docs/operations/archive.md with the real rsync.
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { archiveStatus } from '@raft/archive';
import { expect, test } from 'vitest';
import { archivedWorld, pricesOf } from '../../packages/archive/test/support.js';
import { startLine } from '../process/support/programs.js';
import { blockOf } from './application.js';

test('the copy keeps its history through an expiry, a truncated file, and a reverted or lost disk', async ({
  skip,
}) => {
  for (const tool of ['rsync', 'jq']) if (spawnSync(tool, ['--version']).status !== 0) skip(`needs ${tool}`);
  const world = await archivedWorld({ retainedEntries: 0 });
  const copies = join(world.root, 'copies');
  const recipe = blockOf('docs/operations/archive.md', 'copy.sh').replace('/mnt/copies', copies);
  const copy = async (): Promise<unknown> => (await startLine(recipe, { cwd: world.root }).ended).code;
  const { id, ranges } = await archiveStatus(world.directory);
  expect(await copy()).toBe(0);
  await world.call('put', 'a', 2);
  await world.backUp();
  truncateSync(world.files('backup')[0]!, 10);
  expect(await copy()).toBe(0);
  const snapshot = join(world.root, 'snapshot');
  cpSync(world.directory, snapshot, { recursive: true });
  const at = await world.call('put', 'a', 20);
  await world.sync();
  expect(await copy()).toBe(0);
  expect(readdirSync(copies)).toEqual([id]);

  rmSync(world.directory, { recursive: true });
  renameSync(snapshot, world.directory);
  await world.call('put', 'a', 21);
  await world.node.snapshot();
  await world.sync();
  expect(await copy()).toBe(0);
  const setAside = join(
    copies,
    readdirSync(copies).find((name) => name !== id)!,
    id,
  );
  const index = await world.call('put', 'a', 22);
  await world.sync();
  expect(await copy()).toBe(0);
  await world.backUp({ keepMs: 0 });
  expect(await copy()).toBe(0);

  rmSync(world.directory, { recursive: true });
  expect(await copy()).not.toBe(0);
  await world.call('put', 'a', 3);
  await world.sync();
  expect(await copy()).toBe(0);
  expect(await pricesOf(setAside, { at: ranges[0]!.until.index })).toEqual({ a: 1 });
  expect(await pricesOf(setAside, { at })).toEqual({ a: 20 });
  expect(await pricesOf(join(copies, id), { at: index })).toEqual({ a: 22 });
});
