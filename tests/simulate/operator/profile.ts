import type { PlannedFault } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';

/** The settings of one run. */
export interface OperatorProfile {
  readonly founders: number;
  /** The round trip to and from a distant machine. */
  readonly roundTripMs: number;
  /** The share of machines that are distant. The others are 1 ms apart. */
  readonly distantShare: number;
  /** The average fsync latency of a slow disk. About half of the disks are slow. */
  readonly syncMs: number;
  /** How long a storage backend takes to open. The node already listens meanwhile. */
  readonly openMs: number;
  /** The share of servers that listen on all interfaces. */
  readonly wildcardShare: number;
  /** The time between two writes of the application. Undefined: only the checks write. */
  readonly writeGapMs: number | undefined;
  /** Undefined: the default, which no run reaches. */
  readonly snapshotThresholdEntries: number | undefined;
  /** Whether messages hold only a few entries, so that a short log takes as many round trips as a long one. */
  readonly hasSmallMessages: boolean;
  readonly quiesce: boolean;
  readonly bootstrapFromClock?: boolean | undefined;
  /** How long after the others some founders start. Undefined: all start together. */
  readonly lateMs?: number | undefined;
  /** How long members with data stays down after the run has emptied other disks. Undefined: it empties none at its end. */
  readonly absenceMs?: number | undefined;
  /** Set only by tests: a sole founder has `isNew`, so it adds voters without a restart that lists their addresses. */
  readonly isNew?: boolean;
  /** Set only by tests: the slip of every change that has no outage, and the kind of every outage. */
  readonly slip?: string;
  readonly outage?: string;
  /** The procedures, each after a pause of `atMs`. They are called faults, because the batch runner shrinks this list. */
  readonly faults: readonly PlannedFault[];
}
