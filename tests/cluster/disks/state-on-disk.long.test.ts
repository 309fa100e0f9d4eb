import { execFile } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, test } from 'vitest';
import { root } from '../../repo/files.js';

const execute = promisify(execFile);
const script = fileURLToPath(new URL('../support/accounts-node.mjs', import.meta.url));
let folder: string;

/** Compiles the state machine in examples/leveldb. */
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-state-'));
  await symlink(join(root, 'node_modules'), join(folder, 'node_modules'));
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
  await copyFile(join(root, 'examples/leveldb/accounts.ts'), join(folder, 'accounts.ts'));
  const options = ['--noCheck', '--target', 'es2026', '--module', 'nodenext', 'accounts.ts'];
  await execute(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), ...options], { cwd: folder });
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface RunOptions {
  readonly directory: string;
  readonly commands: number;
  /** The process is killed before write number `killAt` to this node's state. */
  readonly killed: string;
  readonly killAt: number;
  readonly learners: readonly string[];
}

/** Runs one process. Rejects unless it exits normally or is killed with SIGKILL. */
async function runProcess(run: RunOptions): Promise<{ readonly isKilled: boolean; readonly output: string }> {
  const options = JSON.stringify({ ...run, machine: join(folder, 'accounts.js') });
  try {
    const { stdout } = await execute(process.execPath, [script, options], { timeout: 120_000, killSignal: 'SIGTERM' });
    return { isKilled: false, output: stdout };
  } catch (error) {
    const { signal, stdout } = error as { signal?: string; stdout: string };
    if (signal !== 'SIGKILL') throw error;
    return { isKilled: true, output: stdout };
  }
}

const last = (output: string, word: string): number =>
  Number(
    output
      .match(new RegExp(`^${word} (\\d+)$`, 'gm'))
      ?.at(-1)
      ?.split(' ')[1] ?? 0,
  );

test.concurrent('after a kill at any state machine write, the next process has applied every acknowledged command exactly once', async ({
  expect,
}) => {
  const directory = join(folder, 'applying');
  await mkdir(directory);
  let acknowledged = 0;
  // Twelve commands take at least four batches and trigger a snapshot in between. Most kills of the first pass
  // interrupt the restore of the initial snapshot instead.
  for (let pass = 0; pass < 2; pass++) {
    for (let killAt = 1; ; killAt++) {
      const { isKilled, output } = await runProcess({
        directory,
        commands: 12,
        killed: 'leader',
        killAt,
        learners: [],
      });
      const found = last(output, 'found');
      expect(found).toBeGreaterThanOrEqual(acknowledged);
      acknowledged = Math.max(found, last(output, 'done'));
      if (!isKilled) break;
    }
  }
  expect(acknowledged).toBeGreaterThan(30);
});

test.concurrent('after a kill at any write while installing a snapshot, the next process has the complete state', async ({
  expect,
}) => {
  const directory = join(folder, 'installing');
  await mkdir(directory);
  const learners: string[] = [];
  for (let killAt = 1; ; killAt++) {
    learners.push(`learner-${killAt}`);
    const killed = `learner-${killAt}`;
    const { isKilled, output } = await runProcess({
      directory,
      commands: 3,
      killed,
      killAt,
      learners: learners.slice(-2),
    });
    // The learner that was killed in the previous run must have the snapshot and all later commands.
    if (killAt > 1) expect(output).toContain(`installed learner-${killAt - 1}`);
    if (!isKilled) break;
  }
  expect(learners.length).toBeGreaterThan(4);
});
