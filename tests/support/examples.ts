import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { launch } from '../process/support/programs.js';
import type { RunningProgram } from '../process/support/programs.js';
import { root } from '../repo/files.js';
import { freeBasePort } from './ports.js';

export interface Example {
  /** The base port, passed as PORT. Ports `port` to `port + 9` and `port + 100` to `port + 109` are free. */
  readonly port: number;
  /** Starts the example. All of its processes share a working directory and are killed when the test ends. */
  start(...args: string[]): RunningProgram;
  /** Like `start`, but runs any file of the example, named without its extension. */
  launch(file: string, args: readonly string[], env?: Readonly<Record<string, string>>): RunningProgram;
}

/** Prepares to run an example, such as `counter-http/server.ts`. */
export async function prepareExample(entry: string): Promise<Example> {
  const cwd = await mkdtemp(join(tmpdir(), 'raft-example-'));
  const port = await freeBasePort();
  const started: RunningProgram[] = [];
  onTestFinished(async () => {
    for (const { kill } of started) kill('SIGKILL');
    await Promise.all(started.map(({ ended }) => ended));
    await rm(cwd, { recursive: true, force: true });
  });
  const launchProgram: Example['launch'] = (file, args, env) => {
    const options = { cwd, env: { PORT: `${port}`, ...env } };
    const program = launch(process.execPath, [join(root, 'examples', dirname(entry), `${file}.ts`), ...args], options);
    started.push(program);
    return program;
  };
  return { port, launch: launchProgram, start: (...args) => launchProgram(basename(entry, '.ts'), args) };
}
