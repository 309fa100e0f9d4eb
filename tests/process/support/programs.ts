import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const programs = {
  server: 'apps/server/dist/main.js',
  cluster: 'apps/server/dist/cluster.js',
  client: 'apps/client/dist/main.js',
};
export type ProgramName = keyof typeof programs;

const here = fileURLToPath(new URL('../../../', import.meta.url));

/** All packages share the same version. */
export const { version } = JSON.parse(readFileSync(join(here, 'apps/client/package.json'), 'utf8')) as {
  version: string;
};

export interface Outcome {
  /** The exit code, or the name of the signal that terminated the process. */
  readonly code: number | NodeJS.Signals;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunningProgram {
  readonly child: ChildProcess;
  readonly pid: number;
  /** Resolves once the process has exited and all of its output has been collected. */
  readonly ended: Promise<Outcome>;
  /** Returns the output on stdout and stderr so far. */
  output(): string;
  /** Resolves with the first match in the output. Rejects if the process exits first, or after `timeoutMs`. */
  says(pattern: RegExp, timeoutMs?: number): Promise<RegExpExecArray>;
  kill(signal: NodeJS.Signals): void;
}

export interface RunOptions {
  /** The checkout to run the commands from. Defaults to this one. */
  readonly root?: string;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Written to stdin, which is then closed. Without it stdin stays open and empty. */
  readonly input?: string | Uint8Array;
  /** File descriptors to use for stdout and stderr. Output that goes to them is not captured. */
  readonly stdout?: number;
  readonly stderr?: number;
  /** The user to run as. Requires root. */
  readonly uid?: number;
}

/** Starts a built command, which the caller must stop. Throws if it has not been built.  */
export function start(name: ProgramName, args: readonly string[], options: RunOptions = {}): RunningProgram {
  return launch(process.execPath, [fileOf(name, options.root), ...args], options);
}

/** Like {@link start}, but runs a command line such as `raft-server --id 1 --peers "1=…"` in a shell. */
export function startLine(line: string, options: RunOptions = {}): RunningProgram {
  // A standalone command replaces the shell with `exec`, so that it receives signals directly.
  const exec = line.startsWith('raft-') ? 'exec ' : '';
  const aliases = (Object.keys(programs) as ProgramName[]).map(
    (name) => `alias raft-${name}='${exec}"${process.execPath}" "${fileOf(name)}"'`,
  );
  return launch('/bin/sh', ['-c', [...aliases, line].join('\n')], options);
}

export function fileOf(name: ProgramName, root: string = here): string {
  const file = join(root, programs[name]);
  if (existsSync(file)) return file;
  throw new Error(`${file} does not exist; run "pnpm build", then run the tests again`);
}

/** This process's environment without the variables that would configure a command, or make it print a warning. */
export function plainEnv(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(RAFT_|npm_|INIT_CWD$|VITEST|NODE_)/.test(name)),
  );
}

/** Starts an arbitrary executable. */
export function launch(file: string, args: readonly string[], options: RunOptions): RunningProgram {
  const child = spawn(file, [...args], {
    stdio: ['pipe', options.stdout ?? 'pipe', options.stderr ?? 'pipe'],
    env: { ...plainEnv(), ...options.env },
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    ...(options.uid === undefined ? {} : { uid: options.uid, gid: options.uid }),
  });
  child.stdin?.on('error', () => {});
  if (options.input !== undefined) child.stdin?.end(options.input);
  return watch(child);
}

/** Runs a built command to completion. */
export async function run(name: ProgramName, args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  return start(name, args, { input: '', ...options }).ended;
}

function watch(child: ChildProcess): RunningProgram {
  const texts = { stdout: '', stderr: '' };
  const listeners = new Set<() => void>();
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.setEncoding('utf8').on('data', (text: string) => {
      texts[name] += text;
      for (const listener of listeners) listener();
    });
  }
  const ended = new Promise<Outcome>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => resolve({ code: signal ?? code ?? -1, ...texts }));
  });
  const output = (): string => texts.stdout + texts.stderr;
  return {
    child,
    pid: child.pid ?? 0,
    ended,
    output,
    says: async (pattern, timeoutMs = 60_000) =>
      new Promise((resolve, reject) => {
        const finish = (settle: () => void): void => {
          clearTimeout(timer);
          listeners.delete(look);
          settle();
        };
        const look = (): void => {
          const found = pattern.exec(texts.stdout) ?? pattern.exec(texts.stderr);
          if (found) finish(() => resolve(found));
        };
        const fail = (why: string): void => finish(() => reject(new Error(`${pattern} ${why}:\n${output()}`)));
        const timer = setTimeout(() => fail(`did not appear within ${timeoutMs} ms`), timeoutMs);
        listeners.add(look);
        ended.then(
          () => fail('did not appear before the process exited'),
          (error: unknown) => fail(String(error)),
        );
        look();
      }),
    kill: (signal) => void child.kill(signal),
  };
}
