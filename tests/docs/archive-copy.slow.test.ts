// Runs the recipe "Copy the archive" of docs/operations/archive.md with the real rsync.
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { archiveStatus } from '@raft/archive';
import { expect, test } from 'vitest';
import { archivedWorld, pricesOf } from '../../packages/archive/test/support.js';
import { startLine } from '../process/support/programs.js';
import { blockOf } from './application.js';

test('the copy keeps its history through an expiry and a lost disk', async ({ skip }) => {
  for (const tool of ['rsync', 'jq']) if (spawnSync(tool, ['--version']).status !== 0) skip(`needs ${tool}`);
  const world = await archivedWorld();
  const copies = join(world.root, 'copies');
  const recipe = blockOf('docs/operations/archive.md', 'copy.sh').replace('/mnt/copies', copies);
  const copy = async (): Promise<unknown> => (await startLine(recipe, { cwd: world.root }).ended).code;
  const { id, ranges } = await archiveStatus(world.directory);
  expect(await copy()).toBe(0);
  await world.call('put', 'a', 2);
  await world.backUp({ keepMs: 0 });
  expect(await copy()).toBe(0);

  rmSync(world.directory, { recursive: true });
  expect(await copy()).not.toBe(0);
  await world.call('put', 'a', 3);
  await world.sync();
  expect(await copy()).toBe(0);
  expect(readdirSync(copies)).toHaveLength(2);
  expect(await pricesOf(join(copies, id), { at: ranges[0]!.until.index })).toEqual({ a: 1 });
  expect(await pricesOf(join(copies, id))).toEqual({ a: 2 });
});
