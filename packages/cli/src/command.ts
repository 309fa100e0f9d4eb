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
 * Returns the command that starts a program in the same way as the running one: `pnpm raft-client` in a clone of the
 * repository, `npx raft-client` after `npx raft-cluster`, `node apps/client/dist/main.js` after `node
 * apps/server/dist/cluster.js`.
 */
export function commandFor(name: keyof typeof programs, { env, file, directory }: Start): string {
  const { script, file: ownFile } = programs[name];
  const isInClone = env['npm_package_name'] === 'raft-for-typescript';
  const [, agent, version] = /^(npm|pnpm|yarn|bun)\/(\S+)/.exec(env['npm_config_user_agent'] ?? '') ?? [];
  if (agent === 'pnpm') {
    // When pnpm is run through npx, it is not on the PATH afterward.
    const isFetched = env['npm_lifecycle_event'] === 'npx' || /[\\/]_npx[\\/]/.test(env['npm_execpath'] ?? '');
    return `${isFetched ? `npx -y pnpm@${version}` : 'pnpm'} ${isInClone ? script : `exec ${name}`}`;
  }
  if (agent === 'npm') return isInClone ? `npm run ${script} --` : `npx ${name}`;
  if (agent !== undefined) return `${agent} ${isInClone ? script : name}`;
  const root = /^(.*[\\/])apps[\\/]\w+[\\/]dist[\\/]\w+\.js$/.exec(file)?.[1];
  const [path, ...args] = ownFile.split(' ');
  if (root === undefined || !existsSync(`${root}${path}`)) return name;
  const below = relative(directory, `${root}${path}`);
  return ['node', shellQuote(below.startsWith('..') ? `${root}${path}` : below), ...args].join(' ');
}

/** Returns {@link commandFor} for the running process. `name` may include a subcommand: `raft-server storage`. */
export function startCommand(name: keyof typeof programs | `raft-server ${string}`): string {
  const start = { env: process.env, file: process.argv[1] ?? '', directory: process.cwd() };
  return name.replace(/^\S+/, (program) => commandFor(program as keyof typeof programs, start));
}
