// Records what `raft-client rows` prints for values that JSON lacks. Users keep such exports, and import them later.
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Each type that `$types` can name. Do not edit them. */
export const typedRows = {
  collections: {
    map: new Map([[1n, new Set([new Date(0)])]]),
    'a/b~c': Uint8Array.of(0, 255),
    list: [undefined, 1],
  },
  own: { $types: 'a field of the application' },
  scalars: { big: 2n ** 70n, at: new Date(1e12), numbers: [NaN, Infinity, -Infinity, -0], nothing: undefined },
};

/** @type {(library: import('./library.mjs').Library, checkout: string, directory: string) => Promise<string>} */
export async function recordTypedRows({ core, joinCluster }, checkout, directory) {
  const stateMachine = core.defineTables({
    version: 1,
    codec: core.structuredCodec(),
    tables: { values: core.table() },
    commands: {
      put: (/** @type {any} */ db, /** @type {string} */ key, /** @type {object} */ row) =>
        void db.values.set(key, row),
    },
    queries: {},
  });
  await using cluster = await joinCluster({ directory: join(directory, 'data'), stateMachine, logger() {} });
  for (const [key, row] of Object.entries(typedRows)) await cluster.app.propose(['put', key, row]);
  const backup = join(directory, 'backup');
  await writeFile(backup, cluster.kv.backup());
  const client = join(checkout, 'apps/client/dist/main.js');
  return execFileSync(process.execPath, [client, 'rows', 'values', '--backup', backup], { encoding: 'utf8' });
}
