// An application that uses every transport and storage backend. For each argument, such as `tcp/file` or
// `grpc/level/tls`, it runs three nodes, restarts them, and prints the argument with the value of a replicated counter.
// The working directory must contain settings.json. There is no top-level await, so that it can be bundled as CommonJS.
import { readFileSync } from 'node:fs';
import { defineStateMachine, startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpTransport } from '@raft/transport-tcp';

const { basePort, certificates } = JSON.parse(readFileSync('settings.json', 'utf8'));
const ids = ['1', '2', '3'];
const bootstrap = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${basePort + at}`]));
const storages = { memory: () => memoryStorage(), file: fileStorage, level: levelStorage };
const counter = defineStateMachine({
  initial: { total: 0 },
  commands: { add: (state, amount) => (state.total += amount) },
  queries: { total: (state) => state.total },
});

/** Increments the counter once on each node, and returns its value. */
async function count(setup) {
  const [transportName, storageName, tls] = setup.split('/');
  const transport = { memory: memoryNetwork().transport, tcp: tcpTransport, grpc: grpcTransport }[transportName];
  const nodes = await Promise.all(
    ids.map(async (id) =>
      startNode({
        id,
        bootstrap,
        stateMachine: counter(),
        storage: storages[storageName]({ directory: `data/${setup.replaceAll('/', '-')}/${id}` }),
        transport: (options) => transport({ ...options, ...(tls && { tls: certificates[id] }) }),
      }),
    ),
  );
  const options = { timeoutMs: 60_000 };
  for (const node of nodes) await node.propose(['add', 1], options);
  const total = await nodes[0].read(['total'], options);
  await nodes[0].snapshot();
  await Promise.all(nodes.map(async (node) => node.stop()));
  return total;
}

async function main() {
  for (const setup of process.argv.slice(2)) console.log(setup, await count(setup), await count(setup));
}

void main();
