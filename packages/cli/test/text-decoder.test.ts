import { expect, test } from 'vitest';
import { TextFileDecoder } from '../src/text-decoder.js';

function decodeInPieces(bytes: Buffer, size: number): string {
  const decoder = new TextFileDecoder((problem) => new Error(problem));
  let text = '';
  for (let at = 0; at < bytes.length; at += size) text += decoder.decode(bytes.subarray(at, at + size));
  return text + decoder.end();
}

const sample = 'a\r\n日本\r🎉\r\n\né\r';

test.each([
  ['UTF-8', Buffer.from(sample)],
  ['UTF-8 with a BOM', Buffer.from(`\ufeff${sample}`)],
  ['UTF-16LE with a BOM', Buffer.from(`\ufeff${sample}`, 'utf16le')],
  ['UTF-16BE with a BOM', Buffer.from(`\ufeff${sample}`, 'utf16le').swap16()],
])('decodes %s the same in pieces of any size', (_, bytes) => {
  for (let size = 1; size <= bytes.length; size++) expect(decodeInPieces(bytes, size)).toBe('a\n日本\n🎉\n\né\n');
});

test.each(['', 'a'])('decodes %j, which is too short for a byte order mark', (text) => {
  expect(decodeInPieces(Buffer.from(text), 1)).toBe(text);
});

test.each([
  ['Latin-1', Buffer.from('café!', 'latin1'), 'is not valid UTF-8'],
  ['a lone invalid byte', Buffer.of(0xff), 'is not valid UTF-8'],
  ['truncated UTF-8', Buffer.from('a日').subarray(0, 3), 'truncated'],
  ['truncated UTF-16', Buffer.from('\ufeffab', 'utf16le').subarray(0, 5), 'is not valid UTF-16LE'],
  ['UTF-16LE without a BOM', Buffer.from('ab', 'utf16le'), 'contains NUL characters'],
  ['UTF-16BE without a BOM', Buffer.from('ab', 'utf16le').swap16(), 'contains NUL characters'],
  ['UTF-32', Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0), 'contains NUL characters'],
])('rejects %s in pieces of any size', (_, bytes, problem) => {
  for (let size = 1; size <= bytes.length; size++) expect(() => decodeInPieces(bytes, size)).toThrow(problem);
});
