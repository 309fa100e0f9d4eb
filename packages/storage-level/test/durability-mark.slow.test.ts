import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, test, vi } from 'vitest';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { openContent } from './support/corruption.js';
import { entries, entry, identity } from './support/model.js';

// The durability mark follows the slots in `raft-level` and records exactly which writes a killed process had
// acknowledged. It is not fsynced, so a power failure can revert it.

const markOffset = 8192;
const vote = { term: 2, votedFor: 'n2', commitIndex: 3 };

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

/** Omits the lock files, which Windows does not let a second handle read. */
function copyWhileOpen(from: string, to: string): void {
  cpSync(from, to, { recursive: true, filter: (path) => !path.endsWith('LOCK') });
}

/** Leaves the directory as if the process had been killed after acknowledging ten entries and then a vote. */
async function killed(): Promise<void> {
  const open = join(root, 'open');
  const storage = levelStorage({ directory: open });
  await storage.open(identity);
  await storage.append({ entries: entries(1, 10, 1) });
  await storage.append({ entries: [], hardState: vote });
  copyWhileOpen(open, directory);
  await storage.close();
}

function change(name: RegExp, edit: (bytes: Buffer) => void): void {
  const found = readdirSync(directory, { recursive: true, encoding: 'utf8' }).find((each) => name.test(each));
  const path = join(directory, found!);
  const bytes = readFileSync(path);
  edit(bytes);
  writeFileSync(path, bytes);
}

/** Asserts that the directory is intact and returns the inspector's note for the superblock. */
async function superblockNote(): Promise<string | undefined> {
  const inspector = await inspectLevelStorage({ directory });
  try {
    assert.deepEqual((await inspector.verify()).problems, []);
    for await (const { file, note } of inspector.records()) if (file === 'raft-level') return note;
    return undefined;
  } finally {
    await inspector.close();
  }
}

const flip = (at: number) => (bytes: Buffer) => void (bytes[at < 0 ? bytes.length + at : at]! ^= 1);
const damageLastRecord = (): void => change(/db[\\/]\d+\.log$/, flip(-5));
const loseMark = (): void => change(/raft-level$/, (bytes) => void bytes.fill(0, markOffset));

describe('storage-level: durability mark', () => {
  test('a killed node whose last vote is corrupt refuses to start on every attempt', async () => {
    await killed();
    damageLastRecord();
    const expected = { code: 'RAFT_STORAGE_CORRUPT', message: /the last 1 of 3 durable writes are missing/ };
    await assert.rejects(openContent(directory), {
      ...expected,
      message: /durable writes are missing; .*\.log ends in a torn write at/,
    });
    await assert.rejects(openContent(directory), expected);
  });

  test('an append uses the thread pool only for the LevelDB write, not for the mark', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    const handle = await open(join(directory, 'raft-level'));
    const write = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'write');
    try {
      await storage.append({ entries: [entry(1, 1)] });
      assert.equal(write.mock.calls.length, 0);
    } finally {
      write.mockRestore();
      await handle.close();
      await storage.close();
    }
  });

  test('repair reports the lost writes and flags the storage as possibly missing acknowledged data', async ({
    skip,
  }) => {
    skip(process.platform === 'win32', 'Windows cannot repair a LevelDB directory');
    await killed();
    damageLastRecord();
    const inspector = await inspectLevelStorage({ directory });
    const { problems } = await inspector.verify();
    assert.match(problems.map(({ message }) => message).join('\n'), /the last 1 of 3 durable writes are missing/);
    const before = inspector.identity!.storeId;
    const plan = await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
    assert.deepEqual([plan.applied, plan.forgets, plan.lost], [true, true, { from: 11, to: undefined }]);
    assert.doesNotMatch(plan.steps.join('\n'), /was never acknowledged/);
    assert.deepEqual((await inspector.verify()).problems, []);
    assert.notEqual(inspector.identity!.storeId, before);
    await inspector.close();
    const { repairs, content } = await openContent(directory);
    assert.deepEqual([repairs, content.entries.length], [[], 10]);
  });

  test('drops and reports a torn write after a power failure reverts the mark', async () => {
    await killed();
    damageLastRecord();
    loseMark();
    const { repairs, content } = await openContent(directory);
    assert.match(repairs.join(), /ends in a torn write/);
    assert.equal(content.entries.length, 10);
  });

  test('records writes restored at startup as durable, even across a later power failure', async () => {
    await killed();
    loseMark();
    const storage = levelStorage({ directory });
    await storage.open(identity);
    const copy = join(root, 'copy');
    copyWhileOpen(directory, copy);
    await storage.close();
    directory = copy;
    loseMark();
    assert.match((await superblockNote())!, /^3 writes were durable$/);
  });

  test('repairs a corrupt mark if the log is intact', async () => {
    await killed();
    change(/raft-level$/, flip(markOffset + 5));
    assert.match((await superblockNote())!, /the durability mark in .* was corrupt/);
    assert.match((await openContent(directory)).repairs.join(), /the durability mark in .* at offset 8192 was corrupt/);
    assert.deepEqual((await openContent(directory)).repairs, []);
  });

  test('does not drop a torn write if the mark is also corrupt, because it may have been acknowledged', async ({
    skip,
  }) => {
    skip(process.platform === 'win32', 'Windows cannot repair a LevelDB directory');
    await killed();
    damageLastRecord();
    change(/raft-level$/, flip(markOffset + 5));
    const expected = { code: 'RAFT_STORAGE_CORRUPT', message: /may have been/ };
    await assert.rejects(openContent(directory), expected);
    const inspector = await inspectLevelStorage({ directory });
    assert.match((await inspector.verify()).problems[0]!.message, /may have been/);
    assert.equal((await inspector.repair({ apply: true, copyTo: join(root, 'copy') })).forgets, true);
    await inspector.close();
    assert.deepEqual((await openContent(directory)).repairs, []);
  });

  test('opens a superblock that has no mark, and writes one from then on', async () => {
    await killed();
    truncateSync(join(directory, 'raft-level'), markOffset);
    const storage = levelStorage({ directory });
    const { repairs, hardState, lastIndex } = await storage.open(identity);
    assert.deepEqual([repairs, hardState, lastIndex], [[], vote, 10]);
    await storage.append({ entries: [entry(11, 2)] });
    const copy = join(root, 'copy');
    copyWhileOpen(directory, copy);
    await storage.close();
    directory = copy;
    damageLastRecord();
    await assert.rejects(openContent(directory), { code: 'RAFT_STORAGE_CORRUPT' });
  });
});

test('flushes the drive cache on macOS before acknowledging a write, because LevelDB does not', async () => {
  const storage = levelStorage({ directory });
  await storage.open(identity);
  const file = await open(join(directory, 'raft-level'));
  const flush = vi.spyOn(Object.getPrototypeOf(file) as FileHandle, 'datasync');
  const platform = Object.getOwnPropertyDescriptor(process, 'platform')!;
  const flushes = async (name: string, index: number): Promise<number> => {
    Object.defineProperty(process, 'platform', { ...platform, value: name });
    try {
      await storage.append({ entries: [entry(index, 1)] });
      return flush.mock.calls.length;
    } finally {
      Object.defineProperty(process, 'platform', platform);
      flush.mockClear();
    }
  };
  try {
    assert.deepEqual([await flushes('linux', 1), await flushes('darwin', 2)], [0, 1]);
  } finally {
    flush.mockRestore();
    await file.close();
    await storage.close();
  }
});
