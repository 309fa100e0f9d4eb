// A process that embeds a node with a trivial state machine:   node embedded-member.mjs OPTIONS-JSON
// Its parent sends a load to all members. The leader runs it with `node.propose`, and the others respond with false.
import { importFrom } from '../harness/processes.mjs';
import { runClosedLoop, value } from './closed-loop.mjs';

/** @type {{ id: string, bootstrap: Record<string, string>, directory: string, checkout: string }} */
const { id, bootstrap, directory, checkout } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/core')} */
const { startNode } = await importFrom('@raft/core', checkout);
/** @type {typeof import('@raft/transport-tcp')} */
const { tcpTransport } = await importFrom('@raft/transport-tcp', checkout);
/** @type {typeof import('@raft/storage-file')} */
const { fileStorage } = await importFrom('@raft/storage-file', checkout);

process.on('disconnect', () => process.exit());
let count = 0;
/** @type {import('@raft/core').StateMachine<Uint8Array, number, undefined, number>} */
const stateMachine = {
  apply: (entries) => entries.map(() => ++count),
  query: () => count,
  async *snapshot() {
    yield Buffer.from(String(count));
  },
  async restore(chunks) {
    let text = '';
    for await (const chunk of chunks) text += Buffer.from(chunk).toString();
    count = Number(text);
  },
};
const node = await startNode({
  id,
  bootstrap,
  transport: tcpTransport,
  storage: fileStorage({ directory }),
  stateMachine,
});

process.on('message', (/** @type {import('../harness/cluster.mjs').Load} */ load) => {
  if (node.status().role !== 'leader') process.send?.(false);
  else void runClosedLoop(load, () => node.propose(value)).then((result) => process.send?.(result));
});
process.send?.('started');
