import { Writable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { escapeControls, oneLine } from '../src/escape.js';
import { escapedOutputTo } from '../src/output.js';
import { progressOn } from '../src/progress.js';

describe('escapeControls', () => {
  it.each([
    ['NUL', '\0', '\\u0000'],
    ['ESC', '\u001b', '\\u001b'],
    ['a carriage return', '\r', '\\r'],
    ['a line feed', '\n', '\\n'],
    ['DEL', '\u007f', '\\u007f'],
    ['the first C1 control', '\u0080', '\\u0080'],
    ['the last C1 control', '\u009f', '\\u009f'],
    ['the line separator', '\u2028', '\\u2028'],
    ['the paragraph separator', '\u2029', '\\u2029'],
    ['a right-to-left override', '\u202e', '\\u202e'],
    ['a bidirectional isolate', '\u2066', '\\u2066'],
    ['the end of an isolate', '\u2069', '\\u2069'],
  ])('escapes %s, in JSON without changing the data', (_, character, escape) => {
    expect(escapeControls(`a${character}b`)).toBe(`a${escape}b`);
    const data = { [character]: `\\${character}` };
    expect(JSON.parse(escapeControls(JSON.stringify(data)))).toEqual(data);
  });

  it.each(['C:\\new', 'café\u00a0', '键', 'שלום\u200f', '👩\u200d💻'])('leaves %s alone', (text) => {
    expect(escapeControls(text)).toBe(text);
  });
});

describe('escapedOutputTo', () => {
  const bytes = Buffer.from([0x1b, 0x9b, 0x0a]);
  it.each([
    ['escapes text for a terminal', true, 'a\t\u009b\r\n', 'a\t\\u009b\\r\n'],
    ['escapes text for a pipe', false, 'a\t\u009b\r\n', 'a\t\\u009b\\r\n'],
    ['escapes bytes for a terminal', true, bytes, '\\u001b\ufffd\n'],
    ['passes bytes to a pipe unchanged', false, bytes, bytes],
  ])('%s', async (_, isTTY, data, expected) => {
    const chunks: Buffer[] = [];
    const stream = new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk);
        done();
      },
    });
    await escapedOutputTo(Object.assign(stream, { isTTY })).write(data);
    expect(Buffer.concat(chunks)).toEqual(Buffer.from(expected));
  });
});

it('escapes a progress line', () => {
  const written: string[] = [];
  progressOn({ isTTY: true, write: (text) => written.push(text) })?.show('a\n\u001b[2J');
  expect(written).toEqual(['\r\u001b[Ka\\n\\u001b[2J']);
});

it('joins the lines of a message, and keeps the blanks inside a line', () => {
  expect(oneLine('a  b \r\n\n  c\n')).toBe('a  b c');
});
