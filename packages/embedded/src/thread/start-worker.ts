import { existsSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';
import { InvalidArgumentError } from '@raft/core';
import { nodeFlags, toArguments } from './node-flags.js';
import type { Flag } from './node-flags.js';
import { isPreload } from './preloads.js';

/** The name of start-thread.ts in the package; see scripts/bundle-library.mjs. */
const fileName = 'raft-member-thread.js';

// The worker starts from source text, because a file cannot be its main script if the process has --input-type.
function mainScript(): string {
  // Bundlers rewrite `new URL(name, import.meta.url)`, and leave `import.meta.url` undefined in CommonJS.
  const url = (import.meta.url as string | undefined)?.replace(/[^/]*$/, fileName);
  if (url?.startsWith('file:') !== true || !existsSync(new URL(url))) {
    throw new InvalidArgumentError(
      'cannot use thread in a bundle, because the worker loads its code from node_modules; mark the package that you import joinCluster from, raft-for-typescript or @raft/embedded, as external (esbuild: --external:NAME; Next.js: serverExternalPackages), and deploy it with the bundle',
    );
  }
  return `import(${JSON.stringify(url)}).then(({ runMember }) => runMember())`;
}

/** With these flags, a worker waits until a debugger attaches to it, and some debuggers attach only to the main thread. */
const waitsForDebugger = ({ name }: Flag): boolean => /^--inspect-(?:brk|wait)/.test(name);

export function startWorker(): Worker {
  return startWithout((flag) => waitsForDebugger(flag) || isPreload(flag), mainScript(), { eval: true, name: 'raft' });
}

/** Node.js applies `--import` only to a worker that starts with a module. */
export function startWorkerWithPreloads(): Worker {
  const module = new URL(`data:text/javascript,${encodeURIComponent(`await ${mainScript()}`)}`);
  return startWithout(waitsForDebugger, module, { name: 'raft' });
}

/** Starts a worker with all flags of this process but the unwanted ones. If that is impossible, it inherits them too. */
function startWithout(isUnwanted: (flag: Flag) => boolean, main: string | URL, options: WorkerOptions): Worker {
  const all = nodeFlags();
  if (all?.some(isUnwanted) !== true) return new Worker(main, options);
  const { NODE_OPTIONS: _options, ...env } = process.env;
  // The parent process does the watching. A worker refuses --watch-path without naming it.
  let flags = all.filter((flag) => !isUnwanted(flag) && !flag.name.startsWith('--watch'));
  for (;;) {
    try {
      return new Worker(main, { ...options, env, execArgv: flags.flatMap(toArguments) });
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== 'ERR_WORKER_INVALID_EXEC_ARGV') throw error;
      // A worker refuses the flags of V8 and of the whole process, which apply to it anyway. They differ between
      // releases of Node.js, and only this error lists them. We look for the names, and do not depend on its wording.
      const refused = new Set(message.split(/[\s,=]/));
      const accepted = flags.filter(({ name }) => !refused.has(name));
      if (accepted.length === flags.length) return new Worker(main, options);
      flags = accepted;
    }
  }
}
