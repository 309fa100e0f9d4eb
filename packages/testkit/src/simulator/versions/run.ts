import type { NodeStatus } from '@raft/core';
import { participants } from '../node/checks/agreement.js';
import type { Application } from '../node/clients/application.js';
import type { LoadScene } from '../node/clients/caller.js';
import type { VersionChecks, World } from '../node/cluster/member.js';
import type { NodeScene } from '../node/faults/scene.js';
import { must } from '../shared/violation.js';

export type VersionedScene = LoadScene & Omit<World, 'versions'> & Pick<NodeScene, 'writeThrough'>;

/** What a definition with a `version` adds to a run of the node simulator. */
export interface VersionedRun extends VersionChecks {
  readonly application: Application;
  readonly counts?: Record<string, number>;
  /** Acts during the fault phase. */
  run(isOver: () => boolean): Promise<void>;
  stepped?(status: NodeStatus): void;
  /** Called when the cluster has converged after the faults. `finish` follows when it has converged again. */
  finishDeploy?(): void;
  finish(): Promise<void>;
}

export async function until(
  scene: LoadScene,
  failure: string,
  timeoutMs: number,
  isDone: () => boolean,
): Promise<void> {
  for (const deadline = scene.now + timeoutMs; !isDone(); await scene.sleep(scene.profile.node.heartbeatIntervalMs))
    must(scene.now < deadline, () => failure);
}

export function awaitSwitch(scene: LoadScene, version: number, extraMs: number = 0): Promise<void> {
  const isSwitched = (status = scene.leader?.status): boolean =>
    status !== undefined &&
    participants(scene.members, status).every((one) => one.status?.stateMachineVersion?.active === version);
  const timeoutMs = 40 * scene.profile.node.electionTimeoutMs.max + extraMs;
  return until(scene, `the cluster does not switch to version ${version}`, timeoutMs, isSwitched);
}
