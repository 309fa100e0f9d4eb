import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createWriteStream, existsSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Restored, Storage } from '@raft/core';
import { levelDatabase } from '@raft/storage-level';
import { afterEach, beforeEach, describe, test } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

// These tests fill up a small, real file system.

const groupCount = 40;
const entryBytes = 20_000;
const full = 'RAFT_STORAGE_FULL';
let place: string;
let isMounted = false;

beforeEach(() => void (place = temporaryDirectory()));
afterEach(() => {
  if (isMounted) spawnSync('umount', ['-l', place]);
  isMounted = false;
});

function mount(context: TestContext, size: string): void {
  isMounted = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', place]).status === 0;
  if (!isMounted) context.skip('requires root and tmpfs support');
}

interface Opened {
  readonly storage: Storage;
  readonly restored: Restored;
}

async function openAll(): Promise<Opened[]> {
  const database = levelDatabase({ directory: join(place, 'data') });
  return Promise.all(
    Array.from({ length: groupCount }, async (_, i) => {
      const storage = database.storage(`g${i}`);
      return { storage, restored: await storage.open({ clusterId: 'c', nodeId: 'n1', groupId: `g${i}` }) };
    }),
  );
}

async function closeAll(groups: readonly Opened[]): Promise<void> {
  await Promise.all(groups.map(({ storage }) => storage.close()));
}

/** Appends one entry. Returns false if the disk is full. */
async function appends(storage: Storage, index: number): Promise<boolean> {
  const entry = { index, term: 1, type: 1 as const, data: randomBytes(entryBytes) };
  try {
    await storage.append({ entries: [entry] });
    return true;
  } catch (error) {
    assert.equal((error as { code?: string }).code, full, String(error));
    return false;
  }
}

/** Appends to every group until the disk is full. Returns the last index of each group. */
async function fill(groups: readonly Opened[]): Promise<number[]> {
  return Promise.all(
    groups.map(async ({ storage, restored }) => {
      let last = restored.lastIndex;
      while (await appends(storage, last + 1)) last++;
      return last;
    }),
  );
}

async function vote({ storage }: Opened, term: number): Promise<void> {
  await storage.append({ hardState: { term, votedFor: 'n1', commitIndex: 0 }, entries: [] });
}

describe('storage-level: full disk', { timeout: 300_000 }, () => {
  test('leaves LevelDB enough space with many groups, and reclaims the space of compacted logs', async (context) => {
    mount(context, '500m');
    let groups = await openAll();
    const last = await fill(groups);
    assert.ok(last.every((index) => index > 10));
    // LevelDB keeps compacting its tables in the background during these writes.
    for (let term = 1; term <= 100; term++) await Promise.all(groups.map((each) => vote(each, term)));
    await closeAll(groups);
    groups = await openAll();
    for (const [i, { restored }] of groups.entries()) {
      assert.ok(restored.lastIndex === last[i] && restored.hardState.term === 100);
    }
    await Promise.all(groups.map(({ storage }, i) => storage.compact(last[i]! - 1)));
    const deadline = performance.now() + 60_000;
    for (const [i, { storage }] of groups.entries()) {
      for (let index = last[i]! + 1; index <= last[i]! + 50;) {
        if (await appends(storage, index)) index++;
        else await sleep(100);
        assert.ok(performance.now() < deadline, `group ${i} has no space for entry ${index}`);
      }
    }
    await closeAll(groups);
  });

  test('removes files left by an interrupted compaction when starting with no free space', async (context) => {
    mount(context, '300m');
    let groups = await openAll();
    for (const { storage } of groups) assert.ok(await appends(storage, 1));
    await closeAll(groups);
    // Reopen so that LevelDB writes a live table, which must not be removed.
    groups = await openAll();
    await closeAll(groups);
    const orphan = join(place, 'data', 'db', '000999.ldb');
    await fillUp(orphan);
    groups = await openAll();
    assert.ok(!existsSync(orphan));
    assert.ok(groups.every(({ restored }) => restored.lastIndex === 1));
    assert.match(groups[0]!.restored.repairs.join(), /removed 1 tables/);
    assert.ok(await appends(groups[0]!.storage, 2));
    await closeAll(groups);
    assert.deepEqual(readdirSync(join(place, 'data')).toSorted(), ['LOCK', 'db', 'raft-level']);
  });

  test('resumes appends automatically once space is freed on a completely full disk', async (context) => {
    mount(context, '400m');
    const groups = await openAll();
    const { storage } = groups[0]!;
    let last = 0;
    while (last < 200) assert.ok(await appends(storage, ++last));
    await fillUp(join(place, 'other'));
    for (let tries = 0; tries < 20; tries++) {
      assert.equal(await appends(storage, last + 1), false);
      // Retry more often than the storage attempts to reclaim space.
      await sleep(100);
    }
    rmSync(join(place, 'other'));
    const deadline = performance.now() + 30_000;
    while (!(await appends(storage, last + 1))) assert.ok(performance.now() < deadline, 'appends did not resume');
    await closeAll(groups);
  });

  test('removes no files if the manifest is corrupt', async (context) => {
    mount(context, '400m');
    let groups = await openAll();
    for (const { storage } of groups) assert.ok(await appends(storage, 1));
    await closeAll(groups);
    // Reopen so that LevelDB writes a table.
    groups = await openAll();
    await closeAll(groups);
    const database = join(place, 'data', 'db');
    const manifest = join(database, readFileSync(join(database, 'CURRENT'), 'latin1').trimEnd());
    const bytes = readFileSync(manifest);
    bytes[bytes.length - 1]! ^= 1;
    writeFileSync(manifest, bytes);
    await fillUp(join(place, 'other'), 40 * 1024 * 1024);
    const tables = (): string[] => readdirSync(database).filter((name) => name.endsWith('.ldb'));
    const before = tables();
    assert.ok(before.length > 0);
    await assert.rejects(openAll(), { code: 'RAFT_STORAGE_CORRUPT' });
    assert.deepEqual(tables(), before);
  });
});

/** Writes a file that fills the disk, leaving only `leave` bytes free. */
async function fillUp(path: string, leave = 0): Promise<void> {
  const { bavail: free, bsize } = statfsSync(place);
  const bavail = free - Math.ceil(leave / bsize);
  const file = createWriteStream(path);
  const done = new Promise<void>((resolve, reject) => file.once('finish', resolve).once('error', reject));
  for (let left = bavail; left > 0; left -= 1000) file.write(Buffer.alloc(Math.min(left, 1000) * bsize, 7));
  file.end();
  await done;
  assert.equal(statfsSync(place).bavail, free - bavail);
}
