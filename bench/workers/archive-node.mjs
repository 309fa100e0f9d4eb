// The node of the archive benchmark.
import * as core from '@raft/core';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../scripts/child.mjs';
import { waitFor } from '../harness/processes.mjs';
import { defineUsers } from './users.mjs';

/** @type {{ peers: Record<string, string>, records: number, directory: string, migrates: boolean }} */
const { peers, records, directory, migrates } = JSON.parse(process.argv[2]);
const patient = { timeoutMs: 600_000 };
const BATCH = 500;

const users = defineUsers(core, false);
/** @type {import('@raft/core').Table<object>} */
const anyRows = core.table();
const usersWithPlans = core.defineTables({
  version: 2,
  previous: users,
  tables: { users: anyRows },
  migrate: { users: (user) => ({ ...user, plan: 'free' }) },
  commands: {},
  queries: {},
});

const node = await core.startNode({
  id: '1',
  bootstrap: peers,
  stateMachine: /** @type {typeof users} */ (migrates ? usersWithPlans : users),
  storage: fileStorage({ directory }),
  transport: tcpTransport,
  service: nodeService,
});

/** @typedef {typeof commands} Commands */
const commands = {
  async fill() {
    for (let from = 0; from < records; from += BATCH)
      await node.propose(['add', from, Math.min(records, from + BATCH)], patient);
  },
  /** @param {number} count */
  async write(count) {
    const visit = () => node.propose(['visit', Math.floor(Math.random() * records)], patient);
    for (let left = count; left > 0; left -= BATCH)
      await Promise.all(Array.from({ length: Math.min(left, BATCH) }, visit));
  },
  migrated: () => waitFor('the migration', async () => node.status().commandVersion === 2),
};

serve(commands);
