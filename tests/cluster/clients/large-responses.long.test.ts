import { createNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import type { KvAnswer, KvQuery } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const MiB = 1024 * 1024;
const calls = 30;

/** Records the most value bytes returned in one event-loop iteration. */
class Counting extends KvStateMachine {
  most = 0;
  #bytesInIteration = 0;

  override query(query: KvQuery): KvAnswer {
    if (this.#bytesInIteration === 0) setImmediate(() => (this.#bytesInIteration = 0));
    const result = super.query(
      query.type === 'get' && query.borrow ? { ...query, borrow: this.#counted(query.borrow) } : query,
    );
    if (result.type === 'get') this.#bytesInIteration += result.found?.value.length ?? 0;
    if (result.type === 'list') for (const { value } of result.items) this.#bytesInIteration += value.length;
    this.most = Math.max(this.most, this.#bytesInIteration);
    return result;
  }

  #counted<Metadata>(borrow: (value: Uint8Array, metadata: Metadata) => void): typeof borrow {
    return (value, metadata) => {
      this.#bytesInIteration += value.length;
      borrow(value, metadata);
    };
  }
}

test.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
])('concurrent large responses are paced by the connection: %s', async (_, transportOf, connectorOf) => {
  const stateMachine = new Counting();
  const log: string[] = [];
  const transport = transportOf({
    nodeId: '1',
    clusterId: 'large',
    listen: '127.0.0.1:0',
    // This limit is a small fraction of the total requested.
    limits: { maxClientReplyBytes: 4 * MiB },
    logger: (level, message) => void log.push(`${level} ${message}`),
    onCall: (call) => serve(call),
  });
  await transport.start();
  const node = createNode({
    id: '1',
    bootstrap: { 1: transport.address },
    storage: memoryStorage(),
    transport,
    stateMachine,
  });
  const serve = kvService(node);
  const client = new KvClient({
    peers: [transport.address],
    connector: connectorOf({ clusterId: 'large' }),
    timeoutMs: 60_000,
  });
  onTestFinished(async () => {
    client.close();
    await node.stop();
    await transport.close();
  });
  await node.start();
  const value = Buffer.alloc(MiB, 'v');
  const { revision } = await client.set('key', value);

  const all = Array.from({ length: calls });
  const gets = await Promise.all(all.map(() => client.get('key')));
  expect(gets.filter((got) => got !== undefined && value.equals(got.value))).toHaveLength(calls);
  expect([MiB, 2 * MiB]).toContain(stateMachine.most);

  const pages = await Promise.all(all.map(() => client.listPage('k')));
  expect(pages.filter(({ items: [item] }) => item !== undefined && value.equals(item.value))).toHaveLength(calls);
  expect(stateMachine.most).toBeLessThanOrEqual(4 * MiB);

  const swaps = await Promise.all(all.map(() => client.compareAndSet('key', { absent: true }, 'other')));
  expect(swaps.filter((swap) => !swap.swapped && swap.current?.revision === revision)).toHaveLength(calls);
  expect(log.filter((line) => line.startsWith('warn'))).toEqual([]);
});
