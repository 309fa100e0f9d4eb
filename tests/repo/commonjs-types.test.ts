import { expect, test } from 'vitest';
import { packages } from '../../scripts/packages.mjs';
import { read } from './files.js';

interface TypeFields {
  readonly name: string;
  readonly types?: string;
  readonly typesVersions?: { readonly '*': Readonly<Record<string, readonly string[]>> };
  readonly exports?: Readonly<Record<string, { readonly types?: string }>>;
}

const manifests: TypeFields[] = [JSON.parse(read('package.json')), ...packages.map(({ manifest }) => manifest)];

// With `module: commonjs`, TypeScript ignores `exports`. Without `types`, it looks up the main entry point as `index`.
test.each(manifests)('$name lists the types of each entry point outside of `exports` too', (manifest) => {
  const exported = Object.entries(manifest.exports ?? {}).flatMap(([path, { types }]) =>
    types === undefined ? [] : [[path === '.' ? 'index' : path.slice('./'.length), [types]]],
  );
  const listed = { ...(manifest.types !== undefined && { index: [manifest.types] }), ...manifest.typesVersions?.['*'] };
  expect(listed).toEqual(Object.fromEntries(exported));
});
