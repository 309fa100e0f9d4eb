// Runs the server and the tests of docs/library/development.md. code.slow.test.ts runs its example of a moved clock.
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { launch } from '../process/support/programs.js';
import { root } from '../repo/files.js';
import { stopAfterTest, temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { blocksOf } from './documents.js';

const blocks = blocksOf('docs/library/development.md');

function createApplication() {
  const cwd = temporaryDirectory();
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  function save(name: string, edits: Record<string, string> = {}): void {
    let { text } = blocks.find(({ file }) => file === name) ?? expect.unreachable(`the page has no ${name}`);
    for (const [from, to] of Object.entries(edits)) {
      expect(text).toContain(from);
      text = text.replace(from, to);
    }
    writeFileSync(join(cwd, name), text);
  }
  const start = (...args: string[]) => stopAfterTest(launch(process.execPath, args, { cwd }));
  return { cwd, save, start };
}

test('a restart in watch mode runs the edit on the same data, and deleting the directory resets it', async () => {
  const { cwd, save, start } = createApplication();
  save('dev.ts', { ':7021': `:${await freeBasePort()}` });
  save('seats.ts');
  const watcher = start('--watch', 'dev.ts');
  try {
    await watcher.says(/the seat is yours/);
    expect((await start('dev.ts').ended).stderr).toContain('RAFT_ADDRESS_IN_USE');
    save('seats.ts', { 'is taken': 'is still taken' });
    await watcher.says(/the seat is still taken/);
  } finally {
    // SIGKILL would leave the watcher's child running.
    watcher.kill('SIGTERM');
    await watcher.ended;
  }
  expect(watcher.output()).not.toMatch(/^(warn|error)/m);
  rmSync(join(cwd, 'data'), { recursive: true });
  await start('dev.ts').says(/the seat is yours/);
});

test('the unit tests pass', async () => {
  const { cwd, save, start } = createApplication();
  save('seats.ts');
  save('seats.test.ts');
  // The packages are symlinked here, so Vitest would otherwise treat them as sources and transform them.
  writeFileSync(
    join(cwd, 'vitest.config.js'),
    'export default { test: { server: { deps: { external: [/[/]dist[/]/] } } } };',
  );
  const { code, stdout, stderr } = await start(
    join(root, 'node_modules/vitest/vitest.mjs'),
    'run',
    '--no-cache',
    '--testTimeout=0',
  ).ended;
  expect(code, `${stdout}\n${stderr}`).toBe(0);
  expect(stdout).toContain('2 passed');
});
