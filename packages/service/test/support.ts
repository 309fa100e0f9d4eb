import {
  type Connector,
  defineStateMachine,
  type RaftNode,
  startNode,
  type StartNodeOptions,
  type StateMachine,
} from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, vi } from 'vitest';
import { stoppingLikeCrash } from '../../../tests/support/crash.js';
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
  readonly nodes: readonly Node[];
  /** The options of a client. */
  readonly reach: { readonly peers: readonly string[]; readonly connector: Connector };
  leader(): Promise<Node>;
  /** Restarts a node from a snapshot that includes `index`. */
  restart(id: string, index: number): Promise<void>;
}

/** Starts nodes in memory that stop when the test ends. `bootstrap` defaults to three, whose addresses are their IDs. */
export async function startCluster<Command, Result, Query, Answer>(
  stateMachine: (id: string) => StateMachine<Command, Result, Query, Answer>,
  options: Partial<StartNodeOptions<Command, Result, Query, Answer>> = {},
): Promise<Cluster<RaftNode<Command, Result, Query, Answer>>> {
  const network = memoryNetwork();
  const { bootstrap = { 1: '1', 2: '2', 3: '3' } } = options;
  const ids = Object.keys(bootstrap);
  const storages = ids.map(() => memoryStorage());
  const start = (id: string, at: number): Promise<RaftNode<Command, Result, Query, Answer>> =>
    startNode<Command, Result, Query, Answer>({
      id,
      bootstrap,
      storage: storages[at]!,
      transport: (identity) =>
        stoppingLikeCrash(
          network.transport({ ...identity, address: bootstrap[id]! }),
          () => nodes[at]!.status().state === 'stopped',
        ),
      stateMachine: stateMachine(id),
      service: nodeService,
      ...options,
    });
  const nodes: RaftNode<Command, Result, Query, Answer>[] = await Promise.all(ids.map(start));
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  const leader = (): Promise<RaftNode<Command, Result, Query, Answer>> =>
    vi.waitFor(() => nodes.find((node) => node.status().role === 'leader') ?? expect.unreachable());
  async function restart(id: string, index: number): Promise<void> {
    const at = ids.indexOf(id);
    const node = nodes[at]!;
    await vi.waitFor(() => expect(node.status().appliedIndex).toBeGreaterThanOrEqual(index));
    await node.snapshot();
    await node.stop();
    nodes[at] = await start(id, at);
  }
  await leader();
  return { nodes, reach: { peers: Object.values(bootstrap), connector: network.connector() }, leader, restart };
}

export function closedAfterTest<Client extends ClusterClient>(client: Client): Client {
  onTestFinished(() => client.close());
  return client;
}
