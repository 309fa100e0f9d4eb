import { expect, it } from 'vitest';
import { CsvTable } from '../src/rows/csv.js';

function csv(rows: Iterable<readonly [key: string, row: unknown]>): string[] {
  const table = new CsvTable();
  for (const [key, row] of rows) table.add(key, row);
  return [...table.chunks()].join('').split('\n').slice(0, -1);
}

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
