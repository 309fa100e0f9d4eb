import { parseSync } from 'oxc-parser';
import { expect, test } from 'vitest';
import { read, repositoryFiles } from './files.js';

/** Returns the names that a package's `internal.ts` exports and no other package imports, as `package name`. */
function unusedExports(sources: ReadonlyMap<string, string>): string[] {
  const exported: string[] = [];
  const used = new Set<string>();
  for (const [path, text] of sources) {
    const owner = /([^/]+)\/src\/internal\.ts$/.exec(path)?.[1];
    if (owner === undefined && !text.includes('/internal')) continue;
    const { staticImports, staticExports } = parseSync(path, text).module;
    const exports = staticExports.flatMap(({ entries }) => entries);
    const imports = staticImports.flatMap(({ moduleRequest, entries }) =>
      entries.map(({ importName }) => ({ moduleRequest, importName })),
    );
    for (const { moduleRequest, importName } of [...imports, ...exports]) {
      const from = /^@raft\/([^/]+)\/internal$/.exec(moduleRequest?.value ?? '')?.[1];
      if (from !== undefined) used.add(`${from} ${importName.name}`);
    }
    // `export *` hides its names, so it is always reported.
    if (owner !== undefined) exported.push(...exports.map(({ exportName }) => `${owner} ${exportName.name ?? '*'}`));
  }
  return exported.filter((name) => !used.has(name));
}

test("every /internal export is used by another package's source", () => {
  const paths = repositoryFiles().filter((path) => /^(proto|(packages|apps)\/[^/]+)\/src\/.*\.tsx?$/.test(path));
  const unused = unusedExports(new Map(paths.map((path) => [path, read(path)])));
  // The build adds the import of this one; see scripts/bundle-library.mjs.
  expect(unused).toEqual(['core requireCoreVersion']);
});

test('counts imports and re-exports of the right package as uses', () => {
  const sources = new Map([
    [
      'packages/a/src/internal.ts',
      `export { x, y, z } from './x.js'; export type { T } from './t.js'; export * from './u.js';`,
    ],
    ['packages/b/src/b.ts', `import { x as other } from '@raft/a/internal'; import { z } from '@raft/c/internal';`],
    ['packages/b/src/index.ts', `export type { T } from '@raft/a/internal'; // y`],
  ]);
  expect(unusedExports(sources)).toEqual(['a y', 'a z', 'a *']);
});
