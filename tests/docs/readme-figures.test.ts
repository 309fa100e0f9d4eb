import { expect, it } from 'vitest';
import { read } from '../repo/files.js';

const source = 'docs/reference/performance.md';
const figuresIn = (text: string): string[] => text.match(/\d+(?:[,.]\d+)*/g) ?? [];

/** Returns the figures in the README's tables, and in the paragraphs and list items that link to the measurements. */
function quotedIn(path: string): string[] {
  const passages = read(path).split(/\n(?=\n|- )/);
  return passages.filter((text) => /^\|/m.test(text) || text.includes(source)).flatMap(figuresIn);
}

it(`the README quotes only figures from ${source}`, () => {
  const measured = new Set(figuresIn(read(source)));
  const quoted = quotedIn('README.md');
  expect(quoted.length).toBeGreaterThan(8);
  expect(quoted.filter((figure) => !measured.has(figure))).toEqual([]);
});

it('the Chinese README quotes the same figures', () => {
  expect(quotedIn('README.zh-CN.md')).toEqual(quotedIn('README.md'));
});
