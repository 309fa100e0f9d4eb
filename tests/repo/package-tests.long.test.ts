import { execFileSync } from 'node:child_process';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { read, repositoryFiles, root } from './files.js';

const files = repositoryFiles();
const folders = files
  .filter((path) => /^((packages|apps)\/[^/]+|proto)\/package\.json$/.test(path))
  .map((path) => posix.dirname(path));
const quickTestsOf = (folder: string): string[] =>
  files.filter((path) => path.startsWith(`${folder}/`) && /(?<!\.slow|\.long)\.test\.ts$/.test(path));

test.each(folders)('%s has a test script and quick tests', (folder) => {
  const { scripts } = JSON.parse(read(`${folder}/package.json`));
  expect(scripts.test).toBe(`node ${posix.relative(folder, 'scripts/test.mjs')}`);
  expect(quickTestsOf(folder)).not.toEqual([]);
});

test('the test script of a package runs the quick tests of only that package', () => {
  execFileSync(process.execPath, ['../scripts/test.mjs', '--maxWorkers', '1'], { cwd: join(root, 'proto') });
  const { testResults } = JSON.parse(read('reports/proto/tests.json')) as { testResults: { name: string }[] };
  expect(testResults.map(({ name }) => posix.relative(root, name)).toSorted()).toEqual(
    quickTestsOf('proto').toSorted(),
  );
});
