import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { beforeEach, expect, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { recordsOf } from '../src/leveldb/log-file.js';
import { filesOf, writeFiles, written } from './support/corruption.js';
import { entry, identity } from './support/model.js';

let root: string;
beforeEach(() => void (root = temporaryDirectory()));

// With a truncated manifest, LevelDB would open the database without its newest tables and overwrite them. The only
// symptom would be missing log entries.
test('rejects a truncated manifest before any file is overwritten, and repairs it without loss', async () => {
  const running = join(root, 'running');
  const directory = join(root, 'data');
  const storage = levelStorage({ directory: running });
  await storage.open(identity);
  const last = 150;
  for (let index = 1; index <= last; index++) await storage.append({ entries: [entry(index, 1, 100_000)] });
  // Wait until LevelDB has converted the first WAL to a table and removed it.
  await expect.poll(() => [...filesOf(running).keys()].some((path) => path.endsWith('.ldb'))).toBe(true);
  await expect.poll(() => [...filesOf(running).keys()].filter((path) => path.endsWith('.log')).length).toBe(1);
  cpSync(running, directory, { recursive: true });
  await storage.close();

  const files = filesOf(directory);
  const path = [...files.keys()].find((each) => each.includes('MANIFEST'))!;
  const manifest = files.get(path)!;
  const lastEdit = [...recordsOf(manifest)].at(-1)!.length + 7;
  for (const cut of [lastEdit, 5]) {
    writeFiles(directory, new Map([...files, [path, manifest.subarray(0, manifest.length - cut)]]));
    const before = filesOf(directory);
    const refusal = await levelStorage({ directory })
      .open(identity)
      .then(
        () => undefined,
        (error: Error) => error,
      );
    assert.match(
      refusal?.message ?? 'it was opened',
      new RegExp(`${basename(path)} is corrupt at offset \\d+: the manifest is truncated`),
    );
    const inspector = await inspectLevelStorage({ directory });
    assert.equal((await inspector.verify()).groups[0]?.lastIndex, last);
    for (const [name, bytes] of before) if (name.endsWith('.ldb')) assert.ok(readFileSync(name).equals(bytes), name);
    await inspector.repair({ apply: true, copyTo: join(root, `copy-${cut}`) });
    const { problems, groups } = await inspector.verify();
    assert.deepEqual(problems, []);
    assert.equal(groups[0]?.lastIndex, last);
    await inspector.close();
  }
});

test('inspection never overwrites a database file, whatever its file number', async () => {
  const directory = join(root, 'data');
  await written(directory, 'killed');
  const database = join(directory, 'db');
  const names = readdirSync(database);
  // Simulate a crash that leaves a torn edit and tables that are not in the manifest.
  appendFileSync(
    join(
      database,
      names.find((name) => name.startsWith('MANIFEST'))!,
    ),
    Buffer.from([1, 2, 3, 4, 93, 0, 1]),
  );
  const last = Math.max(...names.map((name) => Number(/\d+/.exec(name)?.[0] ?? 0)));
  const orphans = Array.from({ length: 6 }, (_, i) => join(database, `${String(last + i + 1).padStart(6, '0')}.ldb`));
  for (const path of orphans) writeFileSync(path, 'as it was');
  const inspector = await inspectLevelStorage({ directory });
  assert.ok((await inspector.verify()).groups[0]!.lastIndex > 0);
  await inspector.close();
  for (const path of orphans) assert.equal(readFileSync(path, 'utf8'), 'as it was', path);
});

test("LevelDB's repair does not restore a corrupt write from a WAL", async () => {
  const directory = join(root, 'data');
  await written(directory, 'killed');
  const database = join(directory, 'db');
  const log = join(
    database,
    readdirSync(database).find((name) => name.endsWith('.log'))!,
  );
  const bytes = readFileSync(log);
  // Corrupt the first write's sequence number, which follows the 7-byte header. If LevelDB accepted such a large
  // number, it would ignore all later writes.
  bytes[7 + 6] = 0xff;
  writeFileSync(log, bytes);
  rmSync(join(database, 'CURRENT'));
  const inspector = await inspectLevelStorage({ directory });
  await inspector.repair({ apply: true, copyTo: join(root, 'copy') });
  assert.deepEqual((await inspector.verify()).problems, []);
  await inspector.close();
  const storage = levelStorage({ directory });
  const { lastIndex } = await storage.open(identity);
  await storage.append({ entries: [entry(lastIndex + 1, 9, 10)] });
  await storage.close();
  const again = levelStorage({ directory });
  assert.equal((await again.open(identity)).lastIndex, lastIndex + 1);
  await again.close();
});
