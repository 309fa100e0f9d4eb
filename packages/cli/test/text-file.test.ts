import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseSecrets, readTextFile } from '../src/internal.js';

const directory = mkdtempSync(join(tmpdir(), 'raft-text-'));
afterAll(() => rmSync(directory, { recursive: true }));

function secretsIn(content: string | Uint8Array): string[] {
  const file = join(directory, 'secret');
  writeFileSync(file, content);
  return parseSecrets(readTextFile(file, 'FILE').text, 'FILE');
}

const text = '# a comment\none\ntwo\n';

it.each([
  ['UTF-8 with a BOM', `\ufeff${text}`],
  ['two files with BOMs, concatenated', '\ufeffone\n\ufefftwo'],
  ['CR line endings', text.replaceAll('\n', '\r')],
  ['UTF-16LE with CRLF', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('reads secrets from %s', (_, content) => {
  expect(secretsIn(content)).toEqual(['one', 'two']);
});

it.each([
  ['Latin-1', Buffer.from('m\u00fcller', 'latin1'), 'is not valid UTF-8'],
  ['truncated UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le').subarray(0, -1), 'is not valid UTF-16LE'],
  ['UTF-16LE without a BOM', Buffer.from(text, 'utf16le'), 'contains NUL characters; save it as UTF-8'],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'contains NUL characters'],
  ['a large file', 'x'.repeat(2 ** 20 + 1), 'is larger than 1 MiB'],
  ['a file with many lines', 'x\n'.repeat(2 ** 19), 'has more than 1000 secrets'],
])('rejects %s', (_, content, message) => {
  expect(() => secretsIn(content)).toThrow(`FILE ${message}`);
});
