import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { read, root } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';

it('pnpm scenario reads a UTF-16 file like the original, and rejects invalid UTF-8', () => {
  const directory = temporaryDirectory();
  const script = read('packages/testkit/scenarios/commit-figure-8.txt');
  writeFileSync(join(directory, 'utf16'), `\ufeff${script.replaceAll('\n', '\r\n')}`, 'utf16le');
  writeFileSync(join(directory, 'latin1'), '# m\u00fcller\n', 'latin1');
  const args = [join(root, 'scripts/scenario.mjs'), 'commit-figure-8', 'utf16', 'latin1'];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { cwd: directory, encoding: 'utf8' });
  expect({ stderr, status }).toEqual({ stderr: 'latin1 is not valid UTF-8; save it as UTF-8 text\n', status: 1 });
  expect(stdout).toContain('leader');
  expect(stdout.slice(stdout.length / 2)).toBe(stdout.slice(0, stdout.length / 2));
});
