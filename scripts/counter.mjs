// Sample applications for testing installed packages.
import { readFileSync } from 'node:fs';

/** @type {Record<string, string>} */
const make = {
  'storage-memory': '() => storage.memoryStorage()',
  'storage-file': '(id) => storage.fileStorage({ directory: `data/${id}` })',
  'storage-level': '(id) => storage.levelStorage({ directory: `data/${id}` })',
  'transport-memory': 'transport.memoryNetwork().transport',
  'transport-tcp': 'transport.tcpTransport',
  'transport-grpc': 'transport.grpcTransport',
};

/**
 * Returns source code that increments a counter on three nodes, and prints `3 3 3`. It imports packages from `scope` and uses three ports starting at `basePort`.
 * @param {string} storage
 * @param {string} transport
 * @param {number} basePort
 */
export const counterProgram = (storage, transport, basePort, scope = '@raft') => `
import { defineStateMachine, startNode } from '${scope}/core';
import * as storage from '${scope}/${storage}';
import * as transport from '${scope}/${transport}';

const counter = defineStateMachine({
  initial: { total: 0 },
  commands: { add: (state, amount) => (state.total += amount) },
  queries: { total: (state) => state.total },
});
const bootstrap = { 1: '127.0.0.1:${basePort}', 2: '127.0.0.1:${basePort + 1}', 3: '127.0.0.1:${basePort + 2}' };
const makeStorage = ${make[storage]};
const makeTransport = ${make[transport]};
const nodes = await Promise.all(
  Object.keys(bootstrap).map((id) =>
    startNode({ id, bootstrap, stateMachine: counter(), storage: makeStorage(id), transport: makeTransport }),
  ),
);
const options = { timeoutMs: 60_000 }; // The machine may be busy.
for (const node of nodes) await node.propose(['add', 1], options);
console.log(...(await Promise.all(nodes.map((node) => node.read(['total'], options)))));
await Promise.all(nodes.map((node) => node.stop()));
`;

/** Returns source code that uses an archive, and prints `100 1 100`. It imports packages from `scope`, and its argument is a free port. */
export const archiveProgram = (scope = '@raft') =>
  readFileSync(new URL('../tests/platforms/project/archive.mjs', import.meta.url), 'utf8').replaceAll('@raft', scope);
