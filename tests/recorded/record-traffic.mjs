// node tests/recorded/record-traffic.mjs CHECKOUT
// Records the network traffic between the nodes and clients of an older, built checkout, for compatibility tests.
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

const checkout = resolve(process.argv[2]);
const part = (name) => import(join(checkout, name, 'dist/index.js'));
const { createNode } = await part('packages/core');
const { kvService, KvStateMachine } = await part('packages/kv');
const { memoryStorage } = await part('packages/storage-memory');
const { kvV1 } = await part('proto');

const packed = (bytes) => gzipSync(bytes).toString('base64');
const bytes = (text) => new TextEncoder().encode(text);

/** Starts a proxy to the port that `target()` returns, and records the bytes of each connection. */
async function relay(target) {
  const connections = [];
  const server = createServer((socket) => {
    const kept = { sent: [], answered: [] };
    connections.push(kept);
    const onward = connect(target(), '127.0.0.1');
    for (const [from, to, into] of [
      [socket, onward, kept.sent],
      [onward, socket, kept.answered],
    ]) {
      from.on('data', (chunk) => {
        into.push(chunk);
        to.write(chunk);
      });
      from.on('error', () => to.destroy());
      from.on('close', () => to.destroy());
    }
  });
  await new Promise((done) => void server.listen(0, '127.0.0.1', done));
  return {
    address: `127.0.0.1:${server.address().port}`,
    /** Closes the proxy and returns both directions of the first connection that sent any data. */
    take() {
      const { sent, answered } = connections.find((each) => each.sent.length > 0);
      server.close();
      return { sent: packed(Buffer.concat(sent)), answered: packed(Buffer.concat(answered)) };
    },
  };
}

const key = bytes('a');
const writes = [
  { set: { key, value: bytes('first') } },
  { compareAndSet: { key, value: bytes('second'), absent: true } },
  { delete: { key } },
  { set: { key, value: bytes('last') } },
  { openSession: {} },
];
const reads = [{ get: { key } }, { list: {} }, { get: { key: bytes('missing'), level: { local: true } } }];

const portOf = (address) => Number(/\d+$/.exec(address)[0]);

async function record(makeTransport, connector) {
  const transports = {};
  const relays = {};
  const services = {};
  for (const id of ['1', '2']) relays[id] = await relay(() => portOf(transports[id].address));
  const bootstrap = { 1: relays[1].address, 2: relays[2].address };
  const nodes = [];
  for (const [id, electionTimeoutMs] of [
    ['1', { min: 1000, max: 1200 }],
    ['2', { min: 20_000, max: 30_000 }],
  ]) {
    transports[id] = makeTransport({
      nodeId: id,
      clusterId: 'recorded',
      listen: '127.0.0.1:0',
      advertise: bootstrap[id],
      onCall: (call) => services[id](call),
    });
    await transports[id].start();
    const node = createNode({
      id,
      clusterId: 'recorded',
      bootstrap,
      transport: transports[id],
      storage: memoryStorage(),
      stateMachine: new KvStateMachine(),
      heartbeatIntervalMs: 400,
      electionTimeoutMs,
    });
    services[id] = kvService(node);
    await node.start();
    nodes.push(node);
  }
  while (nodes[0].status().role !== 'leader') await sleep(50);
  const clients = [];
  for (const requests of [writes, reads]) {
    const client = await relay(() => portOf(transports[1].address));
    const channel = connector().connect(client.address);
    for (const request of requests) await channel.request(kvV1.Request.encode(request).finish());
    channel.close();
    clients.push(client.take());
  }
  while (nodes[1].status().appliedIndex < nodes[0].status().appliedIndex) await sleep(50);
  const { storeId, lastIndex, term } = nodes[1].status();
  for (const node of nodes) await node.stop();
  for (const transport of Object.values(transports)) await transport.close();
  return {
    storeId,
    lastIndex,
    term,
    addresses: bootstrap,
    /** The connection from node 1 (the leader) to node 2, followed by the one from node 2 to node 1. */
    leader: relays[2].take(),
    follower: relays[1].take(),
    clients,
  };
}

const { tcpTransport, tcpConnector } = await part('packages/transport-tcp');
const { grpcTransport, grpcConnector } = await part('packages/transport-grpc');
const protos = ['raft/v1/raft.proto', 'kv/v1/kv.proto'].map((path) => readFileSync(join(checkout, 'proto', path)));
const recorded = {
  protos: protos.map(packed),
  tcp: await record(tcpTransport, tcpConnector),
  grpc: await record(grpcTransport, grpcConnector),
};
writeFileSync(join(import.meta.dirname, 'traffic.json'), `${JSON.stringify(recorded, undefined, 2)}\n`);
process.exit();
