import {
  type Connector,
  defineStateMachine,
  type RaftNode,
  startNode,
  type StartNodeOptions,
  type StateMachine,
} from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { type MemoryNetwork, memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, vi } from 'vitest';
import { type ClusterClient, nodeService } from '../src/index.js';

type Accounts = Record<string, number>;

export const bank = defineStateMachine({
  initial: {},
  commands: {
    deposit: (accounts: Accounts, name: string, amount: number) => (accounts[name] = (accounts[name] ?? 0) + amount),
    withdraw(accounts: Accounts, name: string, amount: number): void {
      if ((accounts[name] ?? 0) < amount) throw new Error('insufficient funds');
      accounts[name]! -= amount;
    },
  },
  queries: {
    balance: (accounts: Accounts, name: string) => accounts[name],
    audit(): never {
      throw new Error('the auditor is out');
    },
  },
});

export interface Cluster<Node> {
  readonly network: MemoryNetwork;
  readonly nodes: readonly Node[];
  /** The options of a client. */
  readonly reach: { readonly peers: readonly string[]; readonly connector: Connector };
  leader(): Promise<Node>;
}

/** Starts three nodes that stop when the test ends. Their addresses are their ids. */
export async function startCluster<Command, Result, Query, Answer>(
  stateMachine: () => StateMachine<Command, Result, Query, Answer>,
  options: Partial<StartNodeOptions<Command, Result, Query, Answer>> = {},
): Promise<Cluster<RaftNode<Command, Result, Query, Answer>>> {
  const network = memoryNetwork();
  const peers = ['1', '2', '3'];
  const start = (id: string): Promise<unknown> =>
    startNode<Command, Result, Query, Answer>({
      id,
      bootstrap: { 1: '1', 2: '2', 3: '3' },
      storage: memoryStorage(),
      transport: network.transport,
      stateMachine: stateMachine(),
      service: nodeService,
      ...options,
    });
  const nodes = (await Promise.all(peers.map(start))) as RaftNode<Command, Result, Query, Answer>[];
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  const leader = (): Promise<RaftNode<Command, Result, Query, Answer>> =>
    vi.waitFor(() => nodes.find((node) => node.status().role === 'leader') ?? expect.unreachable());
  await leader();
  return { network, nodes, reach: { peers, connector: network.connector() }, leader };
}

export function closedAfterTest<Client extends ClusterClient>(client: Client): Client {
  onTestFinished(() => client.close());
  return client;
}
