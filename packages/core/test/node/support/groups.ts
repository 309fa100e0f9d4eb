import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import type { MemoryNetwork } from '@raft/transport-memory';
import { onTestFinished } from 'vitest';
import { type VirtualClock, virtualClock } from '../../../../../tests/support/virtual-clock.js';
import { createNode } from '../../../src/index.js';
import type { Storage, Transport } from '../../../src/index.js';
import type { Options, TestNode } from './cluster.js';
import { recorder } from './recorder.js';

export const ids = ['1', '2', '3'] as const;

export interface Groups {
  readonly clock: VirtualClock;
  readonly network: MemoryNetwork;
  readonly transports: ReadonlyMap<string, Transport>;
  /** The nodes of each group, in the order 1, 2, 3. */
  readonly nodes: readonly TestNode[][];
  /** Closes the transport of `id`, then stops its nodes. */
  readonly crash: (id: string) => Promise<void>;
  /** Restarts the transport of `id` after it was closed. */
  readonly reconnect: (id: string) => Promise<void>;
  /** Restarts the transport of `id` and all of its nodes, and returns the new nodes. */
  readonly restart: (id: string, disk?: 'kept' | 'wiped') => Promise<TestNode[]>;
}

type OptionsOf = (id: string, group: number) => Partial<Options>;

async function stop(groups: Groups): Promise<void> {
  await Promise.all(groups.nodes.flat().map((node) => node.stop()));
  for (const transport of groups.transports.values()) await transport.close();
  await groups.clock.settle();
  if (groups.clock.timers > 0) throw new Error(`${groups.clock.timers} timers leaked`);
}

/** Advances time in 20 ms steps and fires all due timers together, which is much faster for thousands of timers. */
export async function pass(clock: VirtualClock, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 20) {
    clock.stall(20);
    await clock.settle();
  }
}

/** Simulates three processes with one shared transport each. Waits until every group has a leader and is quiescent. */
export async function start(count: number, options?: OptionsOf): Promise<Groups> {
  const made = make(count, options);
  await Promise.all(made.nodes.flat().map((node) => node.start()));
  await pass(made.clock, 2000);
  return made;
}

export function make(count: number, options?: OptionsOf): Groups {
  const clock = virtualClock({ startMs: 1000, holdDeferred: true });
  const network = memoryNetwork({ clock });
  const transports = new Map<string, Transport>();
  const storages = new Map<string, Storage>();
  const makeNode = (id: string, group: number): TestNode => {
    const storage = storages.get(`${id}/${group}`) ?? memoryStorage();
    storages.set(`${id}/${group}`, storage);
    return createNode({
      id,
      groupId: `g${group}`,
      storage,
      transport: transports.get(id) as Transport,
      stateMachine: recorder(),
      clock,
      quiesce: true,
      bootstrap: { '1': 'a', '2': 'b', '3': 'c' },
      heartbeatIntervalMs: 50,
      electionTimeoutMs: { min: 200, max: 400 },
      // The leaders are spread over the processes.
      random: () => ((Number(id) - 1 + group) % 3) / 3,
      ...options?.(id, group),
    });
  };
  const reconnect = async (id: string): Promise<void> => {
    transports.set(id, network.transport({ nodeId: id }));
    await transports.get(id)?.start();
  };
  for (const id of ids) void reconnect(id);
  const nodes = Array.from({ length: count }, (_, group) => ids.map((id) => makeNode(id, group)));
  const restart: Groups['restart'] = async (id, disk) => {
    if (disk === 'wiped') for (const group of nodes.keys()) storages.delete(`${id}/${group}`);
    await reconnect(id);
    for (const [group, members] of nodes.entries()) members[ids.indexOf(id as '1')] = makeNode(id, group);
    const own = nodes.map((members) => members[ids.indexOf(id as '1')]!);
    await Promise.all(own.map((node) => node.start()));
    return own;
  };
  const crash = async (id: string): Promise<void> => {
    await transports.get(id)?.close();
    await Promise.all(nodes.map((members) => members[ids.indexOf(id as '1')]!.stop()));
  };
  const groups = { clock, network, transports, nodes, crash, reconnect, restart };
  onTestFinished(() => stop(groups));
  return groups;
}

export const leaderOf = (nodes: readonly TestNode[]): TestNode => {
  const found = nodes.find((node) => node.status().role === 'leader');
  if (found === undefined) throw new Error('no leader');
  return found;
};
