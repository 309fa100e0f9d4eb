import { type Connector, type RaftNode, startNode } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, vi } from 'vitest';
import { KvClient, kvService, KvStateMachine, type KvStateMachineOptions } from '../../src/index.js';

/** Runs before a request is sent, and may delay it. */
type Intercept = (request: kvV1.Request) => Promise<unknown>;

export interface RestartableCluster {
  connect(intercept?: Intercept): KvClient;
  /** Restarts a node from a snapshot that includes `revision`, which discards its history before command version 2. */
  restart(id: string, revision: number): Promise<void>;
}

/** Starts real nodes in memory, which stop when the test ends. */
export async function startCluster(
  ids: readonly string[],
  options: KvStateMachineOptions | ((id: string) => KvStateMachineOptions) = {},
): Promise<RestartableCluster> {
  const network = memoryNetwork();
  const peers = Object.fromEntries(ids.map((id) => [id, `node-${id}`]));
  const storages = new Map(ids.map((id) => [id, memoryStorage()]));
  const nodes = new Map<string, Pick<RaftNode<unknown, unknown, unknown, unknown>, 'snapshot' | 'stop' | 'status'>>();
  const start = async (id: string): Promise<void> => {
    const transport = network.transport({ nodeId: id, address: peers[id]! });
    const storage = storages.get(id)!;
    const stateMachine = new KvStateMachine(typeof options === 'function' ? options(id) : options);
    nodes.set(id, await startNode({ id, storage, transport, stateMachine, service: kvService, bootstrap: peers }));
  };
  await Promise.all(ids.map(start));
  const clients: KvClient[] = [];
  onTestFinished(async () => {
    for (const client of clients) client.close();
    for (const node of nodes.values()) await node.stop();
  });
  return {
    connect(intercept): KvClient {
      const connector = intercepted(network.connector(), intercept);
      clients.push(new KvClient({ peers, connector, timeoutMs: 20_000 }));
      return clients.at(-1)!;
    },
    async restart(id: string, revision: number): Promise<void> {
      const node = nodes.get(id)!;
      await vi.waitFor(() => expect(node.status().appliedIndex).toBeGreaterThanOrEqual(revision));
      await node.snapshot();
      await node.stop();
      await start(id);
    },
  };
}

function intercepted(connector: Connector, intercept: Intercept | undefined): Connector {
  return {
    connect(address) {
      const channel = connector.connect(address);
      const send = channel.request.bind(channel);
      channel.request = async (payload, options) => {
        await intercept?.(kvV1.Request.decode(payload));
        return send(payload, options);
      };
      return channel;
    },
  };
}
