// Records an archive, the cursors of its events, and the disk of its cluster.
import { join } from 'node:path';
import { pack } from './directories.mjs';
import { patient, waitFor } from './library.mjs';

/**
 * @typedef {import('./library.mjs').Library} Library
 * @typedef {{ price: number, note: string }} Order
 *
 * @typedef {object} ArchiveRecording
 * @property {Record<string, string>} archive
 * @property {Record<string, string>} data
 * @property {{ selection: import('@raft/archive').ChangesOptions, events: import('@raft/archive').ChangeEvent[] }[]} feeds
 */

/** The application that wrote the recorded archives. Do not edit it. @param {Library['core']} core */
export function archivedShops({ defineTables, table }) {
  const tables = { orders: /** @type {import('@raft/core').Table<Order>} */ (table()) };
  /** @typedef {import('@raft/core').Database<typeof tables>} Db */

  const commands = {
    /** The long note makes the log store later changes as patches. @type {(db: Db, key: string, price: number) => void} */
    put: (db, key, price) => void db.orders.set(key, { price, note: 'é'.repeat(100) }),
    /** @type {(db: Db, key: string, price: number) => void} */
    reprice: (db, key, price) => void Object.assign(db.orders.get(key) ?? {}, { price }),
    /** @type {(db: Db, key: string) => void} */
    remove: (db, key) => void db.orders.delete(key),
  };

  const shop = defineTables({ version: 1, replicate: 'rows', tables, commands, queries: {} });

  const centsShop = defineTables({
    version: 2,
    previous: shop,
    replicate: 'rows',
    tables,
    migrate: { orders: (order) => ({ ...order, price: order.price * 100 }) },
    commands,
    queries: {},
  });
  return { shop, centsShop };
}

/** @type {(library: Library, root: string) => Promise<ArchiveRecording>} */
export async function recordArchive(library, root) {
  const {
    archive: { archive, readChanges },
    core,
    fileStorage,
    memoryNetwork,
    service,
  } = library;
  const { centsShop, shop } = archivedShops(core);
  const [data, directory] = [join(root, 'data'), join(root, 'archive')];
  const network = memoryNetwork();
  const client = service.connect({ peers: ['1'], connector: network.connector(), stateMachine: shop, ...patient });
  /** @param {number} [backupEveryMs] */
  const sync = (backupEveryMs) => archive(client, directory, { once: true, backupEveryMs });
  /** @type {(stateMachine: any, retainedEntries: number) => Promise<import('@raft/core').RaftNode<any, any, any, any>>} */
  const start = (stateMachine, retainedEntries) =>
    core.startNode({
      id: '1',
      bootstrap: { 1: '1' },
      storage: fileStorage({ directory: data }),
      transport: network.transport,
      service: service.nodeService,
      stateMachine,
      retainedEntries,
      logger() {},
    });

  let node = await start(shop, 0);
  try {
    await client.propose(['put', 'a', 1]);
    await sync();
    await client.propose(['reprice', 'a', 2]);
    await client.propose(['put', 'b', 3]);
    await sync(0);
    await client.propose(['remove', 'b']);
    await node.snapshot();
    await sync();
    await node.stop();
    node = await start(centsShop, 1000);
    await waitFor('version 2', () => node.status().stateMachineVersion?.active === 2);
    await sync();
    await client.propose(['reprice', 'a', 250]);
    await sync();
  } finally {
    client.close();
    await node.stop();
  }

  const feeds = [];
  for (const selection of [{}, { tables: ['orders'], key: 'a' }]) {
    const events = [];
    for await (const event of readChanges(directory, { ...selection, since: 0 })) events.push(event);
    feeds.push({ selection, events });
  }
  return { archive: pack(directory), data: pack(data), feeds };
}
