// Runs three nodes and two workers in one process. One worker dies during its first job.
import { setTimeout as sleep } from 'node:timers/promises';
import { startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { jobs } from './jobs.ts';

const { transport } = memoryNetwork();
const bootstrap = { 1: 'node-1', 2: 'node-2', 3: 'node-3' };
const start = (id: string) => startNode({ id, bootstrap, transport, storage: memoryStorage(), stateMachine: jobs });
const nodes = await Promise.all([start('1'), start('2'), start('3')]);
const [node, other] = nodes;

for (const task of ['wash', 'rinse', 'dry']) await node.propose(['add', task]);

const lost = await other.propose(['claim', 200]);
console.log(`a worker takes "${lost?.task}" and dies`);

while ((await node.read(['waiting'])) > 0) {
  const job = await node.propose(['claim', 200]);
  if (job !== null) {
    console.log(`another does "${job.task}", attempt ${job.attempt}`);
    await node.propose(['finish', job.id, job.attempt]);
  } else await sleep(20);
}
for (const each of nodes) await each.stop();
