// Runs a task on a node, and prints the result that its follow-up has stored: `receipt 5`.
import { defineTables, startNode, table } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { defineTasks, task } from '@raft/tasks';
import { memoryNetwork } from '@raft/transport-memory';

const tasks = defineTasks({ charge: task() });
const done = (db, _cents, receipt) => db.orders.insert('a', { receipt });
const queue = tasks.queue({ orders: table() }, { charge: { done } });
const stateMachine = defineTables({
  version: 1,
  ...queue,
  commands: { ...queue.commands, place: (db, cents) => tasks.enqueue(db, 'charge', cents) },
  queries: { ...queue.queries, receipt: (db) => db.orders.get('a')?.receipt },
});
const { transport } = memoryNetwork();
const node = await startNode({ id: '1', bootstrap: { 1: '1' }, stateMachine, storage: memoryStorage(), transport });
const worker = tasks.work(node, { charge: (cents) => `receipt ${String(cents)}` });
await node.propose(['place', 5n], { timeoutMs: 60_000 });
console.log(await new Promise((resolve) => node.subscribe(['receipt'], (receipt) => receipt && resolve(receipt))));
await worker.stop();
await node.stop();
