import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { databaseName } from '../src/format/layout.js';
import { lockName } from '../src/leveldb/file-names.js';
import { changeDirectory } from '../src/offline/change-directory.js';

test('on Windows, a repair or recovery is refused before it is committed', async () => {
  const path = mkdtempSync(join(tmpdir(), 'raft-level-'));
  const made = join(path, 'made');
  for (const parent of [path, made]) mkdirSync(join(parent, databaseName), { recursive: true });
  writeFileSync(join(path, databaseName, lockName), '');
  const before = readdirSync(path, { recursive: true });
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  onTestFinished(() => {
    Object.defineProperty(process, 'platform', { value: platform });
    rmSync(path, { recursive: true });
  });
  await expect(changeDirectory(path, made)).rejects.toThrow('on Windows, so nothing was changed');
  expect(readdirSync(path, { recursive: true })).toEqual(before);
});
