// One member of the import benchmark.
import { defineTables, startNode, table } from '@raft/core';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../scripts/child.mjs';

/** @typedef {{ email: string, name: string, cents: number }} User */

/** @type {{ id: string, peers: Record<string, string>, directory: string }} */
const { id, peers, directory } = JSON.parse(process.argv[2]);

const stateMachine = defineTables({
  version: 1,
  tables: {
    users: /** @type {import('@raft/core').Table<User>} */ (table()).unique('byEmail', (user) => [user.email]),
  },
  commands: {
    /** @param {{ key: string, row: User }[]} lines */
    insert(db, lines) {
      for (const { key, row } of lines) db.users.insert(key, row);
    },
  },
  queries: { count: (db) => db.users.count() },
});

const node = await startNode({
  id,
  bootstrap: peers,
  stateMachine,
  storage: fileStorage({ directory }),
  transport: tcpTransport,
  service: nodeService,
});

/** @typedef {typeof commands} Commands */
const commands = {
  count: () => node.read(['count'], { timeoutMs: 60_000 }),
  report() {
    const [{ user, system }, { term, leaderId }] = [process.cpuUsage(), node.status()];
    return { cpuMicros: user + system, term, hasLeader: leaderId !== undefined };
  },
};

serve(commands);
