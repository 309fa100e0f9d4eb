import type { Rng } from '../shared/rng.js';
import type { SteadyClient } from './client.js';
import type { Leadership } from './leadership.js';
import type { MemberProcess } from './member.js';
import type { Connection } from './network.js';
import type { RecoveryFaultName } from './profile.js';
import type { RecoveryScene } from './scene.js';

/** The simulation as its faults see it. */
export interface FaultScene extends RecoveryScene {
  /** The clients whose process is running. */
  readonly clients: readonly SteadyClient[];
  readonly leadership: Leadership;
  readonly members: readonly MemberProcess[];
  /** Starts a new process of the member, with an embedded client. */
  restart(member: MemberProcess): void;
  runFor(ms: number): Promise<void>;
  /** Runs until every client that a fault does not cut off has had to serve calls for a while. */
  demandProgress(): Promise<void>;
}

/** Injects a fault into a healthy cluster, tells the checks whom it affects, and resolves when it has ended. */
type RecoveryFault = (scene: FaultScene, rng: Rng, lastsMs: number) => Promise<void>;

/** No data moves on any connection. */
const stall: RecoveryFault = async (scene, _rng, lastsMs) => {
  const excuseAll = (ms: number): void => {
    scene.leadership.disrupt(ms);
    for (const { progress } of scene.clients) progress.excuse(ms);
  };
  const unblock = scene.network.block(() => true);
  excuseAll(Infinity);
  await scene.runFor(lastsMs);
  unblock();
  excuseAll(scene.bounds.recoveryMs);
};

/** Resets connections a few times, which loses the data in flight. */
const resets =
  (choose: (connections: Connection[], rng: Rng) => Connection[]): RecoveryFault =>
  async (scene, rng) => {
    const { bounds, leadership, network } = scene;
    for (let left = 3; left > 0; left--) {
      for (const connection of choose([...network.connections], rng)) {
        scene.note(() => `** resets the connection from ${connection.client.name} to ${connection.server.name}`);
        connection.close();
      }
      leadership.disrupt(bounds.resetMs);
      for (const { progress } of scene.clients) progress.excuse(bounds.resetMs);
      // The pause also lets the new connections last long enough to reset their backoff.
      await scene.runFor(bounds.resetMs + bounds.callMs + rng.between(1000, 1200));
    }
  };

const touches = ({ client, server }: Connection, member: MemberProcess): boolean =>
  client === member || server === member;

/** Takes one member away until the others have had to serve calls without it. `begin` returns the undo function. */
const loseMember =
  (
    role: 'leader' | 'follower',
    begin: (scene: FaultScene, victim: MemberProcess, rng: Rng) => () => void,
  ): RecoveryFault =>
  async (scene, rng, lastsMs) => {
    const { agenda, bounds, leadership } = scene;
    const victim = rng.pick(scene.members.filter((member) => (member === leadership.leader) === (role === 'leader')));
    const endsAt = agenda.now + lastsMs;
    scene.note(() => `** loses ${victim.name}`);
    leadership.cutOff(victim);
    for (const { home, progress } of scene.clients) {
      if (home === victim) progress.excuse(Infinity);
      else if (role === 'leader') progress.excuse(bounds.recoveryMs);
    }
    const undo = begin(scene, victim, rng);
    await scene.demandProgress();
    await scene.runFor(endsAt - agenda.now);
    undo();
    leadership.cutOff(undefined);
    for (const { home, progress } of scene.clients) if (home === victim) progress.excuse(bounds.recoveryMs);
  };

function partition(scene: FaultScene, victim: MemberProcess, rng: Rng): () => void {
  const isBetweenMembers = ({ client }: Connection): boolean => scene.members.some((member) => member === client);
  const hidesFromClients = rng.chance(0.5);
  scene.note(() => `** remote clients ${hidesFromClients ? 'cannot' : 'can'} reach ${victim.name}`);
  // A remote client may be using the victim, which turns it away only after noticing that it is cut off.
  const { silentServerMs, recoveryMs } = scene.bounds;
  const remoteMs = hidesFromClients ? silentServerMs : scene.profile.electionTimeoutMs.max + recoveryMs;
  for (const { home, progress } of scene.clients) if (home === undefined) progress.excuse(remoteMs);
  return scene.network.block((one) => touches(one, victim) && (hidesFromClients || isBetweenMembers(one)));
}

function kill(scene: FaultScene, victim: MemberProcess): () => void {
  victim.process.kill();
  victim.disk.crash();
  for (const connection of scene.network.connections) if (touches(connection, victim)) connection.close();
  // A remote client may have been using a follower.
  for (const { home, progress } of scene.clients) if (home === undefined) progress.excuse(scene.bounds.resetMs);
  return () => scene.restart(victim);
}

export const faultTable: Readonly<Record<RecoveryFaultName, RecoveryFault>> = {
  stalls: stall,
  resetsOfOne: resets((connections, rng) => [rng.pick(connections)]),
  resetsOfAll: resets((connections) => connections),
  leadersPartitioned: loseMember('leader', partition),
  followersPartitioned: loseMember('follower', partition),
  leadersKilled: loseMember('leader', kill),
  followersKilled: loseMember('follower', kill),
};
