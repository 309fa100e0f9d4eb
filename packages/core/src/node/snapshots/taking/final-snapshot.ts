import type { Clock } from '../../../clock.js';
import type { Raft } from '../../../consensus/raft.js';
import { TimeoutError } from '../../../errors.js';
import type { Logger } from '../../../logger.js';
import type { Storage } from '../../../storage.js';
import type { SnapshotMeta } from '../../../types.js';
import { describeThrown } from '../../../util/thrown.js';
import { Mutex } from '../mutex.js';
import type { BegunSnapshot } from './taker.js';
import { writeSnapshot } from './write.js';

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

interface FinalHost {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly member: object;
  readonly raft: Raft;
  readonly storage: Storage;
}

/**
 * Stores the state of a node that has stopped applying, so that the next start does not run the same commands again,
 * which takes time and may use different code. Resolves with undefined on failure, which leaves them in the log.
 */
export async function storeFinalSnapshot(
  host: FinalHost,
  keepsLog: boolean,
  begin: () => BegunSnapshot,
): Promise<SnapshotMeta | undefined> {
  const { clock, logger, storage } = host;
  let timeout: TimeoutError | undefined;
  let interrupt: (error: unknown) => void = () => {};
  const timer = clock.setTimer(clock.now() + MAX_WAIT_MS, () => {
    timeout = new TimeoutError(`it took longer than ${MAX_WAIT_MS / 1000} s`);
    interrupt(timeout);
  });
  const inTime = <T>(result: Promise<T>): Promise<T> =>
    new Promise((resolve, reject) => {
      interrupt = reject;
      if (timeout !== undefined) reject(timeout);
      result.then(resolve, reject);
    });
  const locked = lockWriter(host.member);
  try {
    await inTime(locked);
    const { meta, bytes } = begin();
    const limited: BegunSnapshot['bytes'] = {
      [Symbol.asyncIterator]: () => limited,
      next: () => inTime(bytes.next()),
      async return() {
        // A state machine that hangs would not return either.
        bytes.return?.().catch(() => 'the snapshot is complete, or its first error is reported');
        return { done: true, value: undefined };
      },
    };
    await writeSnapshot(storage, meta, limited);
    if (!keepsLog) await compact(host, meta);
    return meta;
  } catch (error) {
    const risk = 'the next start will replay the commands since the last snapshot';
    logger('warn', `stopping without a final snapshot: ${describeThrown(error)}; ${risk}`, {
      event: 'snapshot_failed',
      error,
    });
    return undefined;
  } finally {
    timer.cancel();
    void locked.then((unlock) => unlock());
  }
}

/** A node that always restarts before it reaches a snapshot threshold has no other chance to compact its log. */
async function compact({ clock, logger, raft, storage }: FinalHost, meta: SnapshotMeta): Promise<void> {
  raft.snapshotTaken(meta, clock.now());
  try {
    if (raft.firstIndex > 1) await storage.compact(raft.firstIndex - 1);
  } catch (error) {
    logger('warn', `cannot compact the log: ${describeThrown(error)}`, { event: 'compaction_failed', error });
  }
}
