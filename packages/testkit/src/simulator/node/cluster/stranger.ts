import { createNode, EntryType } from '@raft/core';
import type { Entry, NodeId } from '@raft/core';
import { decodeConfiguration, encodeConfiguration } from '@raft/core/consensus';
import type { Content } from '../../shared/content.js';
import type { Dice } from '../../shared/dice.js';
import { Disk } from './disk.js';
import type { NodeVictim } from '../faults/scene.js';
import type { Member, World } from './member.js';
import { Process } from './process.js';
import { SimulatedStorage } from './storage.js';

const CLUSTER_UUID = '00000000-0000-4000-8000-000000000000';

/**
 * A member of another cluster under the id and address of a simulated node, as if an operator had started it with the wrong data
 * directory. Its configuration names the simulated nodes. Its log and its term may be ahead of theirs, or behind.
 */
class Stranger {
  readonly id: NodeId;
  readonly #process: Process;
  readonly #end: () => void;

  constructor({ id, address }: Member, ids: readonly NodeId[], dice: Dice, world: World) {
    const { agenda, network, profile, application } = world;
    this.id = id;
    const disk = new Disk(profile.disk, agenda, dice.fork());
    const term = dice.whole(2, 40);
    const entry = (index: number, type: EntryType, data: Uint8Array = new Uint8Array(0)): Entry => ({
      index,
      term,
      type,
      data,
    });
    const members = { voters: [...ids], outgoing: [], learners: [], addresses: world.addressesOf(ids) };
    const configuration = { ...members, stores: { [id]: disk.storeId }, returning: [], clusterUuid: CLUSTER_UUID };
    const rest = Array.from({ length: dice.whole(0, 300) }, (_, place) => entry(place + 2, EntryType.empty));
    const entries = [entry(1, EntryType.configuration, encodeConfiguration(configuration)), ...rest];
    const hardState = { term, votedFor: undefined, commitIndex: entries.length };
    for (const content of [disk.durable, disk.written]) content.append({ hardState, entries });

    const { turnDelayMs } = profile;
    this.#process = new Process(agenda, dice.fork(), { clockRate: 1, turnDelayMs }, () => {});
    const transport = network.transport(id, address, this.#process);
    const ignore = (): void => {};
    const node = createNode<Uint8Array, unknown, unknown, unknown>({
      id,
      storage: new SimulatedStorage(disk, this.#process, agenda, {
        appending: ignore,
        appended: ignore,
        refused: ignore,
        snapshotRefused: ignore,
        failed: ignore,
        compacting: ignore,
        readRot: ignore,
      }),
      transport,
      stateMachine: application.createMachine(),
      ...profile.node,
      clock: this.#process,
      random: dice.fork().random,
    });
    this.#process.run('arrival', () => {
      void transport.start();
      node.start().catch((error: unknown) => world.violated(error));
    });
    this.#end = () => void transport.close();
  }

  end(): void {
    this.#process.kill();
    this.#end();
  }
}

/** Replaces one node at a time, and only while all others have stored the UUID of their cluster: a node without it accepts any leader. */
export class Strangers {
  readonly #world: World;
  #present: Stranger | undefined;

  constructor(world: World) {
    this.#world = world;
  }

  get size(): number {
    return this.#present === undefined ? 0 : 1;
  }

  has(id: NodeId): boolean {
    return this.#present?.id === id;
  }

  /** Replaces a node and returns a function that ends this. Returns undefined if it is not possible at the moment. */
  replace(members: readonly Member[], victim: NodeVictim, dice: Dice): (() => void) | undefined {
    const member = members.find((one) => one === victim);
    const others = members.filter((one) => one !== victim);
    if (member === undefined || this.size > 0 || !others.every(({ disk }) => knowsItsCluster(disk.durable)))
      return undefined;
    member.crash();
    member.isReplaced = true;
    const ids = members.map(({ id }) => id);
    const stranger = new Stranger(member, ids, dice, this.#world);
    this.#present = stranger;
    return () => {
      stranger.end();
      this.#present = undefined;
      member.isReplaced = false;
    };
  }
}

function knowsItsCluster({ entries, hardState, snapshot }: Content): boolean {
  if (snapshot?.meta.configuration.clusterUuid !== undefined) return true;
  const committed = entries.filter(
    ({ index, type }) => type === EntryType.configuration && index <= hardState.commitIndex,
  );
  return committed.some(({ data }) => decodeConfiguration(data).clusterUuid !== undefined);
}
