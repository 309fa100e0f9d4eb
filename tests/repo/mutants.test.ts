import { describe, expect, it } from 'vitest';
import { mutants } from '../../scripts/mutants-list.mjs';
import { read, repositoryFiles } from './files.js';

describe('the mutants', () => {
  it('each match exactly one place in their source file', () => {
    const lost = mutants().filter(({ file, find }) => read(file).split(find).length !== 2);
    expect(lost.map(({ name }) => name)).toEqual([]);
  });

  it('reference only tests that exist', () => {
    const files = repositoryFiles();
    const named = new Set(mutants().flatMap(({ tests }) => tests ?? []));
    expect([...named].filter((place) => !files.some((file) => `${file}/`.startsWith(`${place}/`)))).toEqual([]);
  });

  it('each change the code and have a unique name', () => {
    const all = mutants();
    expect(all.filter(({ find, replace }) => find === replace)).toEqual([]);
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
  });
});
