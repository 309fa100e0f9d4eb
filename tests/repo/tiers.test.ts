import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { canReachBuild } from '../../scripts/build-for-tests.mjs';
import { read, repositoryFiles, root } from './files.js';

test.for([
  { file: 'packages/core/test/node/options.test.ts', isNeeded: false, why: 'imports only sources' },
  { file: 'tests/repo/count.test.ts', isNeeded: true, why: 'spawns a process' },
  { file: 'packages/storage-level/test/faults.long.test.ts', isNeeded: true, why: 'spawns a process from a helper' },
])('a test that $why needs the build: $isNeeded', ({ file, isNeeded }) => {
  expect(canReachBuild([join(root, file)])).toBe(isNeeded);
});

test('the merge gate leaves out the long tests', () => {
  const file = 'packages/storage-file/test/faults.long.test.ts';
  expect(repositoryFiles()).toContain(file);
  const args = ['scripts/test.mjs', '--all', '--reporter=dot', file, '-t', 'none'];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
  expect(stderr).toContain('No test files found');
  expect(status).toBe(1);
});

test('the merge gate runs each of the five contract modes alone and next to the previous release', () => {
  const files = repositoryFiles().filter((path) => /\/contract\/.*\.slow\.test\.ts$/.test(path));
  expect(new Set(files.flatMap((path) => read(path).match(/(alone|mixed): '[^']+'/g) ?? [])).size).toBe(10);
});

test('only seed.ts and tier.ts read the variables that control seeds and sizes', () => {
  const readers = repositoryFiles().filter(
    (path) => path.endsWith('.ts') && /process\.env\['RAFT_(\w*SEEDS?|LONG)'\]/.test(read(path)),
  );
  expect(readers).toEqual(['tests/support/seed.ts', 'tests/support/tier.ts']);
});
