// Records an archive whose newest header has a retention, an oldest backup, the tables of a deploy and a corrupt file. Its log also
// has a rejection.
import { rejects } from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pack } from './directories.mjs';
import { patient } from './library.mjs';

/**
 * @typedef {import('./library.mjs').Library} Library
 * @typedef {{ archive: Record<string, string>, data: Record<string, string> }} HeadersRecording
 */

/** Long enough that nothing in the recording ever expires. */
export const keepMs = 200 * 365 * 86_400_000;

/** Do not edit it. @type {(library: Library, directory: string, names: string[]) => Promise<{ client: any, stop: () => Promise<void> }>} */
export async function startShop({ core, fileStorage, memoryNetwork, service }, directory, names) {
  const stateMachine = core.defineTables({
    version: 1,
    tables: Object.fromEntries(names.map((name) => [name, core.table()])),
    commands: {
      /** @type {(db: any, table: string, key: string, price: number) => void} */
      put(db, table, key, price) {
        db[table].set(key, { price });
        if (price < 0)
          throw Object.assign(new RangeError(`invalid price ${price}`), { code: 'PRICE', issues: [{ key }] });
      },
    },
    queries: {},
  });
  const network = memoryNetwork();
  const node = await core.startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: fileStorage({ directory, segmentBytes: 128 * 1024 }),
    transport: network.transport,
    service: service.nodeService,
    stateMachine,
    logger() {},
  });
  const client = service.connect({ peers: ['1'], connector: network.connector(), stateMachine, ...patient });
  return { client, stop: () => (client.close(), node.stop()) };
}

/** Oldest first. @type {(directory: string, kind: 'log' | 'backup') => string[]} */
export const filesOf = (directory, kind) =>
  readdirSync(directory)
    .filter((name) => name.endsWith(`.${kind}`))
    .sort()
    .map((name) => join(directory, name));

/** @type {(library: Library, root: string) => Promise<HeadersRecording>} */
export async function recordArchiveHeaders(library, root) {
  const [data, directory] = [join(root, 'data'), join(root, 'archive')];
  let shop = await startShop(library, data, ['orders']);
  /** @type {(options?: import('@raft/archive').ArchiveOptions) => Promise<unknown>} */
  const sync = (options) => library.archive.archive(shop.client, directory, { once: true, logger() {}, ...options });
  try {
    await shop.client.propose(['put', 'orders', 'a', 1]);
    await sync({ keepMs });
    await rejects(shop.client.propose(['put', 'orders', 'a', -1]), { code: 'RAFT_COMMAND_REJECTED' });
    await shop.client.propose(['put', 'orders', 'a', 2]);
    await sync({ backupEveryMs: 0 });

    const newest = filesOf(directory, 'backup').at(-1) ?? '';
    writeFileSync(newest, readFileSync(newest).fill(0));
    await sync();

    await shop.stop();
    shop = await startShop(library, data, ['orders', 'refunds']);
    await shop.client.propose(['put', 'refunds', 'b', 3]);
    await sync();
  } finally {
    await shop.stop();
  }
  return { archive: pack(directory), data: pack(data) };
}
