import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { makeToken, tokenLine } from '../../apps/server/src/auth/tokens.js';
import { ServerCluster } from '../process/support/cluster.js';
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

/** Compiles an example, such as `counter-http/server.ts`, and prepares to run it. */
export async function prepareExample(entry: string): Promise<Example> {
  const name = entry.replace(/\.ts$/, '');
  // Node.js 20 cannot run TypeScript, so compile it. The output stays in the repository so that imports resolve.
  const outDir = join(root, 'reports/examples', name);
  const flags = ['--noEmit', 'false', '--noCheck', '--noResolve', '--rewriteRelativeImportExtensions'];
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const project = join(root, 'examples');
  await promisify(execFile)(process.execPath, [tsc, '-p', project, ...flags, '--outDir', outDir]);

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
    const program = launch(process.execPath, [join(outDir, dirname(name), `${file}.js`), ...args], options);
    started.push(program);
    return program;
  };
  return { port, launch: launchProgram, start: (...args) => launchProgram(basename(name), args) };
}

export interface ExampleServers {
  readonly cluster: ServerCluster;
  /** A token with read and write access. */
  readonly token: string;
}

/**
 * Starts a three-node key-value cluster with token authentication, for the clients written in other languages, and
 * waits for a leader. The servers are killed when the test ends.
 */
export async function startServers(): Promise<ExampleServers> {
  const directory = await mkdtemp(join(tmpdir(), 'raft-servers-'));
  const token = makeToken();
  await writeFile(join(directory, 'tokens'), tokenLine('example', 'write', token));
  const flags = ['--auth-tokens', join(directory, 'tokens')];
  const options = { transport: 'grpc', storage: 'inmemory', directory: '', flags, token } as const;
  const cluster = new ServerCluster({ ...options, basePort: await freeBasePort() });
  onTestFinished(async () => {
    await cluster.killAll();
    await rm(directory, { recursive: true });
  });
  cluster.startAll();
  await cluster.leader(60_000);
  return { cluster, token };
}
