import { TimeoutError } from '../../../errors.js';
import type { SnapshotMeta } from '../../../types.js';
import { abortable } from '../../../util/abort.js';
import { describeThrown } from '../../../util/thrown.js';
import type { SnapshotsHost } from '../host.js';
import { Mutex } from '../mutex.js';
import { canCapture, capture } from './capture.js';
import { isEarly } from './policy.js';
import type { SnapshotPlan } from './policy.js';
import { logTaken, writeSnapshot } from './write.js';

/** A third of the usual grace period of a container. `StallWatch` bounds the wait for a disk that hangs. */
const MAX_WAIT_MS = 10_000;

/** If thousands of groups wrote at the same time, none would finish, and the disk would seem to hang. */
const MAX_WRITERS = 8;

const writers = new WeakMap<object, Mutex[]>();

/** Waits for one of the member's locks, which are assigned round-robin. */
function lockWriter(member: object): Promise<() => void> {
  const locks = writers.get(member) ?? [];
  const lock = locks.length < MAX_WRITERS ? new Mutex() : locks.shift()!;
  writers.set(member, [...locks, lock]);
  return lock.lock();
}

/**
 * Stores the state of a node that has stopped applying, so that the next start does not run the same commands again,
 * which takes time and may use different code. Resolves with undefined on failure, which leaves them in the log.
 */
export async function storeFinalSnapshot(host: SnapshotsHost, plan: SnapshotPlan): Promise<SnapshotMeta | undefined> {
  const { applier, clock, logger } = host;
  // An early snapshot is optional, so skipping it needs no warning.
  if ((applier.isMidBatch && isEarly(plan)) || !canCapture(host, plan)) return undefined;
  const limit = new AbortController();
  const timer = clock.setTimer(clock.now() + MAX_WAIT_MS, () =>
    limit.abort(new TimeoutError(`it took longer than ${MAX_WAIT_MS / 1000} s`)),
  );
  const locked = lockWriter(host.member);
  try {
    await abortable(locked, limit.signal);
    if (applier.isMidBatch) throw new Error('the state machine was still applying commands');
    const captured = capture(host, plan);
    const written = await writeSnapshot(host, captured, { signal: limit.signal });
    if ('error' in written) throw written.error;
    logTaken(logger, captured.meta, plan);
    if (plan.compacts) await compact(host, captured.meta);
    return captured.meta;
  } catch (error) {
    const risk = 'the next start will replay the commands since the last snapshot';
    logger('warn', `stopping without a final snapshot: ${describeThrown(error)}; ${risk}`, {
      event: 'snapshot_failed',
      reason: plan.reason,
      error,
    });
    return undefined;
  } finally {
    timer.cancel();
    void locked.then((unlock) => unlock());
  }
}

/** A node that never runs long enough to finish another snapshot has no other chance to compact its log. */
async function compact({ clock, logger, raft, storage }: SnapshotsHost, meta: SnapshotMeta): Promise<void> {
  raft.snapshotTaken(meta, clock.now());
  try {
    if (raft.firstIndex > 1) await storage.compact(raft.firstIndex - 1);
  } catch (error) {
    logger('warn', `cannot compact the log: ${describeThrown(error)}`, { event: 'compaction_failed', error });
  }
}
