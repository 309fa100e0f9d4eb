import { EntryType } from '@raft/core';
import { encodeRecoveryEntry } from '@raft/core/internal';
import type { Content } from '../../../packages/testkit/src/simulator/shared/content.js';
import {
  allLinks,
  crashFaults,
  isolate,
  networkFaults,
  pauseFaults,
  stallFaults,
} from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { FaultTable } from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Host } from './hosts.js';
import type { World } from './world.js';

const nothing = (): void => {};

export const clusterFaults: FaultTable<World> = { ...crashFaults, ...pauseFaults, ...stallFaults, ...networkFaults };

/** Prefers a host whose worker is running a task. */
function pickWorker(world: World, rng: Rng): Host {
  const running = new Set(world.runs.flatMap(({ isActive, process }) => (isActive ? process : [])));
  const busy = world.hosts.filter(({ instance }) => instance && running.has(instance.process));
  return rng.pick(busy.length > 0 ? busy : world.hosts);
}

export const taskFaults: FaultTable<World> = {
  killWorker(world, rng) {
    const host = pickWorker(world, rng);
    host.crash();
    return { description: `kill ${host.id}`, undo: () => host.restart() };
  },
  pauseWorker(world, rng) {
    const host = pickWorker(world, rng);
    host.pause();
    return { description: `pause ${host.id}`, extraMs: world.profile.leaseMs / 2, undo: () => host.resume() };
  },
  cutOffWorker(world, rng) {
    const { id } = pickWorker(world, rng);
    const reconnect = world.clientNetwork.block((from, to) => from === id || to === id);
    const fromPeers = world.profile.ids.includes(id) ? isolate(world, id) : undefined;
    return {
      description: `cut off ${id}`,
      extraMs: world.profile.leaseMs / 2,
      undo() {
        reconnect();
        fromPeers?.undo();
      },
    };
  },
  drainWorker(world, rng) {
    const host = pickWorker(world, rng);
    host.drain();
    return { description: `drain and restart ${host.id}`, undo: nothing };
  },
  transfer(world, rng) {
    const { id } = rng.pick(world.members);
    const { instance, node } = world.leader ?? {};
    instance?.process.run('arrival', () => void Promise.allSettled([node!.transferLeadership(id)]));
    return { description: `transfer leadership to ${id}`, undo: nothing };
  },
  killLeader: clusterFaults['crashLeader']!,
  isolateLeader: (world) => world.leader && isolate(world, world.leader.id),
  /** All members take the step. If only the leader did, a failover would step the clock forward, which ends leases early. */
  stepClockBack(world, rng) {
    const ms = Math.round(rng.spread(100, 12_000));
    if (world.behindMs > 10_000) return undefined;
    world.behindMs += ms;
    return { description: `step the wall clocks back by ${ms} ms`, undo: nothing };
  },
  /** Takes a backup now, and replaces the cluster at the end of the fault. Remote workers keep running. */
  restore(world, rng) {
    const logs = world.members.map(({ disk }) => disk.durable);
    const termOf = (log: Content): number => log.termAt(log.lastIndex) ?? 0;
    // The most up-to-date log has every committed entry.
    const backup = logs.toSorted((a, b) => termOf(b) - termOf(a) || b.lastIndex - a.lastIndex)[0]!.copy();
    const { snapshot } = backup;
    const isInstalling = snapshot !== undefined && backup.termAt(snapshot.meta.index) !== snapshot.meta.term;
    if (world.backupAt < Infinity || world.acknowledged.length === 0 || isInstalling) return undefined;
    world.backupAt = world.agenda.now;
    return { description: 'take a backup, and restore it later', undo: () => restore(world, backup, rng) };
  },
};

/** Does the equivalent of `storage recover`, but keeps all voters, so that none has to be added again. */
function restore(world: World, backup: Content, rng: Rng): void {
  const { ids } = world.profile;
  const index = backup.lastIndex + 1;
  const term = backup.hardState.term + 1;
  const addresses = Object.fromEntries(ids.map((id) => [id, id]));
  const configuration = { voters: ids, outgoing: [], learners: [], addresses, stores: {}, returning: [] };
  const randomUuid = `restored-${rng.seed()}`;
  const data = encodeRecoveryEntry(configuration, { index, wallNow: world.wallNow(), randomUuid });
  backup.append({
    hardState: { ...backup.hardState, term, votedFor: undefined },
    entries: [{ index, term, type: EntryType.configuration, data }],
  });
  for (const member of world.members) {
    member.crash();
    Object.assign(member.disk, { durable: backup.copy(), written: backup.copy() });
  }
  for (const [from, to] of allLinks(world)) world.network.breakConnection(from, to);
  world.restoredAt = world.agenda.now;
  for (const member of world.members) member.restart();
}
