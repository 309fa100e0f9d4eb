import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { root } from '../../repo/files.js';

function node(args: readonly string[], variables: Record<string, string> = {}) {
  const env = { ...process.env, ...variables };
  // A test timeout cannot interrupt spawnSync.
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, env, timeout: 170_000 });
  return { status, output: `${stdout.toString()}${stderr.toString()}` };
}

const search = (args: string, variables?: Record<string, string>) =>
  node(['scripts/search.mjs', ...args.split(' ')], variables);

test('stops when the time is up, and starts from another seed each time', () => {
  const runs = [1, 2].map(() => search('--level core --seconds 1 --workers 1'));
  for (const { output } of runs) expect(output).toMatch(/^core +[1-9]\d* +\d+ +\d+$/m);
  expect(new Set(runs.map(({ output }) => /from seed (\d+)/.exec(output)![1])).size).toBe(2);
});

test('fails for missing coverage only with --demand-coverage', () => {
  const args = '--level node --from 1 --seconds 1 --workers 1';
  expect(search(args).status).toBe(0);
  expect(search(`${args} --demand-coverage`)).toEqual({ status: 1, output: expect.stringContaining('not covered') });
});

test('continues after violations and crashed threads, and leaves a level after ten failures', () => {
  // Only seed 8 of the core level really runs.
  const source = `import { isMainThread, parentPort as port } from 'node:worker_threads';
    const failing = (work) => (task) => {
      if (task.run?.level === 'core' && task.run.seed === 9) throw new Error('no memory');
      if (task.run === undefined || (task.run.level === 'core' && task.run.seed === 8)) work(task);
      else port.postMessage({ counts: {}, failure: { message: 'two leaders' } });
    };
    if (!isMainThread) port.on = (event, work) => port.addListener(event, failing(work));`;
  const { status, output } = search('--level core --level checkpoints --from 7 --workers 1', {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(source)}`,
  });
  expect(status).toBe(1);
  expect(output).toContain(
    'core: seed 7 failed: two leaders\nto repeat: pnpm simulate --level core --from 7 --seeds 1',
  );
  expect(output).toContain('core: seed 9 failed: the worker thread crashed: no memory');
  expect(output).toContain('\n  pnpm simulate --level kv --from 16 --seeds 1 --checkpoints\n');
  expect(output).toMatch(/^core +11 +10 .*\ncheckpoints +10 +10 /m);
});

test('runs a test file with the seed, and keeps its output if it fails', () => {
  const searchIn = (file: string) => {
    const source = `import('./scripts/import-simulator.mjs').then(async ({ importSimulator }) => {
      const { main } = await importSimulator('search');
      process.exit(await main('--level tests --from 5 --seconds 1 --workers 1'.split(' '), ['${file}']));
    })`;
    return node(['-e', source]);
  };
  expect(searchIn('packages/core/test/consensus/quorum.test.ts').status).toBe(0);
  expect(searchIn('missing.test.ts')).toEqual({
    status: 1,
    output: expect.stringContaining('to repeat: RAFT_SEED=5 pnpm test:long missing.test.ts'),
  });
  expect(readFileSync(join(root, 'reports/search/tests-5.log'), 'utf8')).toMatch(/RAFT_SEED=5[^]*No test files found/);
});

test.each(['SIGINT', 'SIGTERM'] as const)('prints its totals after %s, and reports no failure', async (signal) => {
  const source = `import('./scripts/import-simulator.mjs').then(async ({ importSimulator }) => {
    const { main } = await importSimulator('search');
    const args = '--level tests --level core --from 4 --minutes 3 --workers 2'.split(' ');
    process.exitCode = await main(args, ['packages/testkit/test/simulator/core.long.test.ts']);
  })`;
  const log = join(root, 'reports/search/tests-4.log');
  rmSync(log, { force: true });
  const child = spawn(process.execPath, ['-e', source], { cwd: root });
  const output = text(child.stdout);
  await expect.poll(() => existsSync(log) && readFileSync(log, 'utf8')).toContain('RAFT_SEED=4');
  child.kill(signal);
  expect(await once(child, 'exit')).toEqual([130, null]);
  expect(await output).toMatch(/^tests +0 +0 .*\ncore +\d+ +0 /m);
  expect(existsSync(log)).toBe(false);
});

test.each([
  ['--level nodes', 'invalid level "nodes"'],
  ['--minutes 0', '--minutes must be an integer'],
  ['--minutes 1 --seconds 1', 'cannot use both'],
])('rejects %s', (args, message) => {
  expect(search(args)).toEqual({ status: 2, output: expect.stringContaining(message) });
});
