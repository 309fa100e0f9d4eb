import { EntryType } from '@raft/core';
import type { Configuration, Entry, LogIndex, NodeId, Term } from '@raft/core';
import type { Raft } from '@raft/core/consensus';
import type { ScriptedCluster } from './cluster.js';
import type { Envelope } from './network.js';

/** A cluster at one moment, as plain data, for programs that show it. */
export interface ClusterView {
  /** In milliseconds. */
  readonly now: number;
  readonly nodes: readonly NodeView[];
  /** Messages on their way, the oldest first. */
  readonly messages: readonly Envelope[];
  /** Messages that are held back until a command releases them. */
  readonly parked: readonly Envelope[];
  /** Messages that have not arrived since the view before. */
  readonly lost: readonly Envelope[];
  /** Links that carry nothing, such as `1->2`. */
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
  /** While it is `down`, the other fields show the content of its disk. */
  readonly state: 'up' | 'paused' | 'down';
  readonly disk: 'works' | 'stalled' | 'full';
  readonly role: Raft['role'];
  readonly term: Term;
  readonly votedFor: NodeId | undefined;
  readonly leaderId: NodeId | undefined;
  /** Index of the last entry that only the snapshot has; 0 if there is none. */
  readonly compactedTo: LogIndex;
  /** The entries after that. */
  readonly log: readonly EntryView[];
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** On a leader: the last entry that each follower has acknowledged as durable and equal to the leader's. */
  readonly followers: readonly { readonly id: NodeId; readonly matchIndex: LogIndex }[];
  /** When the node acts by itself, on the clock of `ClusterView.now`; undefined: never. */
  readonly deadline: number | undefined;
  readonly configuration: Pick<Configuration, 'voters' | 'outgoing' | 'learners'>;
}

export interface EntryView {
  readonly index: LogIndex;
  readonly term: Term;
  readonly type: 'empty' | 'command' | 'configuration' | 'session';
  /** The command, if it is a text. */
  readonly text: string;
}

export function viewCluster(cluster: ScriptedCluster): ClusterView {
  const { now, network } = cluster;
  return {
    now,
    nodes: cluster.allIds.map((id) => viewNode(cluster, id)),
    messages: [...network.inFlight],
    parked: [...network.parked],
    lost: [...network.lost],
    cuts: network.cuts,
    reads: cluster.readNames.map((name) => ({ name, state: viewRead(cluster, name) })),
    refusal: cluster.refusal,
  };
}

function viewRead({ reads }: ScriptedCluster, name: string): ReadView['state'] {
  if (!reads.has(name)) return 'waiting';
  return reads.get(name) === undefined ? 'refused' : 'answered';
}

function viewNode(cluster: ScriptedCluster, id: NodeId): NodeView {
  const { durable, isFrozen, isFull } = cluster.disk(id);
  const disk = isFull ? 'full' : isFrozen ? 'stalled' : 'works';
  if (!cluster.ids.includes(id)) {
    const { hardState, base, entries } = durable;
    return {
      id,
      state: 'down',
      disk,
      role: 'follower',
      leaderId: undefined,
      deadline: undefined,
      appliedIndex: 0,
      term: hardState.term,
      votedFor: hardState.votedFor,
      commitIndex: hardState.commitIndex,

      compactedTo: base.index,
      log: entries.map(viewEntry),
      configuration: durable.configuration(),
      followers: [],
    };
  }
  const { raft, appliedIndex } = cluster.node(id);
  const { role, term, votedFor, leaderId, commitIndex, configuration } = raft;
  const log: EntryView[] = [];
  for (let index = raft.firstIndex; index <= raft.lastIndex; index++) {
    const entry = raft.cachedEntries(index, index, 1)?.[0] ?? durable.entry(index);
    if (entry !== undefined) log.push(viewEntry(entry));
  }
  return {
    id,
    state: cluster.isPaused(id) ? 'paused' : 'up',
    disk,
    role,
    term,
    votedFor,
    leaderId,
    compactedTo: raft.firstIndex - 1,
    log,
    commitIndex,
    appliedIndex,
    configuration,
    followers: role === 'leader' ? [...raft.progress].map(([peer, { matchIndex }]) => ({ id: peer, matchIndex })) : [],
    deadline: raft.deadline === Number.POSITIVE_INFINITY ? undefined : raft.deadline,
  };
}

const types: Readonly<Record<EntryType, EntryView['type']>> = {
  [EntryType.empty]: 'empty',
  [EntryType.command]: 'command',
  [EntryType.configuration]: 'configuration',
  [EntryType.session]: 'session',
  [EntryType.sessionCommand]: 'command',
};

/** Empty for bytes that are no text, such as those of the simulator. */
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
