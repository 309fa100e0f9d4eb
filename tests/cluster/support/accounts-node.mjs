// Runs a node with the on-disk state machine from examples/leveldb. The process is killed before database write
// number `killAt`, or exits normally. Each run verifies the state that the previous one left, and continues from it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { ClassicLevel } from 'classic-level';

const { machine, directory, commands, killAt, killed, learners } = JSON.parse(process.argv[2]);
const { Accounts } = await import(pathToFileURL(machine));

let writes = 0;
// `keys` counts as a write too, because a deletion starts by listing the keys.
for (const name of ['put', 'batch', 'clear', 'keys']) {
  const original = ClassicLevel.prototype[name];
  ClassicLevel.prototype[name] = function write(...args) {
    const isWatched = this.location === join(directory, killed, 'state');
    if (isWatched && ++writes === killAt) process.kill(process.pid, 'SIGKILL');
    return original.apply(this, args);
  };
}

const network = memoryNetwork();
const names = ['a', 'b', 'c', 'd', 'e'];
const open = [];

async function start(id, options) {
  const transport = network.transport({ nodeId: id, address: id });
  const stateMachine = new Accounts(join(directory, id, 'state'));
  const node = createNode({
    id,
    transport,
    stateMachine,
    storage: fileStorage({ directory: join(directory, id, 'log') }),
    heartbeatIntervalMs: 50,
    snapshotThresholdEntries: 10,
    retainedEntries: 0,
    snapshotChunkBytes: 20,
    ...options,
  });
  node.on('fatal', ({ error }) => {
    throw error;
  });
  await transport.start();
  await node.start();
  open.push({ node, stateMachine });
  return node;
}

/**
 * Verifies the balances and returns the number of applied commands. Command `i` adds `i` to one account, so the
 * balances show which commands were applied.
 */
async function verify(node, level) {
  const balances = await Promise.all(names.map((name) => node.read(name, { level })));
  const sum = balances.reduce((all, balance) => all + balance, 0);
  const count = Math.floor(Math.sqrt(2 * sum));
  const expected = names.map(() => 0);
  for (let i = 1; i <= count; i++) expected[i % names.length] += i;
  assert.deepEqual(balances, expected, `${node.id} has the state after ${count} commands`);
  return count;
}

const node = await start('leader', { bootstrap: { leader: 'leader' } });
const found = await verify(node);
console.log(`found ${found}`);
// With the default election timeout, a long stall on a busy machine would make the leader step down.
node.configure({ electionTimeoutMs: { min: 2000, max: 4000 } });
for (let i = found + 1; i <= found + commands; i += 3) {
  const batch = [i, i + 1, i + 2].map((amount) => ({ account: names[amount % names.length], amount }));
  await Promise.all(batch.map((command) => node.propose(command)));
  console.log(`done ${i + 2}`);
}
if (learners.length > 0) await node.snapshot();
for (const id of learners) {
  const learner = await start(id);
  if (!node.status().membership.learners.includes(id)) {
    await node.changeMembership({ learners: [id], addresses: { [id]: id } });
  }
  assert.equal(await verify(learner, { atLeast: node.status().commitIndex }), found + commands);
  assert.ok(learner.status().snapshotIndex > 0, 'the learner was sent a snapshot');
  console.log(`installed ${id}`);
}
for (const { node: each, stateMachine } of open) {
  await each.stop();
  await stateMachine.close();
}
