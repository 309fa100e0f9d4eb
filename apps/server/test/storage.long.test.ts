import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EntryType } from '@raft/core';
import { encodeConfiguration } from '@raft/core/consensus';
import type { Entry, Storage, StorageInspector } from '@raft/core';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { levelDatabase, levelStorage } from '@raft/storage-level';
import { plainEnv } from '../../../tests/process/support/programs.js';
import { readFlags } from '../src/flags/flags.js';
import { verify } from '../src/storage/inspect.js';
import { program, readStorageOptions } from '../src/storage/options.js';
import type { StorageOptions } from '../src/storage/options.js';
import { runStorage } from '../src/storage/run.js';
import { UsageError } from '../src/usage-error.js';

let root: string;
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'raft-storage-tool-'));
});
afterAll(async () => rm(root, { recursive: true, force: true }));

const configuration = {
  voters: ['1', '2', '3'],
  outgoing: [],
  learners: [],
  stores: {},
  returning: [],
  addresses: { 1: 'h:1', 2: 'h:2', 3: 'h:3' },
};

/** Creates the storage of a stopped node, with a configuration entry and one 100-byte command per term in `terms`. */
async function stopped(
  name: string,
  terms: readonly number[],
  nodeId = '1',
  make: (options: { directory: string }) => Storage = fileStorage,
): Promise<string> {
  const directory = join(root, name);
  const storage = make({ directory });
  await storage.open({ clusterId: 'c', nodeId, groupId: 'default' });
  const hardState = { term: Math.max(1, ...terms), votedFor: '2', commitIndex: 2 };
  const entries = terms.map((term, at): Entry => ({
    index: at + 2,
    term,
    type: EntryType.command,
    data: Buffer.alloc(100, `${term}-${at}`),
  }));
  const first: Entry = { index: 1, term: 1, type: EntryType.configuration, data: encodeConfiguration(configuration) };
  await storage.append({ hardState, entries: [first] });
  for (const entry of entries) await storage.append({ entries: [entry] });
  await storage.close();
  return directory;
}

interface Ended {
  readonly code: number;
  readonly lines: readonly string[];
}

async function tool(...args: string[]): Promise<Ended> {
  const given = await readFlags(program, args, {}, '');
  if (typeof given === 'string') throw new Error('unexpected help output');
  const lines: string[] = [];
  const code = await runStorage(readStorageOptions(given, 'now'), (line) => void lines.push(line));
  return { code, lines };
}

/** Runs the command, expects a usage error, and returns its message. */
async function rejection(...args: string[]): Promise<string> {
  const error: unknown = await tool(...args).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  return (error as Error).message;
}

async function asJson(...args: string[]): Promise<readonly [code: number, output: Record<string, unknown>[]]> {
  const { code, lines } = await tool(...args, '--output', 'json');
  return [code, lines.map((line) => JSON.parse(line) as Record<string, unknown>)];
}

/** Flips a bit in a command's data. */
async function corrupt(directory: string, text: string, below = '.'): Promise<void> {
  const place = join(directory, below);
  for (const name of (await readdir(place)).filter((name) => name.endsWith('.log'))) {
    const file = join(place, name);
    const bytes = await readFile(file);
    const at = bytes.indexOf(text.repeat(3));
    if (at < 0) continue;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    await writeFile(file, bytes);
    return;
  }
  throw new Error(`${text} not found in ${directory}`);
}

describe('raft-server storage', () => {
  it('dumps one record per line', async () => {
    const directory = await stopped('dump', [1, 1, 2]);
    const [code, records] = await asJson('dump', '--data', directory);
    expect(code).toBe(0);
    const entries = records.filter(({ kind }) => kind === 'entry');
    expect(entries.map(({ index, term, type, state }) => [index, term, type, state])).toEqual([
      [1, 1, 'configuration', 'intact'],
      [2, 1, 'command', 'intact'],
      [3, 1, 'command', 'intact'],
      [4, 2, 'command', 'intact'],
    ]);
    const { lines } = await tool('dump', '--data', directory);
    expect(lines[0]).toMatch(/^FILE +OFFSET +SIZE +STATE +KIND +INDEX +TERM +TYPE +NOTE$/);
    expect(lines).toHaveLength(records.length + 1);
  });

  it.each([
    ['simplefile', fileStorage],
    ['level', levelStorage],
  ])('dumps the time of a time entry (%s)', async (backend, make) => {
    const directory = await stopped(`time-${backend}`, [], '1', make);
    const storage = make({ directory });
    await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'default' });
    const time = Buffer.alloc(8);
    time.writeDoubleBE(Date.UTC(2027, 0, 2, 3, 4, 5, 6));
    await storage.append({
      entries: [
        { index: 2, term: 1, type: EntryType.empty, data: time },
        { index: 3, term: 1, type: EntryType.empty, data: new Uint8Array(0) },
        { index: 4, term: 1, type: EntryType.command, data: time },
      ],
    });
    await storage.close();
    const { lines } = await tool('dump', '--data', directory, '--storage', backend);
    expect(lines.filter((line) => line.includes('time '))).toEqual([
      expect.stringMatching(/ entry +2 +1 +empty .*time 2027-01-02T03:04:05\.006Z$/),
    ]);
  });

  it('verify exits with 0 for an intact storage, and with 1 and the location for a corrupt one', async () => {
    const directory = await stopped('verify', [1, 1, 2, 2, 2]);
    const healthy = await tool('verify', '--data', directory);
    expect(healthy.code).toBe(0);
    expect(healthy.lines.join('\n')).toMatch(
      /^identity +node 1 of cluster c, store \S+\ngroup +default\nhard state term 2, voted for 2/,
    );
    expect(healthy.lines.at(-1)).toMatch(/^\d+ records, no problems$/);
    await corrupt(directory, '1-1');
    const bad = await tool('verify', '--data', directory);
    expect(bad.code).toBe(1);
    expect(bad.lines.join('\n')).toMatch(/CORRUPT .*\.log.*; the node will refuse to start/);
    const [code, [found]] = await asJson('verify', '--data', directory);
    expect([code, found!['ok']]).toEqual([1, false]);
    expect((await tool('dump', '--data', directory)).code).toBe(1);
  });

  it('reports where two logs diverge', async () => {
    const left = await stopped('left', [1, 1, 2, 2]);
    const right = await stopped('right', [1, 1, 3], '2');
    const { code, lines } = await tool('diff', '--data', left, '--other', right);
    expect(code).toBe(1);
    expect(lines.slice(2)).toEqual([
      'identical from 1 to 3',
      'the logs diverge at entry 4: its term is 2 in the first, 3 in the second',
    ]);
    const shorter = await stopped('shorter', [1, 1], '3');
    const [same, [output]] = await asJson('diff', '--data', left, '--other', shorter);
    expect([same, output!['same'], output!['parting']]).toEqual([0, { from: 1, to: 3 }, null]);
  });

  it('compares the intact part of a corrupt log, reports the corruption, and exits with 1', async () => {
    const whole = await stopped('whole', [1, 1, 2, 2]);
    const corrupted = await stopped('damaged', [1, 1, 2, 2], '2');
    await corrupt(corrupted, '2-2');
    for (const [left, right] of [
      [whole, corrupted],
      [corrupted, whole],
    ] as const) {
      const { code, lines } = await tool('diff', '--data', left, '--other', right);
      expect([code, lines.at(-1)]).toEqual([1, 'identical from 1 to 3; one log continues to 5']);
      expect(lines.join('\n')).toMatch(/^CORRUPT, .*\.log is corrupt at offset/m);
      const [failed, [output]] = await asJson('diff', '--data', left, '--other', right);
      expect([failed, output!['same']]).toEqual([1, { from: 1, to: 3 }]);
    }
  });

  it('repairs only with --apply, keeps a backup, and reports what is lost', async () => {
    const directory = await stopped('repair', [1, 1, 2, 2, 2]);
    expect((await tool('repair', '--data', directory)).lines).toEqual(['there is nothing to repair']);
    await corrupt(directory, '2-3');
    const dry = await tool('repair', '--data', directory);
    expect(dry.code).toBe(0);
    expect(dry.lines.join('\n')).toContain('the log loses entr');
    expect(dry.lines.at(-1)).toBe('nothing was changed; add --apply to make these changes');
    expect((await tool('verify', '--data', directory)).code).toBe(1);
    const copy = join(root, 'copy');
    const done = await tool('repair', '--data', directory, '--apply', '--copy-to', copy);
    expect(done.lines.join('\n')).toContain(`the original files are backed up in ${copy}`);
    expect((await readdir(copy)).length).toBeGreaterThan(0);
    expect((await tool('verify', '--data', directory)).code).toBe(0);
  });

  it('recovers a cluster from one node under a new ID, only with --apply', async () => {
    const directory = await stopped('recover', [1, 1, 2]);
    const dry = await tool('recover', '--data', directory, '--new-cluster-id', 'next');
    expect([dry.code, dry.lines.at(-1)]).toEqual([0, 'nothing was changed; add --apply to make these changes']);
    expect(dry.lines).toContain('start this node with --cluster-id next --peers 1=h:1,2=h:2,3=h:3');
    expect(dry.lines.join('\n')).toMatch(/entries 3 to 4 may never have been committed/);
    expect(dry.lines.join('\n')).toMatch(/IS LOST.*whose last entry has the highest term/);
    const [code, [output]] = await asJson('recover', '--data', directory, '--new-cluster-id', 'next', '--apply');
    expect(code).toBe(0);
    expect(output!['configuration']).toMatchObject({ voters: ['1'], addresses: { 1: 'h:1' } });
    const storage = fileStorage({ directory });
    const restored = await storage.open({ clusterId: 'next', nodeId: '1', groupId: 'default' });
    expect(restored.lastIndex).toBe(5);
    await storage.close();
  });

  it('supports the same commands with the level backend', async () => {
    const level = async (...args: string[]): Promise<readonly [code: number, text: string]> => {
      const { code, lines } = await tool(...args, '--storage', 'level');
      return [code, lines.join('\n')];
    };
    const directory = await stopped('level', [1, 1, 2, 2, 2], '1', levelStorage);
    const other = await stopped('level-other', [1, 1, 3], '2', levelStorage);
    expect(await level('verify', '--data', directory)).toEqual([
      0,
      expect.stringMatching(/^identity +node 1 of cluster c, store \S+\n[^]*entries 1 to 6, [^]*no problems$/),
    ]);
    expect(await level('dump', '--data', directory)).toEqual([0, expect.stringMatching(/ entry +6 +2 +command /)]);
    expect(await level('diff', '--data', directory, '--other', other)).toEqual([
      1,
      expect.stringMatching(/the logs diverge at entry 4: its term is 2 in the first, 3 in the second$/),
    ]);
    await corrupt(directory, '2-3', 'db');
    expect(await level('verify', '--data', directory)).toEqual([
      1,
      expect.stringMatching(/CORRUPT .*\.log is corrupt/),
    ]);
    expect(await level('dump', '--data', directory)).toEqual([1, expect.stringMatching(/\.log +\d+ +\d+ +damaged /)]);
    await expect(level('recover', '--data', directory, '--new-cluster-id', 'next')).rejects.toThrow(/is corrupt/);
    const copy = join(root, 'level-copy');
    const repair = ['repair', '--data', directory, '--copy-to', copy];
    expect(await level(...repair)).toEqual([
      0,
      expect.stringMatching(/nothing was changed; add --apply to make these changes$/),
    ]);
    expect((await level('verify', '--data', directory))[0]).toBe(1);
    expect(await level(...repair, '--apply')).toEqual([
      0,
      expect.stringContaining('like a node that lost its storage'),
    ]);
    expect(await readdir(copy)).toEqual(['db', 'raft-level']);
    expect((await level('verify', '--data', directory))[0]).toBe(0);

    const recover = ['recover', '--data', other, '--new-cluster-id', 'next'];
    expect(await level(...recover)).toEqual([0, expect.stringMatching(/IS LOST[^]*nothing was changed/)]);
    expect((await level(...recover, '--apply'))[0]).toBe(0);
    const storage = levelStorage({ directory: other });
    const old = storage.open({ clusterId: 'c', nodeId: '2', groupId: 'default' });
    await expect(old).rejects.toMatchObject({ code: 'RAFT_STORAGE_IDENTITY' });
    expect((await storage.open({ clusterId: 'next', nodeId: '2', groupId: 'default' })).lastIndex).toBe(5);
    await expect(level('verify', '--data', other)).rejects.toThrow(/ is in use: stop the server first$/);
    await storage.close();
    await expect(level('verify', '--data', root)).rejects.toThrow(
      /^not a storage directory: .* contains no simplefile or level data$/,
    );
    const scratch = join(root, 'ephemeral', 'raft-scratch-v1');
    await mkdir(scratch, { recursive: true });
    await expect(level('verify', '--data', join(root, 'ephemeral'))).rejects.toThrow(`its data is in ${scratch}`);
    // The backend is detected automatically.
    expect((await tool('verify', '--data', other)).code).toBe(0);
    const [, [parted]] = await asJson('diff', '--data', other, '--other', await stopped('file-other', [1, 1, 3]));
    expect(parted!['same']).toEqual({ from: 1, to: 4 });
  });

  let rejected = 0;
  it.each([
    [['recover', '--data', 'x'], /--new-cluster-id is required/],
    [['recover', '--data', 'x', '--new-cluster-id', 'n', '--peers', '2=h:2'], /--peers must include node 1/],
    [['repair', '--data', 'x', '--other', 'y'], /repair does not accept --other/],
    [['diff', '--data', 'x'], /--other is required/],
    [['verify'], /--data is required/],
    [['--data', 'x'], /missing command/],
    [['verify', '--data', 'x', '--storage', 'inmemory'], /does not store data on disk/],
  ])('rejects %j', async (args, why) => {
    const directory = await stopped(`bad-${++rejected}`, [1]);
    const placed = args.map((arg) => (arg === 'x' ? directory : arg));
    const refused: unknown = await tool(...placed).catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(UsageError);
    expect((refused as Error).message).toMatch(why);
  });

  it('exits with 2 for a directory that is in use or missing', async () => {
    const directory = await stopped('used', [1]);
    const storage = fileStorage({ directory });
    await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'default' });
    const run = (...args: string[]): { status: number | null; stdout: string; stderr: string } =>
      spawnSync(process.execPath, ['apps/server/dist/main.js', 'storage', ...args], { encoding: 'utf8' });
    const used = run('verify', '--data', directory);
    expect([used.status, used.stderr]).toEqual([
      2,
      expect.stringMatching(/^raft-server storage: .* is in use: stop the server first\n$/),
    ]);
    await storage.close();
    expect(run('verify', '--data', directory).status).toBe(0);
    const database = await stopped('used-level', [1], '1', levelStorage);
    const level = levelStorage({ directory: database });
    await level.open({ clusterId: 'c', nodeId: '1', groupId: 'default' });
    const { status, stderr } = run('verify', '--data', database, '--storage', 'level');
    expect([status, stderr]).toEqual([2, expect.stringMatching(/ is in use: stop the server first\n$/)]);
    const { stdout, stderr: json, ...asked } = run('verify', '--data', database, '--output', 'json');
    expect([asked.status, stdout, JSON.parse(json)]).toEqual([
      2,
      '',
      { error: { code: 'RAFT_STORAGE_IN_USE', message: `${database} is in use: stop the server first`, exitCode: 2 } },
    ]);
    await level.close();
    expect(run('verify', '--data', join(root, 'nothing')).status).toBe(2);
  });

  it('reports errors, including usage errors, as one JSON object with JSON output', async () => {
    const directory = await stopped('json', [1, 1, 2]);
    await corrupt(directory, '1-1');
    const run = (...args: string[]): unknown[] => {
      const env = { ...plainEnv(), RAFT_OUTPUT: 'json' };
      const program = ['apps/server/dist/main.js', 'storage', ...args];
      const { status, stdout, stderr } = spawnSync(process.execPath, program, { encoding: 'utf8', env });
      return [status, stdout, (JSON.parse(stderr) as { error: unknown }).error];
    };
    const recover = ['recover', '--data', directory, '--new-cluster-id', 'next'];
    const code = 'RAFT_STORAGE_CORRUPT';
    expect(run(...recover)).toEqual([1, '', { code, message: expect.stringMatching(/is corrupt at/), exitCode: 1 }]);
    const usage = (message: RegExp): unknown => ({ code: null, message: expect.stringMatching(message), exitCode: 2 });
    expect(run('verify', '--data', root, '--output', 'json')).toEqual([2, '', usage(/^not a storage directory: /)]);
    expect(run('verify', '--dat', root)).toEqual([2, '', usage(/^unknown flag --dat/)]);
    expect(run('verify', '--data', root, '--output=json', '--apply')).toEqual([
      2,
      '',
      usage(/does not accept --apply/),
    ]);
  });

  it('reports a usage error for a non-storage directory or a mismatched backend', async () => {
    const directory = await stopped('kind', [1]);
    const empty = join(root, 'empty');
    await mkdir(empty);
    for (const command of ['dump', 'verify', 'repair']) {
      expect(await rejection(command, '--data', empty)).toBe(`not a storage directory: ${empty} is empty`);
      expect(await rejection(command, '--data', `${empty}/none`)).toMatch(
        /^not a storage directory: .*none does not exist$/,
      );
      expect(await rejection(command, '--data', join(directory, 'store'))).toMatch(/store is a file$/);
      expect(await rejection(command, '--data', directory, '--storage', 'level')).toBe(
        `${directory} contains simplefile data, which does not match --storage level; omit the option, or set it to simplefile`,
      );
    }
    expect(await rejection('diff', '--data', directory, '--other', empty)).toMatch(
      /^not a storage directory: .*empty is empty/,
    );
  });

  it('inspects all groups of a database, or the one selected with --group', async () => {
    const directory = join(root, 'groups');
    const database = levelDatabase({ directory });
    for (const [groupId, last] of [
      ['orders', 3],
      ['users', 2],
    ] as const) {
      const storage = database.storage(groupId);
      await storage.open({ clusterId: 'c', nodeId: '1', groupId });
      const hardState = { term: 1, votedFor: '1', commitIndex: 1 };
      const commands = Array.from({ length: last - 1 }, (_, at): Entry => {
        return { index: at + 2, term: 1, type: EntryType.command, data: Buffer.from(groupId) };
      });
      const first = { index: 1, term: 1, type: EntryType.configuration, data: encodeConfiguration(configuration) };
      await storage.append({ hardState, entries: [first, ...commands] });
      await storage.close();
    }
    const text = async (...args: string[]): Promise<string> => {
      const { code, lines } = await tool(...args, '--data', directory);
      expect(code).toBe(0);
      return lines.join('\n');
    };
    expect(await text('verify')).toMatch(
      /^identity +of 2 groups\ngroup +orders\n[^]*entries 1 to 3[^]*\ngroup +users\n[^]*entries 1 to 2[^]*no problems$/,
    );
    const ofUsers = await text('verify', '--group', 'users');
    expect(ofUsers).toMatch(/^identity +node 1 of cluster c, store \S+\ngroup +users\n/);
    expect(ofUsers).not.toContain('orders');
    expect(await text('dump')).toMatch(/group orders[^]*group users/);
    expect(await text('dump', '--group', 'users')).not.toContain('group orders');
    const named = `${directory} contains multiple groups (orders, users); select one`;
    expect(await rejection('diff', '--data', directory, '--other', directory)).toBe(
      `cannot compare ${directory} with itself`,
    );
    expect(await rejection('recover', '--data', directory, '--new-cluster-id', 'next')).toBe(`${named} with --group`);
    expect(await rejection('verify', '--data', directory, '--group', 'x')).toBe(
      `${directory} does not contain group x; available groups: orders, users`,
    );
    const recovered = await text('recover', '--group', 'users', '--new-cluster-id', 'next');
    expect(recovered).toMatch(/append entry 4 of term 2 to group orders[^]*append entry 3 of term 2 to group users/);
    const other = await stopped('one-group', [1]);
    expect(await rejection('verify', '--data', other, '--group', 'x')).toBe(`${other} contains group default, not x`);
  });

  it('detects a level storage with an interrupted change', async () => {
    const directory = await stopped('interrupted', [1], '1', levelStorage);
    await mkdir(join(directory, 'change'));
    expect((await tool('verify', '--data', directory)).code).toBe(0);
  });

  it('does not report a storage that was never written as corrupt', async () => {
    const directory = await stopped('kept', [1]);
    const inspector = await inspectFileStorage({ directory });
    // A node with the level backend may stop before it writes anything.
    const unwritten = Object.create(inspector, { identity: { value: undefined } }) as StorageInspector;
    unwritten.verify = () => inspector.verify();
    const lines: string[] = [];
    const options = { asJson: false } as StorageOptions;
    expect(await verify(unwritten, options, (line) => void lines.push(line))).toBe(0);
    expect([lines[0], lines.at(-1)]).toEqual([
      'identity   none (nothing has been written yet)',
      expect.stringMatching(/no problems$/),
    ]);
    await inspector.close();
  });
});
