import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { root } from './files.js';

/** Creates a repository with the real scripts, and one test file for each body. `broken` is true until `repair()`. */
function repository(bodies: Record<string, string>, gateOnly: string[] = []) {
  const cwd = temporaryDirectory();
  const append = (path: string, text = '\n') => appendFileSync(join(cwd, path), text);
  for (const folder of ['apps', 'packages', 'proto', 'reports', 'node_modules']) mkdirSync(join(cwd, folder));
  for (const path of ['scripts', '.gitignore', 'package.json', 'proto/package.json'])
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  symlinkSync(join(root, 'node_modules/vitest'), join(cwd, 'node_modules/vitest'));
  append('vitest.config.js', `export default { test: { reporters: ['default', 'json'], testTimeout: 120000 } };`);
  for (const path of ['code.js', 'page.md', 'reports/broken']) append(path);
  for (const [name, body] of Object.entries(bodies)) {
    append(
      `${name}.test.ts`,
      `${gateOnly.includes(name) ? '' : '// RAFT_LONG'}
      import fs from 'node:fs';
      import { afterAll, describe, test } from 'vitest';
      const broken = fs.existsSync('reports/broken');
      const forever = () => new Promise(() => console.log('waiting'));
      fs.appendFileSync('reports/ran', '${name}');
      ${body}`,
    );
  }

  function start(args: string[] = [], variables = {}) {
    writeFileSync(join(cwd, 'reports/ran'), '');
    const env = { PATH: process.env['PATH'], ...variables };
    const command = ['scripts/test.mjs', '--long', '--maxWorkers=1', ...args];
    const child = spawn(process.execPath, command, { cwd, env, detached: true });
    const kill = (signal: string) => void process.kill(-child.pid!, signal);
    onTestFinished(() => (child.exitCode === null && child.signalCode === null ? kill('SIGKILL') : undefined));
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data));
    const ended = once(child, 'close').then(([status]) => {
      const ran = readFileSync(join(cwd, 'reports/ran'), 'utf8').split('').toSorted().join('');
      return { status, output, ran };
    });
    return { kill, ended, output: () => output };
  }

  return {
    start,
    edit: append,
    run: (args?: string[], variables?: object) => start(args, variables).ended,
    repair: () => rmSync(join(cwd, 'reports/broken')),
    report: () => JSON.parse(readFileSync(join(cwd, 'reports/tests.json'), 'utf8')),
  };
}

const passes = `test('passes', () => {});`;

test.for(['SIGKILL', 'SIGINT'])('continues after %s, and reports the earlier results too', async (signal) => {
  // Vitest runs the larger file first.
  const { start, run, repair, report } = repository({
    a: `${passes} test('needs a tool', ({ skip }) => skip('the tool is missing'));`,
    b: `test('b', () => broken && forever());`,
  });
  const first = start();
  await expect.poll(first.output).toContain('waiting');
  first.kill(signal);
  expect(await first.ended).toMatchObject({ ran: 'ab' });
  repair();
  expect(await run()).toMatchObject({ status: 0, ran: 'b', output: expect.stringContaining('the tool is missing') });
  expect(await run()).toMatchObject({ status: 0, ran: '' });
  expect(report()).toMatchObject({ success: true, numPassedTests: 2, numPendingTests: 1 });
});

test('prints and records a failure before its file ends, and stays red until an edit', async () => {
  const { start, run, repair, edit } = repository({
    a: `test('first', () => { if (broken) throw new Error('lost a write'); }); test('b', () => broken && forever());`,
  });
  const first = start();
  await expect.poll(first.output).toContain('lost a write');
  first.kill('SIGKILL');
  await first.ended;
  repair();
  const flaky = { status: 1, output: expect.stringMatching(/FLAKY a\.test\.ts.*lost a write/s) };
  expect(await run()).toMatchObject(flaky);
  expect(await run()).toMatchObject(flaky);
  edit('a.test.ts');
  expect(await run()).toMatchObject({ status: 0, ran: 'a' });
});

test.for([
  ['an unhandled error', `test('a', () => void (broken && Promise.reject(new Error('x'))));`],
  ['an unhandled string', `test('a', () => void (broken && Promise.reject('x')));`],
  ['a crashed worker', `test('a', () => broken && process.kill(process.pid, 'SIGKILL'));`],
  ['an empty suite', `describe('a', () => test.for(broken ? [] : [1])('a', () => {}));`],
  ['a focused test', `(broken ? test.only : test)('a', () => {}); ${passes}`],
  ['a failed import', `if (broken) throw new Error('x'); ${passes}`],
  ['a failed hook', `afterAll(() => { if (broken) throw new Error('x'); }); ${passes}`],
] as const)('records %s as a failure of its file', async ([, a]) => {
  const { run, repair } = repository({ a, b: passes });
  expect(await run()).toMatchObject({ status: 1, output: expect.stringContaining('1 passed, 1 failed, 0 flaky') });
  repair();
  expect(await run()).toMatchObject({ status: 1, ran: 'a', output: expect.stringContaining('FLAKY a.test.ts') });
});

test('remembers a crashed worker if the run is killed afterward', async () => {
  const { start, run, repair } = repository({
    a: `test('a', () => broken && process.kill(process.pid, 'SIGKILL'));`,
    b: `test('b', () => broken && forever());`,
  });
  const first = start();
  await expect.poll(first.output).toContain('waiting');
  expect(first.output()).toContain('the worker exited with SIGKILL');
  first.kill('SIGKILL');
  await first.ended;
  repair();
  expect(await run()).toMatchObject({ status: 1, output: expect.stringContaining('1 passed, 0 failed, 1 flaky') });
});

test('runs a file again only if its inputs, seed or size have changed', async () => {
  const { run, edit } = repository({ a: passes, b: passes, c: `test('c', () => fs.readFileSync('page.md'));` });
  const seed = { RAFT_SEED: '7' };
  expect(await run([], seed)).toMatchObject({ status: 0, ran: 'abc' });
  for (const [path, ran] of Object.entries({ 'nohup.out': '', 'page.md': 'c', 'a.test.ts': 'ac', 'code.js': 'abc' })) {
    edit(path);
    expect(await run([], seed)).toMatchObject({ status: 0, ran });
  }
  expect(await run(['a.test'], { RAFT_SEED: '8' })).toMatchObject({ ran: 'a' });
  expect(await run(['a.test', '--exhaustive'], seed)).toMatchObject({ ran: 'a' });
  expect(await run(['a.test', '--fresh'], seed)).toMatchObject({ ran: 'a' });
});

test('does not count a part of a file, or a run during which the code changed', async () => {
  const { run } = repository({
    a: `${passes} test('other', () => {});`,
    b: `test('b', () => fs.appendFileSync('code.js', ' '));`,
  });
  expect(await run(['a.test', '-t', 'other'])).toMatchObject({ status: 0, ran: 'a' });
  expect(await run(['a.test'])).toMatchObject({ status: 0, ran: 'a' });
  expect(await run()).toMatchObject({ status: 1, ran: 'b', output: expect.stringContaining('code.js was edited') });
  expect(await run(['--fresh', '--bail=1'])).toMatchObject({ status: 2, ran: '' });
  expect(await run(['no-such-file'])).toMatchObject({ status: 1, ran: '' });
});

test('the shards together are one run', async () => {
  const { run } = repository({ a: passes, b: passes, c: passes });
  expect(await run(['--shard', '1/2'])).toMatchObject({ status: 0, ran: 'ac' });
  expect(await run(['--shard', '2/2'])).toMatchObject({ status: 0, ran: 'b' });
  expect(await run()).toMatchObject({ status: 0, ran: '' });
});

test('leaves a file that would run unchanged to the gate, unless it is selected or the run is exhaustive', async () => {
  const { run } = repository({ a: passes, b: passes, 'c.long': passes }, ['b', 'c.long']);
  const ran = async (...args: string[]) => (await run(args)).ran.replaceAll(/[^abc]/g, '');
  expect(await ran()).toBe('ac');
  expect(await ran('b.test')).toBe('b');
  expect(await ran('--exhaustive')).toBe('abc');
});
