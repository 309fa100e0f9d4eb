import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { CommandProcesses } from '../src/commands/command-processes.js';

beforeEach((context) => {
  if (process.platform === 'win32') context.skip('needs a POSIX shell');
});

async function start(script: string, env: NodeJS.ProcessEnv = {}, program = 'sh'): Promise<CommandProcesses> {
  const args = [program === 'sh' ? '-c' : '-e', script];
  const processes = await CommandProcesses.start({ program, args, env: { ...process.env, ...env }, stdin: 'ignore' });
  onTestFinished(() => processes.release());
  return processes;
}

test('kills the command and its children if the client dies before it has learned their ID', async () => {
  const source = new URL('../src/commands/command-processes.ts', import.meta.url).href;
  // The client blocks right after it has asked for the command, so it never gets a response.
  const script = `
    import { registerHooks } from 'node:module';
    registerHooks({ resolve: (name, context, next) => next(context.parentURL?.endsWith('.ts') ? name.replace(/js$/, 'ts') : name, context) });
    const { CommandProcesses } = await import(${JSON.stringify(source)});
    const args = ['-c', '(echo started; sleep 10; echo survived) & wait'];
    CommandProcesses.start({ program: 'sh', args, env: process.env, stdin: 'ignore' });
    setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30_000));`;
  const client = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void client.kill('SIGKILL'));
  await once(client.stdout, 'readable');
  client.kill('SIGKILL');
  expect(await text(client.stdout)).toBe('started\n');
}, 30_000);

test('passes on a variable that a shell would drop, and returns the exit code', async () => {
  const processes = await start('process.exit(process.env["a.b"])', { 'a.b': '7' }, process.execPath);
  expect(await processes.exited).toBe(7);
});

test("returns the command's exit code if its parent gets SIGTERM", async () => {
  expect(await (await start('kill $PPID; exit 3')).exited).toBe(3);
});

test('still waits for the command if its parent is killed, and does not report success', async () => {
  const [ready, done] = ['ready', 'done'].map((name) => join(temporaryDirectory(), name));
  const waitFor = (file: string): string => `for i in $(seq 1000); do [ -e ${file} ] && break; sleep 0.02; done`;
  const processes = await start(`${waitFor(ready!)}; kill -9 $PPID; ${waitFor(done!)}; rm ${done}`);
  writeFileSync(ready!, '');
  expect(await processes.exited).toBe(137);
  writeFileSync(done!, '');
  await processes.ended();
  expect(existsSync(done!)).toBe(false);
});
