import { expect, test } from 'vitest';
import { modules } from '../../scripts/site/api.mjs';
import { exportsOf } from '../../scripts/site/audiences.mjs';
import { read } from '../repo/files.js';
import { manual } from './documents.js';

test('every public value appears as code in a README or the manual', () => {
  // The release notes name what is gone, and the internals are for contributors.
  const pages = manual.filter((path) => !/^(release-notes|docs\/internals)\//.test(path));
  const code = pages.flatMap((path) => read(path).match(/```[^]*?```|`[^`]+`/g) ?? []);
  const documented = new Set(code.join(' ').match(/\w+/g));
  const values = [...modules].flatMap(([path, module]) =>
    exportsOf(module, path)
      .filter(({ isType }) => !isType)
      .map(({ name }) => ({ module, name })),
  );
  expect(values).toContainEqual({ module: '@raft/testkit', name: 'simulate' });
  expect(
    values.filter(({ name }) => !documented.has(name)),
    'document these values, or export them from /internal',
  ).toEqual([]);
});
