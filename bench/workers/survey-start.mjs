// Starts a node, and exits after its first write. Without `node` or `cluster`, it is the baseline, which only exits.
import { importFrom } from '../harness/processes.mjs';

/** @type {{ checkout: string, directory: string, cluster?: object, node?: { storage: string, transport: string, address: string, definition: string } }} */
const { checkout, directory, cluster, node } = JSON.parse(process.argv[2]);
const patient = { timeoutMs: 60_000 };

if (node !== undefined) {
  const { storage, transport, address, definition } = node;
  const { startNode } = await importFrom('@raft/core', checkout);
  const started = await startNode({
    id: '1',
    bootstrap: { 1: address },
    transport: (await importFrom(`@raft/transport-${transport}`, checkout))[`${transport}Transport`],
    storage: (await importFrom(`@raft/storage-${storage}`, checkout))[`${storage}Storage`]({ directory }),
    stateMachine: (await import(definition)).default,
  });
  await started.propose(['set', 'rows', 'k', {}], patient);
}
if (cluster !== undefined) {
  const { joinCluster } = await importFrom('@raft/embedded', checkout);
  const { kv } = await joinCluster({ directory, ...cluster });
  await kv.set('k', 'v', patient);
}
process.exit();
