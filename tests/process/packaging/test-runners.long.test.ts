import { execFile } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { environment } from '../../../scripts/packages.mjs';
import { blocksOf, sectionOf } from '../../docs/documents.js';
import { installFromBuild, installRootPackage } from '../../docs/install.js';
import { read } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';

const page = 'docs/library/development.md';

const typedSpec = `
import * as consensus from 'raft-for-typescript/core/consensus';
import { joinCluster } from 'raft-for-typescript/embedded';

test('imports a subpath', () => expect(Object.keys(consensus)).not.toEqual([]));

test.each([false, true])('runs a member with thread: %s', async (thread) => {
  const cluster = await joinCluster({ ephemeral: true, thread });
  const { value } = await cluster.kv.increment('visits').finally(() => cluster.close());
  expect(value).toBe(1);
});
`;

/** Rejects unless the command exits with code 0 without being killed. */
async function shell(cwd: string, command: string): Promise<string> {
  const options = { cwd, env: { ...environment, NO_COLOR: '1' }, timeout: 600_000 };
  const { stdout, stderr } = await promisify(execFile)('/bin/sh', ['-c', command], options);
  return stdout + stderr;
}

test('the Vitest and Jest recipes pass, and exit', { timeout: 1_800_000 }, async () => {
  const { devDependencies } = JSON.parse(read('package.json')) as {
    devDependencies: Record<string, string>;
  };
  const folder = temporaryDirectory();
  const plugins = /npm install --save-dev ([^`]+)/.exec(read(page))![1]!;
  const cwd = join(folder, 'app');
  await mkdir(cwd);
  const runners = `vitest@${devDependencies['vitest']} jest@30 ts-jest@29 typescript@5 @types/jest@30 @types/node@26 ${plugins}`;
  await shell(cwd, `npm install ${runners} --prefix . --prefer-offline --no-audit --no-fund`);
  await installFromBuild(cwd);
  // The typed test uses the install from Git, whose types resolve through `typesVersions`.
  await installRootPackage(cwd);
  const [forVitest = '', command = '', config = ''] = blocksOf(page, sectionOf(page, '## Test with `joinCluster`')).map(
    ({ text }) => text,
  );

  await writeFile(join(cwd, 'app.test.mjs'), forVitest);
  const output = await shell(cwd, 'npx vitest run');
  expect(output).toMatch(/Tests +3 passed/);
  expect(output).not.toContain('close timed out');

  // With one test file, Jest uses no worker that it could kill, so an open handle would keep it running.
  const forJest = forVitest.replaceAll(/\bvi\b/g, 'jest').replace("'vitest'", "'@jest/globals'");
  await writeFile(join(cwd, 'app.test.mjs'), forJest);
  const outputs = [await shell(cwd, command)];

  await rm(join(cwd, 'app.test.mjs'));
  const withGlobals = forJest.replace(/^import .*@jest.*$/m, '');
  await writeFile(join(cwd, 'app.test.js'), withGlobals.replace(/^import (.*) from (.*);/, 'const $1 = require($2);'));
  await writeFile(join(cwd, 'jest.config.json'), config.replace('ts-jest', 'babel-jest'));
  outputs.push(await shell(cwd, 'npx jest'));

  // The settings of NestJS 10 and 11. With `commonjs`, ts-jest also checks that the types resolve.
  await rm(join(cwd, 'app.test.js'));
  await writeFile(join(cwd, 'app.spec.ts'), typedSpec);
  await writeFile(join(cwd, 'jest.config.json'), config);
  for (const settings of [{ module: 'commonjs' }, { module: 'nodenext', isolatedModules: true }]) {
    const compilerOptions = { ...settings, target: 'es2021', strict: true, skipLibCheck: true };
    await writeFile(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
    outputs.push(await shell(cwd, 'npx jest --testTimeout 120000'));
  }
  for (const each of outputs) {
    expect(each).toMatch(/Tests: +3 passed/);
    expect(each).not.toMatch(/did not exit|torn down|after tests are done/);
  }
});
