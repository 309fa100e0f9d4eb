// One member of the transfers benchmark.
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { defineBank } from './bank.mjs';

/** @type {{ checkout: string, id: string, peers: Record<string, string>, directory: string, bank: import('./bank.mjs').BankOptions }} */
const { checkout, id, peers, directory, bank } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const core = await importFrom('@raft/core', checkout);
const { nodeService } = await importFrom('@raft/service', checkout);
const { fileStorage } = await importFrom('@raft/storage-file', checkout);
const { tcpTransport } = await importFrom('@raft/transport-tcp', checkout);

const node = await core.startNode({
  id,
  bootstrap: peers,
  transport: tcpTransport,
  storage: fileStorage({ directory }),
  stateMachine: defineBank(core, bank)(),
  service: nodeService,
});

/** @typedef {typeof commands} Commands */
const commands = {
  cpuMicros: () => process.cpuUsage().user + process.cpuUsage().system,
  term: () => node.status().term,
};

serve(commands);
