import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { environment } from '../../../scripts/packages.mjs';
import { blocksOf } from '../../docs/documents.js';
import { read, root } from '../../repo/files.js';
import { freeBasePort } from '../../support/ports.js';
import { launch } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

const shell = async (cwd: string, command: string): Promise<string> =>
  (await promisify(execFile)('/bin/sh', ['-c', command], { cwd, env: environment })).stdout;

test("the README's cron example works from packed tarballs in an empty folder", { timeout: 600_000 }, async () => {
  const example = blocksOf('README.md').find(({ text }) => text.includes('.cron('))?.text ?? '';
  const { packageManager } = JSON.parse(read('package.json')) as { packageManager: string };
  const folder = await mkdtemp(join(tmpdir(), 'raft-run-once-'));
  const started: RunningProgram[] = [];
  onTestFinished(async () => {
    for (const { kill } of started) kill('SIGKILL');
    await Promise.all(started.map(({ ended }) => ended));
    await rm(folder, { recursive: true, force: true });
  });

  const advice = await shell(root, `npx -y ${packageManager} --silent pack:all "${folder}"`);
  const install = /^npm install .*raft-embedded-.*/m.exec(advice)?.[0] ?? expect.unreachable(advice);
  const cwd = join(folder, 'app');
  await mkdir(cwd);
  await shell(cwd, `${install} --prefix . --prefer-offline --no-audit --no-fund`);
  await writeFile(join(cwd, 'report.mjs'), example);
  const start = (env: Record<string, string>): RunningProgram => {
    const program = launch(process.execPath, ['report.mjs'], { cwd, env });
    started.push(program);
    return program;
  };

  const port = await freeBasePort();
  const ids = [1, 2, 3];
  const DISCOVER = ids.map((id) => `127.0.0.1:${port + id}`).join();
  const instances = ids.map((id) => start({ DISCOVER, LISTEN: `127.0.0.1:${port + id}`, DATA_DIR: `data/${id}` }));
  const single = start({});
  const runs = (): string[] =>
    instances.flatMap((instance) => instance.output().match(/^sending report \S+Z$/gm) ?? []);
  await expect.poll(() => runs().length).toBeGreaterThanOrEqual(2);
  const beforeKill = runs();
  instances.find((instance) => instance.output().includes('sending report'))?.kill('SIGKILL');
  const before = runs().length;
  await expect.poll(() => runs().length).toBeGreaterThanOrEqual(before + 2);
  // The kill can come before the latest run is recorded. Only that run may be repeated.
  const repeated = runs().filter((run, at, all) => all.indexOf(run) !== at);
  expect([[], [beforeKill.toSorted().at(-1)]]).toContainEqual(repeated);
  await single.says(/^sending report \S+Z$/m);
});

test("the README's state machine runs with the three packages that it installs", { timeout: 600_000 }, async () => {
  const blockWith = (part: string): string => blocksOf('README.md').find(({ text }) => text.includes(part))?.text ?? '';
  const folder = await mkdtemp(join(tmpdir(), 'raft-three-packages-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await shell(root, `set -e\n${blockWith('pack:all').replaceAll('../', `${folder}/`)}`);
  const cwd = join(folder, 'counter');
  expect(await shell(cwd, 'echo node_modules/*/*')).toBe(
    'node_modules/@raft/core node_modules/@raft/storage-memory node_modules/@raft/transport-memory\n',
  );
  await writeFile(join(cwd, 'counter.ts'), blockWith('defineTables'));
  expect(await shell(cwd, 'node counter.ts')).toBe('5\n');
});
