// One member of the tasks benchmark.
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { stateMachine } from './tasks-application.mjs';

/** @type {{ id: string, peers: Record<string, string>, directory: string }} */
const { id, peers, directory } = JSON.parse(process.argv[2]);
const { startNode } = await importFrom('@raft/core');
const { nodeService } = await importFrom('@raft/service');
const { fileStorage } = await importFrom('@raft/storage-file');
const { tcpTransport } = await importFrom('@raft/transport-tcp');

const storage = fileStorage({ directory });
await startNode({ id, bootstrap: peers, transport: tcpTransport, storage, stateMachine, service: nodeService });

/** @typedef {typeof commands} Commands */
const commands = { cpuMicros: () => process.cpuUsage().user + process.cpuUsage().system };

serve(commands);
