import { membersOf } from '../consensus/configuration.js';
import type {
  Effects,
  Laggard,
  MissingVotes,
  Outpaced,
  ReplicationStall,
  RevertedMember,
  SlowHeartbeat,
  Stranger,
} from '../consensus/effects.js';
import type { Raft } from '../consensus/raft.js';
import type { Logger } from '../logger.js';
import { describeWipe } from '../util/remedies.js';
import { describeSuggestion } from '../util/suggestion.js';
import type { Suggestion } from '../util/suggestion.js';
import type { Configuration, GroupId, LogIndex, NodeId } from '../types.js';
import type { EventEmitter } from './event-emitter.js';

/** Maximum number of nodes from other clusters to remember, so that each is logged only once. */
const MAX_FOREIGN_NODES = 100;

/** Write latency is a moving average that rises gradually. Log it again only after it grows by this factor. */
const RELOG_FACTOR = 1.25;

/** Reports rare conditions that may need operator action. Each is logged when it starts, and some also emit events. */
export class Incidents {
  readonly #id: NodeId;
  readonly #logger: Logger;
  readonly #groupId: GroupId;
  readonly #events: EventEmitter;
  readonly #isManaged: () => boolean;
  readonly #foreignNodes = new Set<string>();
  /** Whether a committed configuration has removed this node. */
  isRemoved = false;
  isDiskFull = false;
  /** The last logged write latency in milliseconds; undefined while the disk is fast enough. */
  #slowWriteMs: number | undefined;
  /** The last known reason why there is no leader. Cleared once a leader is known. */
  noLeaderReason: string | undefined;
  /** Whether this node has known a leader since it started. */
  hasKnownLeader = false;
  #hasReportedResultCodec = false;
  #isApplyStalled = false;
  /** The heartbeat interval that was last logged as too long, and whether the leader overrode it. */
  #slowHeartbeat = '';
  #isReplicationStalled = false;

  /** `isManaged` returns whether membership is automatic. */
  constructor(id: NodeId, groupId: GroupId, logger: Logger, events: EventEmitter, isManaged: () => boolean) {
    this.#isManaged = isManaged;
    this.#id = id;
    this.#groupId = groupId;
    this.#logger = logger;
    this.#events = events;
  }

  configurationChanged(configuration: Configuration): void {
    if (membersOf(configuration).has(this.#id)) this.isRemoved = false;
  }

  /** Reports the incidents of one step of the Raft core. */
  report(effects: Effects, raft: Raft): void {
    const { wiped, removed, missingVotes, diskFull, founding, suggestion, founded, demoted, strangers, laggards } =
      effects;
    if (raft.leaderId !== undefined) {
      this.noLeaderReason = undefined;
      this.hasKnownLeader = true;
    }
    this.#reportDiskSpeed(raft);
    this.#reportReplication(effects.replicationStall, raft);
    if (effects.outpaced !== undefined) this.#reportOutpaced(effects.outpaced);
    if (effects.slowHeartbeat !== undefined) this.#reportSlowHeartbeat(effects.slowHeartbeat);
    effects.reverted?.forEach((member) => this.#reportReverted(member));
    if (founding !== undefined) {
      this.noLeaderReason = founding;
      /**
       * @event bootstrap_waiting An empty node is [waiting for the other
       * `peers`](docs/operations/membership.md#empty-founders), without a time limit. Follow the advice in the message.
       */
      this.#logger('warn', founding, { event: 'bootstrap_waiting', ...(suggestion && { suggestion }) });
    }
    /**
     * @event new_cluster {warn} The founding members formed an empty cluster. Unless this is the first start, the
     * earlier data is lost: restore a backup, and [use permanent
     * directories](docs/operations/deploying-an-application.md#switch-to-permanent-directories). `joinCluster` logs
     * this as a warning with `NODE_ENV=production`.
     */
    if (founded === true) this.#logger('info', 'formed a new cluster with no data', { event: 'new_cluster' });
    if (missingVotes !== undefined) this.#reportMissingVotes(missingVotes);
    if (demoted !== undefined) {
      const message = `demoted node ${demoted}: it is not responding, so this node continues as the only voter`;
      /**
       * @event only_voter One of two ephemeral voters stopped responding, so the leader continues alone. Start another
       * instance.
       */
      this.#logger('warn', message, { event: 'only_voter' });
    }
    // The autopilot knows whether another cluster is a problem, or a survivor that is about to join this one.
    if (!this.#isManaged()) for (const node of strangers) this.#reportForeignNode(node, raft.clusterUuid);
    for (const laggard of laggards) this.#reportLaggard(laggard);
    for (const id of wiped) {
      /**
       * @event peer_wiped A member returned without its data, and cannot vote until it catches up. Check that its
       * volume is persistent.
       */
      this.#logger('warn', `node ${id} has lost its data, so its votes and acknowledgments are not counted`, {
        event: 'peer_wiped',
      });
      this.#events.emit('wiped', { id });
    }
    // A voter may report the removal before this node's own log confirms it.
    if (removed !== undefined && !this.isRemoved) {
      this.isRemoved = true;
      const message = `entry ${removed} removed this node from the cluster`;
      /** @event removed This node is no longer a member. Stop it. */
      // A managed node has either asked to leave or joins again.
      if (this.#isManaged()) this.#logger('info', message, { event: 'removed' });
      else this.#logger('warn', `${message}; it is safe to stop it`, { event: 'removed' });
      this.#events.emit('removed', { index: removed });
    }
    if (diskFull !== undefined) this.#reportDiskSpace(diskFull);
  }

  reportApply(isStalled: boolean, appliedIndex: LogIndex, awaitsSnapshot: boolean): void {
    if (isStalled === this.#isApplyStalled) return;
    this.#isApplyStalled = isStalled;
    /** @event apply_resumed The state machine applies entries again after `apply_stalled`. */
    if (!isStalled)
      return this.#logger('info', 'the state machine is applying entries again', { event: 'apply_resumed' });
    const [work, remedy] = awaitsSnapshot
      ? [
          'its snapshot or digest has kept commands waiting for',
          '; set hasIsolatedSnapshots if it uses a point-in-time view',
        ]
      : ['applying a batch or restoring a snapshot is taking', ''];
    /**
     * @event apply_stalled The state machine's `apply` or `restore` is [slow or
     * hanging](docs/library/handwritten-state-machines.md#when-apply-hangs-or-throws).
     */
    this.#logger(
      'warn',
      `the state machine is stalled after index ${appliedIndex}: ${work} longer than an election timeout, so this node leads only if no other voter can${remedy}; if a method awaits its own node, call this.query instead`,
      { event: 'apply_stalled' },
    );
  }

  /** Warns once about a `resultCodec` that throws or is missing. The compiler detects that only if it sees the concrete type. */
  resultNotKept(failure?: { readonly error: unknown }): void {
    if (this.#hasReportedResultCodec) return;
    this.#hasReportedResultCodec = true;
    const cause =
      failure === undefined ? 'the state machine has no resultCodec' : 'the resultCodec cannot store a result';
    /** @event no_result_codec A retried command cannot return its result. Add or fix the state machine's `resultCodec`. */
    this.#logger(
      'warn',
      `${cause}, so a retried session command fails with RAFT_RESULT_FORGOTTEN instead of returning its result`,
      { event: 'no_result_codec', ...failure },
    );
  }

  #reportReplication(stall: ReplicationStall | undefined, { isReplicationStalled, role }: Raft): void {
    if (stall !== undefined) {
      /**
       * @event replication_stalled The leader [commits nothing](docs/operations/monitoring.md#stalled-replication).
       * Check the followers' disks and the network's MTU.
       */
      this.#logger(
        'error',
        `this leader has committed nothing for ${Math.round(stall.waitedMs)} ms, because these voters do not acknowledge its entries: ${stall.voters.join(', ')}; check their disks, this log for message_too_large, and whether the network drops large packets (MTU); if this node's link is at fault, stop this node so that another can lead`,
        { event: 'replication_stalled' },
      );
    } else if (this.#isReplicationStalled && !isReplicationStalled && role === 'leader') {
      /** @event replication_resumed The leader commits entries again after `replication_stalled`. */
      this.#logger('info', 'this leader is committing entries again', { event: 'replication_resumed' });
    }
    this.#isReplicationStalled = isReplicationStalled;
  }

  #reportOutpaced({ target, writeMs, commitMs }: Outpaced): void {
    /**
     * @event leader_disk_slow The leader [hands over](docs/operations/monitoring.md#slow-disks) because of its slow disk.
     */
    this.#logger(
      'warn',
      `transferring leadership to node ${target} because this node's disk is slow: a synced write takes ${Math.round(writeMs)} ms, but the followers commit it in ${Math.round(commitMs)} ms`,
      { event: 'leader_disk_slow' },
    );
  }

  #reportSlowHeartbeat({ id, configuredMs, timeoutMs, intervalMs }: SlowHeartbeat): void {
    const key = `${configuredMs} ${intervalMs !== undefined}`;
    if (key === this.#slowHeartbeat) return;
    this.#slowHeartbeat = key;
    const problem =
      intervalMs === undefined
        ? `node ${id} started an election ${Math.round(timeoutMs)} ms after it acknowledged a heartbeat, so its election timeout may be too short for this leader's heartbeat interval of ${configuredMs} ms`
        : `sending heartbeats every ${intervalMs} ms instead of ${configuredMs} ms, because node ${id} reports an election timeout of ${timeoutMs} ms`;
    const advice = `lower the heartbeat interval, or restart every member with an election timeout of at least ${2 * configuredMs} ms`;
    /**
     * @event heartbeat_too_slow The leader's heartbeat interval is [too long for a follower's election
     * timeout](docs/operations/monitoring.md#members-with-different-timeouts).
     */
    this.#logger('warn', `${problem}; ${advice}`, { event: 'heartbeat_too_slow' });
  }

  #reportReverted({ id, acknowledgedIndex, keptIndex }: RevertedMember): void {
    /**
     * @event peer_reverted A member [lost entries that it had
     * acknowledged](docs/operations/membership.md#reverted-members). Find the cause before it affects another member.
     */
    this.#logger(
      'error',
      `node ${id} has lost entries ${keptIndex + 1} to ${acknowledgedIndex} after acknowledging them: it runs on an older copy of its data, such as a reverted VM snapshot, or its disk ignores fsync; this leader resends them, but the same fault can lose acknowledged writes`,
      { event: 'peer_reverted' },
    );
  }

  #reportLaggard({ id, why, pauseMs }: Laggard): void {
    const cause =
      why === 'stuck'
        ? 'it has stopped making progress (check its disk and its connection)'
        : 'the log grows faster than it can follow (check the node, reduce the write load, or raise retainedBytes)';
    /**
     * @event peer_lagging A follower is [not catching up](docs/library/storage.md#followers-that-do-not-catch-up).
     */
    this.#logger(
      'warn',
      `node ${id} is not catching up: ${cause}; the entries it needs are being compacted, and its next snapshot is delayed by ${Math.round(pauseMs)} ms`,
      { event: 'peer_lagging' },
    );
  }

  #reportDiskSpace(isFull: boolean): void {
    this.isDiskFull = isFull;
    if (isFull) {
      /**
       * @event disk_full The disk is full, so this node stores no writes. [Free some
       * space](docs/operations/troubleshooting.md#the-disk-is-full).
       */
      this.#logger('error', 'the disk is full; writes are suspended until you free some space or inodes', {
        event: 'disk_full',
      });
    } else {
      /** @event disk_free The disk has free space again after `disk_full`. */
      this.#logger('info', 'the disk has free space again', { event: 'disk_free' });
    }
    this.#events.emit('diskFull', { full: isFull });
  }

  #reportDiskSpeed({ stretchedTimeoutMs, writeMs = 0 }: Pick<Raft, 'stretchedTimeoutMs' | 'writeMs'>): void {
    const loggedMs = this.#slowWriteMs;
    if (stretchedTimeoutMs === undefined) {
      this.#slowWriteMs = undefined;
      /** @event disk_fast Write latency is back to normal after `disk_slow`. */
      if (loggedMs !== undefined) this.#logger('info', 'disk write latency is back to normal', { event: 'disk_fast' });
      return;
    }
    if (loggedMs !== undefined && writeMs < RELOG_FACTOR * loggedMs) return;
    this.#slowWriteMs = writeMs;
    /**
     * @event disk_slow Slow writes extended the election timeout, to at most ten times its setting. Check the disk and
     * the CPU load.
     */
    this.#logger(
      'warn',
      `the disk is slow or the CPU is busy: a synced write takes ${Math.round(writeMs)} ms, so the election timeout is extended to ${Math.round(stretchedTimeoutMs)} ms`,
      { event: 'disk_slow' },
    );
  }

  #reportMissingVotes({ silent, refused, wiped, unverified }: MissingVotes): void {
    const missing = [
      ...silent.map((id) => `${id} is not responding`),
      ...refused.map(
        (id) => `${id} denied its vote (it may have a newer log, follow a leader, or prefer another candidate)`,
      ),
      ...wiped.map(
        (id) => `the vote of ${id} does not count because its storage was replaced and it may have voted before`,
      ),
    ];
    this.noLeaderReason = `cannot elect a leader: ${missing.join(', ')}`;
    if (unverified !== undefined)
      this.noLeaderReason += `; the cluster has not recorded the storage of ${unverified.join(', ')} yet and cannot rule out a lost disk, so start the missing voters (empty and set to join, if their data is lost)`;
    /**
     * @event no_leader Elections keep failing. Restart or reconnect the listed voters, or see [a lost
     * majority](docs/operations/backups.md#recover-from-a-lost-majority).
     */
    if (wiped.length === 0) return this.#logger('warn', this.noLeaderReason, { event: 'no_leader' });
    const advice = `${this.noLeaderReason}; if the old storage is permanently lost, start a new cluster from the data on this node with`;
    const suggestion: Suggestion = { advice, program: 'raft-server', args: ['storage', 'recover'] };
    this.#logger('warn', describeSuggestion(suggestion), { event: 'no_leader', suggestion });
  }

  #reportForeignNode({ id, clusterUuid }: Stranger, ownUuid: string): void {
    const key = `${id} ${clusterUuid}`;
    if (this.#foreignNodes.has(key)) return;
    if (this.#foreignNodes.size >= MAX_FOREIGN_NODES) this.#foreignNodes.clear();
    this.#foreignNodes.add(key);
    const message = `dropping messages from node ${id}: it belongs to another cluster (${clusterUuid})`;
    // Both sides log this, and neither knows which of them is stale.
    const subject =
      ownUuid === ''
        ? 'to add this node to that cluster'
        : 'decide which cluster to keep, and for each node of the other';
    this.#logger('error', `${message}; ${subject}, ${describeWipe(this.#groupId)}`, { event: 'other_cluster' });
  }
}
