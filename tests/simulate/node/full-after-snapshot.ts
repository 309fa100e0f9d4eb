import type { NodeScene } from '../../../packages/testkit/src/simulator/node/faults/scene.js';
import type { Fault } from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';

/** Keeps a follower down until it may need a snapshot, and fills its disk as soon as it has stored a new one. */
export function fullAfterSnapshot(scene: NodeScene, rng: Rng): Fault | undefined {
  const followers = scene.members.filter((member) => member !== scene.leader);
  if (followers.length === 0) return undefined;
  const member = rng.pick(followers);
  const { disk, id } = member;
  const { min, max } = scene.electionTimeoutMs;
  const snapshotIndex = (): number => disk.durable.snapshot?.meta.index ?? 0;
  let isOver = false;
  member.crash();
  const before = snapshotIndex();

  function fillOnceInstalled(): void {
    if (isOver) return;
    if (snapshotIndex() <= before) return scene.after(min / 20, fillOnceInstalled);
    scene.coverage.counts.disksFull++;
    disk.isFull = true;
    disk.hasReserve = true;
  }

  scene.after(rng.between(max, 3 * max), () => {
    if (!isOver) member.restart();
    fillOnceInstalled();
  });
  return {
    description: `crash ${id}, and fill its disk after its next snapshot`,
    undo() {
      isOver = true;
      disk.isFull = false;
      member.restart();
    },
  };
}
