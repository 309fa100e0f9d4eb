import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { root } from './files.js';

const passes = `test('passes', () => {});`;

/** Creates a repository with the real scripts and one test file for each body. Each file's first letter identifies it. */
function repository(bodies: Record<string, string>) {
  const cwd = temporaryDirectory();
  const write = (path: string, text: string) => writeFileSync(join(cwd, path), text);
  const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
  const reporter = 'tests/support/cost-reporter.ts';
  const setup = 'tests/support/cpu-time.ts';
  for (const folder of ['apps', 'packages', 'reports', 'node_modules']) mkdirSync(join(cwd, folder));
  for (const path of [
    'scripts',
    '.gitignore',
    'package.json',
    'proto/package.json',
    'tests/support/seed.ts',
    reporter,
    setup,
  ])
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  symlinkSync(join(root, 'node_modules/vitest'), join(cwd, 'node_modules/vitest'));
  const config = { reporters: ['default', `./${reporter}`], setupFiles: [`./${setup}`], testTimeout: 0 };
  write('vitest.config.js', `export default ${JSON.stringify({ test: config })};`);
  write('tests/durations.json', '{}');
  for (const [file, body] of Object.entries(bodies)) {
    const imports = `import fs from 'node:fs'; import { test } from 'vitest';`;
    mkdirSync(join(cwd, dirname(file)), { recursive: true });
    write(file, `${imports} fs.appendFileSync('reports/ran', '${basename(file)[0]}'); ${body}`);
  }

  function run(args: string[] = []) {
    write('reports/ran', '');
    const env = { PATH: process.env['PATH'], BUILT_FOR_TESTS: cwd };
    const command = ['scripts/test.mjs', '--long', ...args];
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

const inProcessJob = (name: string) => `tests/process/data/${name}.long.test.ts`;

test('each job runs its own files and has its own exit code', () => {
  const { run } = repository({
    'tests/simulate/a.long.test.ts': `test('a', () => Promise.reject(new Error('lost a write')));`,
    'examples/b.long.test.ts': passes,
    // The process job lists this file of the gate.
    'tests/cluster/disks/cloned-machine.slow.test.ts': passes,
    [inProcessJob('d')]: passes,
    'tests/process/data/e.slow.test.ts': passes,
  });
  expect(run(['--job', 'process'])).toMatchObject({ status: 0, ran: 'cd' });
  const { status, ran, stdout } = run();
  expect({ status, ran }).toEqual({ status: 1, ran: 'abcd' });
  expect(stdout.match(/^The \w+ job exited with \d/gm)).toEqual([
    'The deterministic job exited with 1',
    'The packaging job exited with 0',
    'The process job exited with 0',
  ]);
});

test('an unknown option or job runs nothing', () => {
  const { run } = repository({ 'a.long.test.ts': passes, 'b.long.test.ts': passes });
  expect(run(['--exhaustiv', 'a.long'])).toMatchObject({ status: 2, ran: '', stderr: 'unknown option --exhaustiv\n' });
  expect(run(['--job', 'proces'])).toMatchObject({ status: 2, ran: '', stderr: expect.stringContaining('"proces"') });
  const known = ['--no-color', '--test-timeout=9000', '--outputFile.json=reports/a.json', '-t', 'passes', 'a.long'];
  expect(run(known)).toMatchObject({ status: 0, ran: 'a' });
});

test('a focused test fails the long tier', () => {
  const { run } = repository({ 'a.long.test.ts': `test.only('a', () => {}); ${passes}` });
  expect(run(['a.long']).status).toBe(1);
});

test('the process job runs one file at a time', () => {
  const exclusive = `test('is alone', async () => {
    fs.mkdirSync('reports/lock');
    await new Promise((resolve) => setTimeout(resolve, 1000));
    fs.rmdirSync('reports/lock');
  });`;
  const { run } = repository({ [inProcessJob('a')]: exclusive, [inProcessJob('b')]: exclusive });
  expect(run(['--job', 'process'])).toMatchObject({ status: 0, ran: 'ab' });
});

test('a failed process test runs once more, and fails the job even if it is only flaky', () => {
  const failsOnce = `test('a', () => {
    if (fs.existsSync('reports/failed')) return;
    fs.writeFileSync('reports/failed', '');
    throw new Error('too slow');
  });`;
  const flaky = repository({ [inProcessJob('a')]: failsOnce, [inProcessJob('b')]: passes }).run(['--job', 'process']);
  expect(flaky).toMatchObject({ status: 1, ran: 'aab' });
  expect(flaky.stdout).toContain(`flaky (passed alone): ${inProcessJob('a')}\n`);

  const fails = `test('a', () => Promise.reject(new Error('lost a write')));`;
  const broken = repository({ [inProcessJob('a')]: fails }).run(['--job', 'process']);
  expect(broken).toMatchObject({ status: 1, ran: 'aa' });
  expect(broken.stdout).toContain(`failed twice: ${inProcessJob('a')}\n`);
});

test.for([
  { skip: `skip('needs strace')`, inJob: 1, outsideJob: 0 },
  { skip: `skip('requires supports.crash')`, inJob: 0, outsideJob: 0 },
  { skip: 'skip()', inJob: 1, outsideJob: 1 },
])('$skip exits with $inJob in a job, and with $outsideJob outside it', ({ skip, inJob, outsideJob }) => {
  const { run } = repository({ [inProcessJob('a')]: `${passes} test('skips', ({ skip }) => ${skip});` });
  const { status, stdout } = run(['--job', 'process']);
  expect([status, run(['a.long']).status]).toEqual([inJob, outsideJob]);
  expect(run(['a.long', '--strict-skips']).status).toBe(inJob);
  expect(stdout.includes(`unexpected skip: ${inProcessJob('a')} > skips`)).toBe(inJob === 1);
});

test('a job prints the slowest files and how to repeat a failure, and the deterministic one records CPU times', () => {
  const [slow, failing] = ['tests/simulate/a.long.test.ts', 'tests/simulate/b.long.test.ts'];
  const { run, read } = repository({
    [slow]: `test('a', () => { for (const start = process.cpuUsage(); process.cpuUsage(start).user < 1_100_000; ); });`,
    [failing]: `test('b', () => Promise.reject(new Error('lost a write')));`,
    [inProcessJob('c')]: passes,
  });
  const { status, stdout } = run(['--job', 'deterministic']);
  expect(status).toBe(1);
  expect(stdout).toMatch(/The slowest:\n[^]* s {2}tests\/simulate\/a\.long\.test\.ts\n/);
  expect(stdout).toContain(`To repeat the failures:\n  pnpm test:long ${failing}\n`);
  // Repeating a failure must not replace the record, and neither must another job.
  expect(run([failing]).ran).toBe('b');
  expect(run(['--job', 'process']).ran).toBe('c');
  const durations = JSON.parse(read('reports/durations.json'));
  expect(Object.keys(durations)).toEqual([slow, failing]);
  expect(durations[slow]).toBeGreaterThan(1);
});
