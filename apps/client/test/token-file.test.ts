import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readToken, tokenReloader } from '../src/flags/token.js';

const directory = mkdtempSync(join(tmpdir(), 'raft-token-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function read(content: string | Buffer): Promise<string | undefined> {
  const path = join(directory, 'token');
  writeFileSync(path, content);
  return readToken({ name: '--token-file', path }, {});
}

test('--token-file skips comments and blank lines, in UTF-8 and UTF-16', async () => {
  const text = '# for the app\r\n\r\n"raft_abc"\r\n';
  expect(await read(text)).toBe('raft_abc');
  expect(await read(Buffer.from(`\uFEFF${text}`, 'utf16le'))).toBe('raft_abc');
  expect(await read('#Zx9-generated-password\n')).toBe('#Zx9-generated-password');
});

test('--token-file reports why a file is unusable', async () => {
  await expect(read('#todo\n')).rejects.toThrow('--token-file contains only comments');
  await expect(read(Buffer.from('raft_é', 'latin1'))).rejects.toThrow('--token-file is not valid UTF-8');
  await expect(read('raft_one\nraft_two\n')).rejects.toThrow('--token-file does not contain a valid token');
});

test('reloading reports an unusable file once, and recovers', async () => {
  await read('raft_old');
  const path = join(directory, 'token');
  const notes: string[] = [];
  const reload = tokenReloader({ name: '--token-file', path }, (text) => notes.push(text));
  rmSync(path);
  expect([reload(), reload(), notes.length]).toEqual([undefined, undefined, 1]);
  writeFileSync(path, 'raft_new');
  expect(reload()).toBe('raft_new');
});
