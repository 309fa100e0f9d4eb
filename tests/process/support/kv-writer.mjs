// node kv-writer.mjs TRANSPORT ADDRESS…
// Keeps writing new keys, and prints each acknowledged key and its latency in milliseconds. Exits if a write fails.
import { setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';

const [transport, ...peers] = process.argv.slice(2);
const kv = new KvClient({
  peers,
  connector: transport === 'tcp' ? tcpConnector() : grpcConnector(),
  timeoutMs: 60_000,
});
let count = 0;

async function write() {
  for (;;) {
    const [key, start] = [`k/${count++}`, performance.now()];
    await kv.set(key, `value of ${key}`);
    console.log(key, Math.round(performance.now() - start));
    await sleep(20);
  }
}

await Promise.all(Array.from({ length: 4 }, write));
