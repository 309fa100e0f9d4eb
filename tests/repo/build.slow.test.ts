import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { launch } from '../process/support/programs.js';
import { root } from './files.js';

it('does not build again when a test runs a command of this checkout', async () => {
  const modifiedAt = () => statSync(join(root, 'packages/core/dist/index.js')).mtimeMs;
  const before = modifiedAt();
  expect(await launch(process.execPath, [join(root, 'scripts/build.mjs')], { cwd: root }).ended).toMatchObject({
    code: 0,
    stdout: '',
  });
  expect(modifiedAt()).toBe(before);
});
