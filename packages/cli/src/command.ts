import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { shellQuote } from './shell-quote.js';

/** How the running program was started. */
export interface Start {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The program file: `process.argv[1]`. */
  readonly file: string;
  readonly directory: string;
}

/** The file of each program in the repository, and the script that runs it there. */
const programs = {
  'raft-client': { file: 'apps/client/dist/main.js', script: 'raft-client' },
  'raft-server': { file: 'apps/server/dist/main.js', script: 'raft-server' },
  'raft-cluster': { file: 'apps/server/dist/cluster.js', script: 'cluster' },
  'raft-cluster stop': { file: 'apps/server/dist/cluster.js stop', script: 'cluster:stop' },
} as const;

/**
 * Returns the command that starts a program: `./raft-client` in a clone of the repository, and otherwise the same form
 * as the running one, such as `npx raft-client` after `npx raft-cluster`.
 */
export function commandFor(name: keyof typeof programs, start: Start): string {
  const launcher = launcherInClone(name, start);
  if (launcher !== undefined) return launcher;
  const { env } = start;
  const { script } = programs[name];
  const isInClone = env['npm_package_name'] === 'raft-for-typescript';
  const [, agent, version] = /^(npm|pnpm|yarn|bun)\/(\S+)/.exec(env['npm_config_user_agent'] ?? '') ?? [];
  if (agent === 'pnpm') {
    // When pnpm is run through npx, it is not on the PATH afterward.
    const isFetched = env['npm_lifecycle_event'] === 'npx' || /[\\/]_npx[\\/]/.test(env['npm_execpath'] ?? '');
    return `${isFetched ? `npx -y pnpm@${version}` : 'pnpm'} ${isInClone ? script : `exec ${name}`}`;
  }
  if (agent === 'npm') return isInClone ? `npm run ${script} --` : `npx ${name}`;
  if (agent !== undefined) return `${agent} ${isInClone ? script : name}`;
  return name;
}

/** The launchers in the root of a clone start a program seconds faster than a package manager does. */
function launcherInClone(name: keyof typeof programs, { env, file, directory }: Start): string | undefined {
  const root = /^(.*[\\/])apps[\\/]\w+[\\/]dist[\\/]\w+\.js$/.exec(file)?.[1];
  const [launcher, ...args] = name.split(' ');
  const [built] = programs[name].file.split(' ');
  if (root === undefined || ![launcher, built].every((path) => existsSync(`${root}${path}`))) return undefined;
  // A package manager that is started in a subdirectory runs its script in the root. A launcher would stay in the
  // subdirectory, and so miss the cluster's files.
  if (relative(directory, env['INIT_CWD'] ?? directory) !== '') return undefined;
  const below = relative(directory, `${root}${launcher}`);
  const path = below.startsWith('..') ? `${root}${launcher}` : below;
  // Windows does not read the `#!` line.
  if (process.platform === 'win32') return ['node', shellQuote(path), ...args].join(' ');
  return [shellQuote(path === below ? `./${path}` : path), ...args].join(' ');
}

/** Returns {@link commandFor} for the running process. `name` may include a subcommand: `raft-server storage`. */
export function startCommand(name: keyof typeof programs | `raft-server ${string}`): string {
  const start = { env: process.env, file: process.argv[1] ?? '', directory: process.cwd() };
  return name.replace(/^\S+/, (program) => commandFor(program as keyof typeof programs, start));
}
