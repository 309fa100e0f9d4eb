import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { lockDirectory } from '../src/directory-lock.js';
import { prepareScratch } from '../src/scratch-directory.js';

const refused = { code: 'RAFT_STORAGE_IDENTITY' };
const prepare = (directory: string, isEphemeral = true) =>
  prepareScratch({ directory, isEphemeral, option: 'ephemeral' });
const list = (path: string): string[] => readdirSync(path).toSorted();

async function scratchWith(names: readonly string[]) {
  const directory = temporaryDirectory();
  const scratch = (await prepare(directory))!;
  for (const name of names) writeFileSync(join(scratch.path, name), '');
  return { directory, scratch };
}

it.each([[['store', '0000000001.log', '0000000001.snapshot.tmp']], [['0000000001.log']], [[]]])(
  'deletes only its own files, if %j remain of the discarded data',
  async (names) => {
    const { directory, scratch } = await scratchWith([...names, 'notes.txt']);
    mkdirSync(join(directory, 'db'));
    await scratch.discard();
    await prepare(directory);
    expect([list(directory), list(scratch.path)]).toEqual([
      ['db', 'raft-scratch-v1'],
      ['LOCK', 'notes.txt'],
    ]);
  },
);

it('deletes nothing while the storage is open', async () => {
  const { directory, scratch } = await scratchWith(['store']);
  const release = await lockDirectory(scratch.path, () => {});
  await scratch.discard();
  await expect(prepare(directory)).rejects.toMatchObject({ code: 'RAFT_STORAGE_IN_USE' });
  await release();
  expect(list(scratch.path)).toEqual(['DISCARDED', 'LOCK', 'store']);
});

it.each(['store', 'raft-level', '0000000001.log'])('a directory with the file %s is permanent', async (name) => {
  const { directory } = await scratchWith([]);
  writeFileSync(join(directory, name), '');
  await expect(prepare(directory)).rejects.toMatchObject(refused);
  expect(await prepare(directory, false)).toBeUndefined();
});

it('refuses the subdirectory itself, and a symbolic link in its place', async () => {
  const { scratch } = await scratchWith([]);
  await expect(prepare(scratch.path, false)).rejects.toMatchObject(refused);
  const linking = temporaryDirectory();
  symlinkSync(temporaryDirectory(), join(linking, 'raft-scratch-v1'), 'junction');
  await expect(prepare(linking)).rejects.toMatchObject(refused);
});
