import type { BoundName } from './bounds.js';
import { describeChange } from './describe.js';
import type { Scenario } from './scenarios.js';
import { defaults } from './server.js';
import type { Server } from './server.js';

/** Something that happens to one server. */
export interface Event {
  readonly label: string;
  readonly bound?: BoundName;
  /** Whether the server's disk operations in flight will never complete. */
  readonly cancels?: 'writes' | 'all';
  readonly isPossible?: (server: Server) => boolean;
  readonly run: (server: Server) => unknown;
}

const LONG_AGO = -1e6;
const CLOCK_STEP_MS = defaults.electionTimeoutMs.min / 2 + 10;
const leads = ({ raft }: Server): boolean => raft.role === 'leader';

export const timeout: Event = {
  label: 'reaches its election timeout',
  bound: 'timeouts',
  isPossible: ({ isTimed, isUnaware, now, raft, state }) =>
    state.founding !== undefined
      ? !isUnaware
      : !state.isLeader() && (isTimed ? raft.wakesAt <= now : raft.wakesAt < Infinity),
  run({ now, raft, state }) {
    state.electionDeadline = now;
    raft.tick(now);
  },
};

export const heartbeat: Event = {
  label: 'starts a heartbeat round',
  bound: 'heartbeats',
  isPossible: leads,
  run({ isTimed, now, raft, state }) {
    const leader = state.leader!;
    leader.heartbeatAt = now;
    if (!isTimed) {
      // The leader has waited long enough for silent members, for entries in flight, and for quiescence.
      Object.assign(leader, { since: LONG_AGO }, state.options.quiesce && { idleSince: LONG_AGO });
      if (raft.isQuiescent) leader.callGap = Infinity;
      for (const progress of leader.progress.values()) progress.sentInOrderAt = LONG_AGO;
    }
    raft.tick(now);
  },
};

const quorumTimeout: Event = {
  label: 'has not heard from a quorum for an election timeout',
  bound: 'quorumTimeouts',
  isPossible: leads,
  run({ now, raft, state }) {
    for (const progress of state.leader!.progress.values()) progress.contactAt = LONG_AGO;
    raft.tick(now);
  },
};

export const clockStep: Event = {
  label: `${CLOCK_STEP_MS} ms pass`,
  bound: 'clockSteps',
  run: (server) => server.raft.wake((server.now += CLOCK_STEP_MS)),
};

export const write: Event = {
  label: 'accepts a write',
  bound: 'writes',
  isPossible: ({ raft }) => raft.validateProposal(1) === undefined,
  run: ({ disk, now, raft }) => raft.propose(new TextEncoder().encode(disk.storeId), now),
};

/** The read's ID is the index that it must see, so checking its result needs no further state. */
export const read = (committedIndex: number): Event => ({
  label: 'starts a linearizable read',
  bound: 'reads',
  isPossible: ({ raft }) => raft.leaderId !== undefined,
  run: ({ now, raft }) => raft.read(committedIndex, 'linearizable', now),
});

export const leaseRead: Event = {
  label: 'starts its first lease read',
  bound: 'leaseReads',
  isPossible: ({ state }) => state.leader?.firstLeaseRound === Infinity,
  run: ({ now, raft }) => raft.read(0, 'lease', now),
};

const snapshot: Event = {
  label: 'takes a snapshot',
  bound: 'snapshots',
  isPossible: (server) => server.canTakeSnapshot,
  run: (server) => server.takeSnapshot(),
};

export const crash: Event = {
  label: 'crashes and restarts',
  bound: 'crashes',
  cancels: 'all',
  run: (server) => server.restart(),
};

export const lostDisk: Event = {
  label: 'restarts with an empty disk',
  bound: 'lostDisks',
  cancels: 'all',
  run: (server) => server.loseDisk(),
};

const revert: Event = {
  label: 'restarts from an outdated copy of its disk',
  bound: 'reverts',
  cancels: 'all',
  run: (server) => server.revert(),
};

const corruptSnapshot: Event = {
  label: 'restarts with a corrupt snapshot',
  bound: 'corruptSnapshots',
  cancels: 'all',
  isPossible: ({ disk }) => disk.snapshot !== undefined,
  run(server) {
    server.isSnapshotCorrupt = true;
    server.restart();
  },
};

export const fullDisk: Event = {
  label: 'finds its disk full',
  bound: 'fullDisks',
  cancels: 'writes',
  isPossible: ({ disk }) => (disk.unsynced[0]?.batch.entries.length ?? 0) > 0,
  run: ({ disk, now, raft }) => raft.storageFull(disk.refuse()!, now),
};

const diskRetry: Event = {
  label: 'retries its full disk',
  isPossible: ({ now, state }) => (state.disk.retryAt ?? now) > now,
  run: ({ now, state }) => (state.disk.retryAt = now),
};

const disconnect: Event = {
  label: 'loses the connection to its leader',
  bound: 'disconnects',
  isPossible: ({ raft }) => raft.role === 'follower' && raft.leaderId !== undefined,
  run: ({ now, raft }) => raft.peerDown(raft.leaderId!, now),
};

/** Any node may have had one as an earlier leader. It is short, so that the tolerance ends before a promise does. */
const slowRun: Event = {
  label: 'has run a slow command',
  bound: 'slowRuns',
  run: ({ now, raft }) => raft.ranSlowly(CLOCK_STEP_MS / 4, now),
};

const longRun: Event = {
  label: 'has run a command for a minute',
  bound: 'longRuns',
  run: ({ now, raft }) => raft.ranSlowly(60_000, now),
};

/** The events that the search may start on any one server, except for reads. */
export function eventsOf({ bounds, changes = [], voters }: Scenario): Event[] {
  const membership = changes.map((change): Event => ({
    label: `starts a membership change: ${describeChange(change)}`,
    bound: 'changes',
    isPossible: ({ raft }) => raft.previewMembership(change).refusal === undefined,
    run: ({ now, raft }) => raft.changeMembership(change, now),
  }));
  const transfers = voters.map((target): Event => ({
    label: `transfers leadership to ${target}`,
    bound: 'transfers',
    isPossible: leads,
    run: ({ now, raft }) => raft.transferLeadership(target, now),
  }));
  const timers = [timeout, quorumTimeout, heartbeat, diskRetry];
  const all = [
    write,
    leaseRead,
    ...membership,
    ...transfers,
    snapshot,
    ...timers,
    crash,
    lostDisk,
    revert,
    corruptSnapshot,
    fullDisk,
    disconnect,
    slowRun,
    longRun,
  ];
  return all.filter(({ bound = 'fullDisks' }) => bounds[bound] !== undefined);
}
