import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
} from 'node:fs';
import { renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { EntryType } from '@raft/core';
import { encodeConfiguration } from '@raft/core/consensus';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { readFlags } from '../src/flags/flags.js';
import { program, readStorageOptions } from '../src/storage/options.js';
import { restoreOwner } from '../src/storage/ownership.js';
import { runStorage } from '../src/storage/run.js';

vi.mock('node:fs/promises', async (load) => {
  const actual = await load<{ readdir: typeof readdir }>();
  return { ...actual, readdir: vi.fn<typeof readdir>(actual.readdir) };
});

const root = mkdtempSync(join(tmpdir(), 'raft-ownership-'));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach((context) => {
  if (process.geteuid?.() !== 0) context.skip('needs root, to create files for another user');
});

const [uid, gid] = [61_234, 61_235];
const recover = ['recover', '--new-cluster-id=second'];

const pathsIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));

const foreignFiles = (directory: string): string[] =>
  pathsIn(directory).filter((path) => lstatSync(path).uid !== uid || lstatSync(path).gid !== gid);

async function tool(directory: string, args: readonly string[], print = (): void => {}): Promise<number> {
  const line = await readFlags(program, [...args, '--data', directory], {}, '');
  if (typeof line === 'string') throw new Error(line);
  return runStorage(readStorageOptions(line, 'now'), print);
}

describe.each([
  { name: 'simplefile', make: fileStorage, superblock: 'store' },
  { name: 'level', make: levelStorage, superblock: 'raft-level' },
])('storage commands that root runs on $name data of another user', ({ make, superblock }) => {
  /** Like a volume, the directory itself belongs to root. Like a restored backup, it has no lock files. */
  async function stopped(): Promise<string> {
    const directory = mkdtempSync(join(root, 'data-'));
    const storage = make({ directory });
    await storage.open({ clusterId: 'first', nodeId: '1', groupId: 'default' });
    const members = { voters: ['1'], outgoing: [], learners: [], stores: {}, returning: [], addresses: { 1: 'h:1' } };
    await storage.append({
      hardState: { term: 1, votedFor: '1', commitIndex: 1 },
      entries: [{ index: 1, term: 1, type: EntryType.configuration, data: encodeConfiguration(members) }],
    });
    await storage.close();
    for (const path of pathsIn(directory)) {
      if (path.endsWith('LOCK')) rmSync(path);
      else chownSync(path, uid, gid);
    }
    return directory;
  }

  it.each([[['dump']], [['verify']], [['repair']], [recover]])('%j leaves no file to root', async (args) => {
    const directory = await stopped();
    expect(await tool(directory, args)).toBe(0);
    expect(foreignFiles(directory)).toEqual([]);
  });

  it.each([[['repair']], [recover]])(
    '%j --apply gives the new files and a private backup to the user',
    async (args) => {
      const directory = await stopped();
      if (args[0] === 'repair') writeFileSync(join(directory, superblock), 'corrupt');
      const backup = `${directory}-backup`;
      expect(await tool(directory, [...args, '--apply', '--copy-to', backup])).toBe(0);
      expect([...foreignFiles(directory), ...foreignFiles(backup)]).toEqual([]);
      expect([statSync(backup).mode & 0o777, statSync(backup).uid]).toEqual([0o700, uid]);
    },
  );

  it.each([[['repair']], [recover]])(
    '%j --apply names --copy-to if the user cannot write to the parent',
    async (args) => {
      const directory = await stopped();
      if (args[0] === 'repair') writeFileSync(join(directory, superblock), 'corrupt');
      chownSync(directory, uid, gid);
      chmodSync(root, 0o755);
      // The other user may be unable to read the checkout, so load the backend first.
      await tool(directory, args);
      process.seteuid!(uid);
      const result = tool(directory, [...args, '--apply']).finally(() => process.seteuid!(0));
      await expect(result).rejects.toThrow(/EACCES.*pass --copy-to/);
    },
  );

  it('diff leaves no file to root in either directory', async () => {
    const [one, other] = [await stopped(), await stopped()];
    await tool(one, ['diff', '--other', other]);
    expect([...foreignFiles(one), ...foreignFiles(other)]).toEqual([]);
  });

  it('leave no file to root when they fail, or while they print', async () => {
    const directory = await stopped();
    await expect(tool(directory, ['verify', '--group=other'])).rejects.toThrow('group');
    expect(foreignFiles(directory)).toEqual([]);
    const other = await stopped();
    await tool(other, ['dump'], () => expect(foreignFiles(other)).toEqual([]));
  });

  it('fix the files of an interrupted command, but not unrelated files or the targets of links', async () => {
    const directory = await stopped();
    const key = join(directory, 'node.key');
    writeFileSync(key, '');
    symlinkSync(key, join(directory, 'logs.tmp-link'));
    chownSync(join(directory, superblock), 0, 0);
    await tool(directory, ['verify']);
    expect(foreignFiles(directory)).toEqual([key]);
  });
});

it('does not follow a link that replaces a directory while its owner is being changed', async (context) => {
  if (!existsSync('/proc/self/fd')) context.skip('needs /proc');
  const [directory, outside] = [mkdtempSync(join(root, 'data-')), mkdtempSync(join(root, 'outside-'))];
  const db = join(realpathSync(directory), 'db');
  mkdirSync(db);
  writeFileSync(join(db, 'file'), '');
  writeFileSync(join(outside, 'file'), '');
  const replaceThenRead = async (path: string): Promise<string[]> => {
    if (realpathSync(path) === db) {
      renameSync(db, `${db}-moved`);
      symlinkSync(outside, db);
    }
    return readdirSync(path);
  };
  await vi
    .mocked(readdir)
    .withImplementation(replaceThenRead as never, () => restoreOwner(directory, { uid, gid }, false));
  expect([statSync(join(outside, 'file')).uid, statSync(join(`${db}-moved`, 'file')).uid]).toEqual([0, uid]);
});
