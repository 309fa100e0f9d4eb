import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const folder = new URL('../../src/consensus/', import.meta.url);
const read = (name: string): string => readFileSync(new URL(name, folder), 'utf8');
const inCode = (text: string): string[] => [...text.matchAll(/`([^`]+)`/g)].map((match) => match[1] as string);

it('every function listed in the Raft core README exists in the file that it names', () => {
  const rows = read('README.md')
    .split('\n')
    .map((line) => line.split('|').map((cell) => cell.trim()))
    .filter((cells) => cells.length === 5 && /\.ts`/.test(cells[2] as string));
  expect(rows.length).toBeGreaterThan(20);
  const missing = rows.flatMap(([, , files = '', functions = '']) => {
    const sources = inCode(files).map(read).join('\n');
    return inCode(functions).filter(
      (name) => !new RegExp(`^(export )?(async )?function ${name}\\(|^  (get )?${name}\\(`, 'm').test(sources),
    );
  });
  expect(missing).toEqual([]);
});
