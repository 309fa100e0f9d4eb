import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { launch } from '../../../../tests/process/support/programs.js';
import { modes } from '../../../../tests/support/modes.js';
import { temporaryDirectory } from '../support.js';
import { Events, workerFile } from './events.js';

// The workers exit when they lose the primary.
const primary = `
  const cluster = require('node:cluster');
  cluster.setupPrimary({ exec: ${JSON.stringify(workerFile)}, execArgv: [] });
  const fork = () => cluster.fork();
  for (let i = 0; i < 3; i++) fork();
  process.stdin.on('data', fork).on('end', () => process.exit());`;

it.for(modes)('node:cluster workers keep their locks through kills and reloads (thread: $thread)', async (mode) => {
  const directory = await temporaryDirectory();
  const events = new Events(directory);
  const env = { EVENTS: events.file, OPTIONS: JSON.stringify({ ...mode, directory: join(directory, 'data') }) };
  const program = launch(process.execPath, ['-e', primary], { env });
  onTestFinished(async () => {
    program.kill('SIGKILL');
    await program.ended;
  });
  await events.working(3);
  expect(events.of('hosting')).toHaveLength(1);

  events.kill(events.host);
  const old = await events.working(2);

  program.child.stdin!.write('fork');
  const newest = (await events.working(3)).find((pid) => !old.includes(pid));
  process.kill(events.host, 'SIGINT');
  await expect.poll(() => events.of('closed')).toHaveLength(1);
  const left = await events.working(2);
  expect(events.host).toBe(newest);

  for (const pid of left) process.kill(pid, 'SIGINT');
  await expect.poll(() => events.of('closed')).toHaveLength(3);
  events.verify();
});
