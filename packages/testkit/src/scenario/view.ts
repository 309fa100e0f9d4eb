import { EntryType } from '@raft/core';
import type { Configuration, Entry, LogIndex, NodeId, Term } from '@raft/core';
import type { Raft } from '@raft/core/consensus';
import type { Disk } from '../simulator/core/disk.js';
import type { Host } from '../simulator/core/host.js';
import type { ScriptedCluster } from './cluster.js';
import type { Envelope } from './network.js';

/** The state of a cluster at one point in time, as plain data for visualization. */
export interface ClusterView {
  /** In milliseconds. */
  readonly now: number;
  readonly nodes: readonly NodeView[];
  /** Messages in flight, oldest first. */
  readonly messages: readonly Envelope[];
  /** Messages that are held back until a command releases them. */
  readonly parked: readonly Envelope[];
  /** Messages lost since the previous view. */
  readonly lost: readonly Envelope[];
  /** Links that are cut, such as `1->2`. */
  readonly cuts: readonly string[];
  readonly reads: readonly ReadView[];
  /** Why the last command, change or transfer was rejected; undefined if it was not. */
  readonly refusal: string | undefined;
}

export interface ReadView {
  readonly name: string;
  readonly state: 'waiting' | 'answered' | 'refused';
}

export interface NodeView {
  readonly id: NodeId;
  /** While the node is `down`, the other fields reflect the contents of its disk. */
  readonly state: 'up' | 'paused' | 'down';
  readonly disk: 'works' | 'stalled' | 'full';
  readonly role: Raft['role'];
  readonly term: Term;
  readonly votedFor: NodeId | undefined;
  readonly leaderId: NodeId | undefined;
  /** Index of the last compacted entry, or 0 if the log has not been compacted. */
  readonly compactedTo: LogIndex;
  /** The entries after `compactedTo`. */
  readonly log: readonly EntryView[];
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** On a leader: the last entry that each follower has acknowledged as durable and equal to the leader's. */
  readonly followers: readonly { readonly id: NodeId; readonly matchIndex: LogIndex }[];
  /** When the node's next timer fires, on the same clock as `ClusterView.now`. Undefined if no timer is set. */
  readonly deadline: number | undefined;
  readonly configuration: Pick<Configuration, 'voters' | 'outgoing' | 'learners'>;
}

export interface EntryView {
  readonly index: LogIndex;
  readonly term: Term;
  readonly type: 'empty' | 'command' | 'configuration' | 'session';
  /** The command, if it is text. */
  readonly text: string;
}

export function viewCluster(cluster: ScriptedCluster): ClusterView {
  const { now, network } = cluster;
  return {
    now,
    nodes: cluster.allIds.map((id) => {
      const host = cluster.ids.includes(id) ? cluster.node(id) : undefined;
      const [isPaused, isStalled] = [cluster.isPaused(id), cluster.frozen.has(id)];
      return viewNode({ id, disk: cluster.disk(id), host, isPaused, isStalled, deadline: host?.raft.deadline });
    }),
    messages: [...network.inFlight],
    parked: [...network.parked],
    lost: [...network.lost],
    cuts: network.cuts,
    reads: cluster.readNames.map((name) => ({ name, state: viewRead(cluster, name) })),
    refusal: cluster.refusal,
  };
}

export function viewRead({ reads }: ScriptedCluster, name: string): ReadView['state'] {
  if (!reads.has(name)) return 'waiting';
  return reads.get(name) === undefined ? 'refused' : 'answered';
}

/** A node of a scenario, or of the simulator's core level. */
interface ViewedNode {
  readonly id: NodeId;
  readonly disk: Disk;
  /** Undefined while the node is down. */
  readonly host: Host | undefined;
  readonly isPaused: boolean;
  readonly isStalled: boolean;
  readonly deadline: number | undefined;
}

/**
 * Builds the view of a node. Unchanged parts are shared with `before`, because a simulated run has thousands of views.
 */
export function viewNode({ id, disk, host, isPaused, isStalled, deadline }: ViewedNode, before?: NodeView): NodeView {
  const raft = host?.raft;
  const { term, votedFor, commitIndex } = raft ?? disk.hardState;
  return {
    id,
    state: host === undefined ? 'down' : isPaused ? 'paused' : 'up',
    disk: disk.isFull ? 'full' : isStalled ? 'stalled' : 'works',
    role: raft?.role ?? 'follower',
    term,
    votedFor,
    leaderId: raft?.leaderId,
    compactedTo: raft === undefined ? disk.base.index : raft.firstIndex - 1,
    log: host === undefined ? disk.entries.map(viewEntry) : viewLog(host, before?.log ?? []),
    commitIndex,
    appliedIndex: host?.appliedIndex ?? 0,
    configuration: raft?.configuration ?? disk.configuration(),
    followers:
      raft?.role === 'leader' ? [...raft.progress].map(([peer, { matchIndex }]) => ({ id: peer, matchIndex })) : [],
    deadline: raft === undefined || deadline === Number.POSITIVE_INFINITY ? undefined : deadline,
  };
}

function viewLog({ raft, disk }: Host, before: readonly EntryView[]): readonly EntryView[] {
  const { firstIndex, lastIndex } = raft;
  const isKept = ({ index, term }: EntryView): boolean => index >= firstIndex && raft.termAt(index) === term;
  const keptTo = before.findLastIndex(isKept) + 1;
  if (before[0]?.index === firstIndex && before.length === keptTo && before.at(-1)?.index === lastIndex) return before;
  const log = before.slice(0, keptTo).filter(({ index }) => index >= firstIndex);
  for (let index = (log.at(-1)?.index ?? firstIndex - 1) + 1; index <= lastIndex; index++) {
    const entry = raft.cachedEntries(index, index, 1)?.[0] ?? disk.entry(index);
    if (entry !== undefined) log.push(viewEntry(entry));
  }
  return log;
}

const types: Readonly<Record<EntryType, EntryView['type']>> = {
  [EntryType.empty]: 'empty',
  [EntryType.command]: 'command',
  [EntryType.configuration]: 'configuration',
  [EntryType.session]: 'session',
  [EntryType.sessionCommand]: 'command',
};

/** Returns an empty string for binary data, such as the simulator's commands. */
function textOf(data: Uint8Array): string {
  const text = new TextDecoder().decode(data);
  return /[\p{Cc}\uFFFD]/u.test(text) ? '' : text;
}

export const viewEntry = ({ index, term, type, data }: Entry): EntryView => ({
  index,
  term,
  type: types[type],
  text: type === EntryType.command ? textOf(data) : '',
});
