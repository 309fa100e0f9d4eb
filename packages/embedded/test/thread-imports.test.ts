import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

function staticImports(file: string): string[] {
  const source = readFileSync(new URL(`../dist/${file}`, import.meta.url), 'utf8');
  const names = [...source.matchAll(/^import .*"(.+)";$/gm)].map((match) => match[1]!);
  return names.flatMap((name) => (name.startsWith('.') ? staticImports(name) : name));
}

it('loads only the core before it starts the worker', () => {
  const names = ['index.js', 'raft-member-thread.js'].flatMap(staticImports);
  expect(new Set(names.filter((name) => !name.startsWith('node:')))).toEqual(
    new Set(['@raft/core', '@raft/core/internal']),
  );
});
