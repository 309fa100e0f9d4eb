import { existsSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';
import { InvalidArgumentError } from '@raft/core';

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

export function startWorker(options: WorkerOptions | undefined): Worker {
  return new Worker(mainScript(), { ...options, eval: true, name: 'raft' });
}

/** Node.js applies `--import` only to a worker that starts with a module. */
export function startWorkerWithPreloads(): Worker {
  const module = new URL(`data:text/javascript,${encodeURIComponent(`await ${mainScript()}`)}`);
  return new Worker(module, { name: 'raft' });
}
