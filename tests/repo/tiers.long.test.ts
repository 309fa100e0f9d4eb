import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { root } from './files.js';

const passes = `test('passes', () => {});`;

/** Creates a repository with the real scripts and one test file for each body. Each file's first letter identifies it. */
function repository(bodies: Record<string, string>, durations: Record<string, number> = {}) {
  const cwd = temporaryDirectory();
  const write = (path: string, text: string) => writeFileSync(join(cwd, path), text);
  const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
  const reporter = 'tests/support/cost-reporter.ts';
  for (const folder of ['apps', 'packages', 'reports', 'node_modules']) mkdirSync(join(cwd, folder));
  for (const path of ['scripts', '.gitignore', 'package.json', 'proto/package.json', 'tests/support/seed.ts', reporter])
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  symlinkSync(join(root, 'node_modules/vitest'), join(cwd, 'node_modules/vitest'));
  write('vitest.config.js', `export default { test: { reporters: ['default', './${reporter}'], testTimeout: 0 } };`);
  write('tests/durations.json', JSON.stringify(durations));
  for (const [file, body] of Object.entries(bodies)) {
    const imports = `import fs from 'node:fs'; import { test } from 'vitest';`;
    write(file, `${imports} fs.appendFileSync('reports/ran', '${file[0]}'); ${body}`);
  }

  function run(args: string[] = [], variables = {}) {
    write('reports/ran', '');
    const env = { PATH: process.env['PATH'], ...variables };
    const command = ['scripts/test.mjs', '--long', '--maxWorkers=1', ...args];
    const { status, stdout, stderr } = spawnSync(process.execPath, command, {
      cwd,
      env,
      encoding: 'utf8',
      timeout: 150_000,
    });
    return { status, stdout, stderr, ran: read('reports/ran').split('').toSorted().join('') };
  }
  return { run, read };
}

test('the long tier leaves a file to the gate, unless its size or seed differs or it is selected', () => {
  const { run } = repository({
    'a.long.test.ts': passes,
    'b.test.ts': `${passes} process.env.RAFT_LONG;`,
    'c.test.ts': `import { seed } from './tests/support/seed.js'; test('c', () => console.log('seed ' + seed));`,
    'd.test.ts': passes,
  });
  expect(run()).toMatchObject({ status: 0, ran: 'ab' });
  expect(run([], { RAFT_SEED: '7' })).toMatchObject({ ran: 'abc', stdout: expect.stringContaining('seed 7') });
  expect(run(['c.test'])).toMatchObject({ ran: 'c', stdout: expect.stringContaining('seed 1') });
});

test('an unknown option runs nothing', () => {
  const { run } = repository({ 'a.long.test.ts': passes, 'b.long.test.ts': passes });
  expect(run(['--exhaustiv', 'a.long'])).toMatchObject({ status: 2, ran: '', stderr: 'unknown option --exhaustiv\n' });
  const known = ['--no-color', '--test-timeout=9000', '--outputFile.json=reports/a.json', '-t', 'passes', 'a.long'];
  expect(run(known)).toMatchObject({ status: 0, ran: 'a' });
});

test('a focused test fails the long tier', () => {
  const { run } = repository({ 'a.long.test.ts': `test.only('a', () => {}); ${passes}` });
  expect(run().status).toBe(1);
});

test('shards are balanced by the recorded durations, and include the files without a record', () => {
  const files = Object.fromEntries('abcde'.split('').map((name) => [`${name}.long.test.ts`, passes]));
  const { run } = repository(files, { 'a.long.test.ts': 30, 'b.long.test.ts': 100, 'c.long.test.ts': 30 });
  expect([run(['--shard', '1/2']).ran, run(['--shard', '2/2']).ran]).toEqual(['b', 'acde']);
});

test('a run records the duration of each file, and prints the slowest files and how to repeat a failure', () => {
  const { run, read } = repository({
    'a.long.test.ts': `test('a', () => new Promise((resolve) => setTimeout(resolve, 1100)));`,
    'b.long.test.ts': `test('b', () => Promise.reject(new Error('lost a write')));`,
  });
  const { status, stdout } = run();
  expect(status).toBe(1);
  expect(stdout).toMatch(/The slowest:\n[^]* s {2}a\.long\.test\.ts\n/);
  expect(stdout).toContain('To repeat the failures:\n  pnpm test:long b.long.test.ts\n');
  // Repeating a failure must not replace the record.
  expect(run(['b.long']).ran).toBe('b');
  const durations = JSON.parse(read('reports/durations.json'));
  expect(Object.keys(durations)).toEqual(['a.long.test.ts', 'b.long.test.ts']);
  expect(durations['a.long.test.ts']).toBeGreaterThan(1);
});
