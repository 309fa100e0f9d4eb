import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { escapedOutputTo } from '@raft/cli/internal';
import { expect, it } from 'vitest';
import { CsvTable } from '../src/rows/csv.js';

type Rows = Iterable<readonly [key: string, row: unknown]>;

function fileOf(rows: Rows): string {
  const table = new CsvTable();
  for (const [key, row] of rows) table.add(key, row);
  return [...table.chunks()].join('');
}

const csv = (rows: Rows): string[] => fileOf(rows).slice(1).split('\n').slice(0, -1);

/** Splits a file as Excel does: a quote counts only at the start of a cell. */
function cellsOf(file: string, separator: string): string[] {
  const cell = new RegExp(`(?:"((?:[^"]|"")*)")?([^${separator}\\r\\n]*)(?:${separator}|\\r?\\n|\\r)`, 'g');
  return Array.from(file.slice(1).matchAll(cell), ([, quoted = '', rest]) => quoted.replaceAll('""', '"') + rest);
}

it('reaches a pipe with its byte order mark and its line breaks', async () => {
  const [table, pipe] = [new CsvTable(), new PassThrough()];
  table.add('é\r\n', {});
  for (const chunk of table.chunks()) await escapedOutputTo(pipe).write(chunk);
  expect(String(await buffer(pipe.end()))).toBe('\ufeff"key"\n"é\r\n"\n');
});

it.each([
  '-12.50',
  '-12,50',
  '-1,234.50',
  '-.5',
  '-1e-7',
  '1 Main St\r\nSpringfield',
  'a; b\n\nc-d',
  'ada@example.com',
])('leaves %j unchanged', (text) => {
  expect(cellsOf(fileOf([[text, { text }]]), ',')).toEqual(['key', 'text', text, text]);
});

it.each([',', ';', '\t'])('has no formula if the separator is %j', (separator) => {
  const parts = ['', 'a', ';', ',', '\t', '\n', '\r\n', '\r', '"', ' ', '=f()', '-1+f()', '@f()', '+f()'];
  const texts = parts.flatMap((a) => parts.flatMap((b) => parts.map((c) => a + b + c)));
  const files = texts.map((text) => fileOf([[text, { [text]: text, nested: [text] }]]));
  expect(files.flatMap((file) => cellsOf(file, separator)).filter((cell) => /^\s*[=+\-@]/.test(cell))).toEqual([]);
});

it('has a column for each field, also if only the last row has it', () => {
  const many = Array.from({ length: 10_000 }, (_, n) => [`k${n}`, { n }] as const);
  const lines = csv([...many, ['last', { late: true, n: -1.5, none: null }]]);
  expect(lines).toEqual([
    '"key","n","late","none"',
    ...many.map(([key, { n }]) => `"${key}",${n},,`),
    '"last",-1.5,true,',
  ]);
});

it('quotes text, and converts the values that JSON lacks', () => {
  const row = {
    text: 'a,"b"\nc',
    empty: '',
    tags: new Set(['x']),
    at: new Date(0),
    big: -5n,
    bytes: Buffer.from('hi'),
  };
  expect(
    csv([['k', row]])
      .slice(1)
      .join('\n'),
  ).toBe('"k","a,""b""\nc","","[""x""]","1970-01-01T00:00:00.000Z","-5","aGk="');
});

it.each(['=1+1', '+1', '-1+1', '@SUM(A1)', '  =1', '\t1', '\uff1d1'])('keeps %j text in a spreadsheet', (text) => {
  expect(csv([[text, { [text]: text }]])).toEqual([`"key","'${text}"`, `"'${text}","'${text}"`]);
});

it('escapes control characters and half a surrogate pair', () => {
  expect(csv([['gig\ud83c', { '\u202e': '\r=1\0\u001b[2J🎸' }]])).toEqual([
    '"key","\\u202e"',
    '"gig\\ud83c","\\r=1\\u0000\\u001b[2J🎸"',
  ]);
});

it('gives each column its own name', () => {
  const rows = { a: { key: 1, row: 2, '=x': 3, "'=x": 4, ['__proto__']: 5 }, b: ['list'] };
  expect(csv(Object.entries(rows))).toEqual([
    `"_key","key","row","'=x","_'=x","__proto__","_row"`,
    '"a",1,2,3,4,5,',
    '"b",,,,,,"[""list""]"',
  ]);
});

it('refuses rows whose field names are data', () => {
  const rows = Array.from({ length: 1001 }, (_, n) => ['k', { [`id${n}`]: n }] as const);
  expect(() => csv(rows)).toThrow('more than 1000 distinct fields');
});
