// One node of a replicated counter, run as a separate process with TCP, file storage and periodic snapshots. The parent
// passes the options as JSON.
import { createNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../../scripts/child.mjs';

const { id, peers, directory, snapshotThresholdEntries } = JSON.parse(process.argv[2]);
const encoder = new TextEncoder();
const decoder = new TextDecoder();
const codec = { encode: (text) => encoder.encode(text), decode: (bytes) => decoder.decode(bytes) };

/** All applied commands in order, so that a command that is applied twice appears twice. */
let commands = [];
const stateMachine = {
  codec,
  resultCodec: codec,
  apply: (entries) => entries.map(({ command }) => `${command} is number ${commands.push(command)}`),
  query: () => commands,
  async *snapshot() {
    yield encoder.encode(JSON.stringify(commands));
  },
  async restore(chunks) {
    const parts = [];
    for await (const chunk of chunks) parts.push(chunk);
    commands = JSON.parse(Buffer.concat(parts).toString());
  },
};

const transport = tcpTransport({ nodeId: id, clusterId: 'counter', listen: peers[id], advertise: peers[id] });
const node = createNode({
  id,
  clusterId: 'counter',
  transport,
  stateMachine,
  bootstrap: peers,
  storage: fileStorage({ directory }),
  snapshotThresholdEntries,
  retainedEntries: Math.ceil(snapshotThresholdEntries / 4),
  logger: (level, message) => level === 'error' && console.error(`node ${id}: ${message}`),
});
node.on('fatal', ({ error }) => {
  console.error(`node ${id}: ${error.message}`);
  process.exit(1);
});
await transport.start();
await node.start();

serve({
  register: ({ options }) => node.registerSession(options),
  propose: ({ command, options }) => node.propose(command, options),
  commands: ({ options }) => node.read(undefined, options),
  status: async () => node.status(),
});
