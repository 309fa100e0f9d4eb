// Installs NestJS, which is not a dependency of the workspace, and compiles and runs examples/nestjs with it.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { launch } from '../process/support/programs.js';
import { read } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { installFromBuild } from './install.js';

const compilerOptions = {
  target: 'esnext',
  module: 'nodenext',
  types: ['node'],
  strict: true,
  skipLibCheck: true,
  isolatedModules: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
};

test.for([
  { version: 11, type: 'commonjs', typescript: 5 },
  { version: 12, type: 'module', typescript: 7 },
])('the example works with NestJS $version as $type', { timeout: 600_000 }, async ({ version, type, typescript }) => {
  const cwd = temporaryDirectory();
  const shell = async (command: string): Promise<void> => {
    const { code, stdout, stderr } = await launch('/bin/sh', ['-c', command], { cwd }).ended;
    expect(code, `${command}\n${stdout}\n${stderr}`).toBe(0);
  };
  await writeFile(join(cwd, 'package.json'), JSON.stringify({ type }));
  await writeFile(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  for (const file of ['app.module.ts', 'cluster.module.ts', 'main.ts']) {
    const text = read(`examples/nestjs/src/${file}`);
    await writeFile(join(cwd, file), text.replace('?? 3000)', "?? 3000, '127.0.0.1')"));
  }
  const nest = ['common', 'core', 'platform-express'].map((name) => `@nestjs/${name}@${version}`).join(' ');
  await shell(`npm install ${nest} typescript@${typescript} @types/node@26 --prefer-offline --no-audit --no-fund`);
  await installFromBuild(cwd);
  await shell('npx tsc');

  const port = await freeBasePort();
  const app = launch(process.execPath, ['main.js'], { cwd, env: { PORT: `${port}`, DASHBOARD_PORT: `${port + 1}` } });
  onTestFinished(() => app.kill('SIGKILL'));
  await app.says(/sending report/);
  const post = (): Promise<Response> => fetch(`http://127.0.0.1:${port}/reports`, { method: 'POST' });
  // A burst must neither bypass the limit nor fail the requests within it.
  const burst = await Promise.all(Array.from({ length: 300 }, post));
  const allowed = burst.filter(({ status }) => status !== 429);
  expect(allowed).toHaveLength(100);
  for (const response of allowed) expect(await response.json()).toHaveProperty('token');
  const limited = await post();
  expect(limited.status).toBe(429);
  expect(limited.headers.get('Retry-After')).toMatch(/^[1-9]\d?$/);

  // An open dashboard must not delay the shutdown.
  const events = await fetch(`http://127.0.0.1:${port + 1}/events`);
  expect(events.status).toBe(200);
  app.kill('SIGTERM');
  // NestJS raises the signal again after its hooks have run.
  expect((await app.ended).code).toBe('SIGTERM');
});
