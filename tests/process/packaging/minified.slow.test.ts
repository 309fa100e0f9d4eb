import { createRequire } from 'node:module';
import { join } from 'node:path';
import * as core from '@raft/core';
import * as kv from '@raft/kv';
import { build } from 'rolldown';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';

type ErrorClasses = Record<string, typeof core.RaftError>;

test.each(Object.entries({ '@raft/core': core, '@raft/kv': kv }))(
  'a minified copy of %s has the same error names, and instanceof works in both directions',
  async (from, exports) => {
    const plain = exports as unknown as ErrorClasses;
    const names = Object.keys(plain).filter((name) => plain[name]!.prototype instanceof Error);
    expect(names).not.toEqual([]);
    const [input, file] = [import.meta.filename, join(temporaryDirectory(), 'route.cjs')];
    const load = (id: string) => (id === input ? `export { ${names.join()} } from '${from}';` : undefined);
    // With the repository's tsconfig.json, the import would resolve to the sources instead of the build.
    await build({
      input,
      tsconfig: false,
      plugins: [{ name: 'route', load }],
      output: { file, format: 'cjs', minify: true },
    });
    const minified: ErrorClasses = createRequire(input)(file);

    const classify = (thrower: ErrorClasses, catcher: ErrorClasses) =>
      names.map((name) => {
        const error = Reflect.construct(core.RaftError, ['RAFT_TIMEOUT', 'failed'], thrower[name]);
        return [error.name, names.filter((each) => error instanceof catcher[each]!)];
      });
    const expected = names.map((name) => [name, names.filter((each) => each === name || each === 'RaftError')]);
    expect(classify(minified, plain)).toEqual(expected);
    expect(classify(plain, minified)).toEqual(expected);
  },
);
