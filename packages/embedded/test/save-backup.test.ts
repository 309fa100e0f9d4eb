import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { failWith, replaceCall } from '../../../tests/support/file-faults.js';
import { joinCluster, saveBackup } from '../src/index.js';

let backup: Buffer;
let directory: string;

beforeAll(async () => {
  await using cluster = await joinCluster({ ephemeral: true, logger() {} });
  backup = await buffer(cluster.kv.backup());
});
beforeEach(() => void (directory = temporaryDirectory()));

async function saveAndCompare(): Promise<void> {
  await saveBackup({ backup: () => Readable.from([backup]) }, join(directory, 'backup'));
  expect(readdirSync(directory)).toEqual(['backup']);
  expect(readFileSync(join(directory, 'backup'))).toEqual(backup);
}

function failDirectory(call: 'open' | 'fsync', code: string): void {
  replaceCall('open', (open) => async (path, ...args) => {
    if (path !== directory) return open(path, ...args);
    return call === 'open' ? failWith(code) : Object.assign(await open(path, ...args), { sync: () => failWith(code) });
  });
}

test.each([
  ['fsync', 'EINVAL'],
  ['open', 'EACCES'],
] as const)('saves a backup in a directory whose %s fails with %s', async (call, code) => {
  failDirectory(call, code);
  await saveAndCompare();
});

test('reports an I/O error from the fsync of the directory', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows does not fsync directories');
  failDirectory('fsync', 'EIO');
  await expect(saveAndCompare()).rejects.toThrow('EIO');
});

test('retries the rename while another process holds the file', async () => {
  replaceCall('rename', (rename) => vi.fn(rename).mockImplementationOnce(() => failWith('EBUSY')));
  await saveAndCompare();
});
