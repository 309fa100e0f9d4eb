import { createNode } from '@raft/core';
import type { Address, LogIndex, NodeId, Transport } from '@raft/core';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import { watchMachine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Machine, MachineWatcher } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { SimulatedNode, World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { StateDisk } from '../../../packages/testkit/src/simulator/node/cluster/state-disk.js';
import { SimulatedStorage } from '../../../packages/testkit/src/simulator/node/cluster/storage.js';

export interface UncheckedNode {
  readonly node: SimulatedNode;
  readonly machine: Machine;
  readonly process: Process;
  readonly transport: Transport;
}

/**
 * Creates a node that is not a member of the simulated cluster, so no invariant checks its steps. The caller starts it.
 */
export function uncheckedNode(
  world: World,
  id: NodeId,
  address: Address,
  disk: NodeDisk,
  rng: Rng,
  watcher?: MachineWatcher & { recovered(index: LogIndex): void },
  stateDisk?: StateDisk,
): UncheckedNode {
  const { agenda, application, network, profile } = world;
  const process = new Process(agenda, rng.fork(), { clockRate: 1, turnDelayMs: profile.turnDelayMs });
  const transport = network.transport(id, address, process);
  const deployed = world.versions?.deploy(undefined, process);
  const created = deployed?.machine ?? application.createMachine();
  stateDisk?.restart(disk.storeId);
  const machine = stateDisk?.attach(created, () => {}, process) ?? created;
  const watched = watcher === undefined ? machine : watchMachine(machine, watcher);
  if (watcher !== undefined && machine.recovered !== undefined) {
    watched.recovered = (index) => {
      machine.recovered?.(index);
      watcher.recovered(index);
    };
  }
  const node = createNode<Uint8Array, unknown, unknown, unknown>({
    id,
    storage: new SimulatedStorage(disk, process, agenda),
    transport,
    stateMachine: deployed?.forNode(watched) ?? watched,
    autoCheck: false,
    ...profile.node,
    clock: process,
    random: rng.fork().random,
    // Without a logger, a node prints its warnings about the state machine, which would flood the report.
    logger() {},
  });
  return { node, machine, process, transport };
}
