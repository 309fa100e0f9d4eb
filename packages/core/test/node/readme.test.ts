import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const folder = new URL('../../src/node/', import.meta.url);
const read = (name: string): string => readFileSync(new URL(name, folder), 'utf8');
const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1]!).toSorted();

it("the node's README lists every folder", () => {
  const folders = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => !path.includes('.'));
  const rows = /^\| `(\S+)` +\| `(\S+)`/gm;
  expect(matches(read('README.md'), rows)).toEqual(folders.map((path) => path.replaceAll('\\', '/')).toSorted());
  for (const [, path, file] of read('README.md').matchAll(rows))
    expect(existsSync(new URL(`${path}/${file}`, folder)), `${path}/${file}`).toBe(true);
});

it("the node's README lists every reason for a snapshot", () => {
  const types = matches(read('snapshots/taking/policy.ts'), /type \w+Reason =([^;]+)/g).join();
  expect(matches(read('README.md'), /^\| `(\w+)` +\| (?:policy|request)/gm)).toEqual(matches(types, /'(\w+)'/g));
});
