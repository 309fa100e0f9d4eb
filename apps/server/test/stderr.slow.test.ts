import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { queryObjects } from 'node:v8';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { until } from '../../../tests/support/until.js';
import { NonBlockingOutput } from '../src/node/stderr.js';

test('retrying writes to a stalled reader does not leak memory', async (context) => {
  if (process.platform !== 'linux') context.skip('non-blocking stderr is only used on Linux');
  const directory = temporaryDirectory();
  execFileSync('mkfifo', [join(directory, 'pipe')]);
  const pipe = openSync(join(directory, 'pipe'), constants.O_RDWR | constants.O_NONBLOCK);
  // A spy would keep its arguments alive.
  const attempts = { count: 0 };
  const original = setTimeout;
  vi.stubGlobal('setTimeout', (task: () => void, ms: number) => (attempts.count++, original(task, ms)));
  onTestFinished(() => void vi.unstubAllGlobals());

  const before = queryObjects(Error, { format: 'count' });
  const output = new NonBlockingOutput(pipe);
  output.write('x'.repeat(2 ** 20 + 1));
  await until(() => attempts.count >= 20, '20 attempts');
  expect(queryObjects(Error, { format: 'count' }) - before).toBeLessThan(5);

  while (output.writableLength > 0) {
    const { count } = attempts;
    readSync(pipe, Buffer.alloc(2 ** 20));
    await until(() => attempts.count > count || output.writableLength === 0, 'the next attempt');
  }
  closeSync(pipe);
});
