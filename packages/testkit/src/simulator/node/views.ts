import type { Entry } from '@raft/core';
import { kindOf } from '../../scenario/node.js';
import { viewEntry } from '../../scenario/view.js';
import type { ClusterView, EntryView, NodeView } from '../../scenario/view.js';
import type { NodeMember } from './cluster/member.js';
import type { Flight } from '../shared/links.js';
import type { Network } from './cluster/network.js';

/**
 * Reports a view of the simulated cluster after each change. A run produces thousands of views, so they share unchanged
 * data.
 */
export class Views {
  readonly #members: readonly NodeMember[];
  readonly #network: Network;
  readonly #report: (view: ClusterView) => void;
  readonly #flights = new Set<Flight>();
  readonly #envelopes = new WeakMap<Flight, ClusterView['messages']>();
  readonly #entries = new WeakMap<Entry, EntryView>();
  readonly #keys = new WeakMap<NodeView, string>();
  #last: ClusterView | undefined;
  #sent = 0;

  constructor(members: readonly NodeMember[], network: Network, report: (view: ClusterView) => void) {
    this.#members = members;
    this.#network = network;
    this.#report = report;
    network.flights = this.#flights;
  }

  look(now: number): void {
    const last = this.#last;
    const nodes = reuse(
      last?.nodes,
      this.#members.map((member, position) => this.#node(member, last?.nodes[position])),
    );
    const messages = reuse(
      last?.messages,
      [...this.#flights].flatMap((flight) => this.#envelopesOf(flight)),
    );
    const cuts = reuse(last?.cuts, this.#network.cuts);
    if (nodes === last?.nodes && messages === last.messages && cuts === last.cuts) return;
    this.#last = { now, nodes, messages, cuts, parked: [], lost: [], reads: [], refusal: undefined };
    this.#report(this.#last);
  }

  #node(member: NodeMember, before: NodeView | undefined): NodeView {
    const { id, disk, status: reported } = member;
    const status = reported?.state === 'running' ? reported : undefined;
    const content = status === undefined ? disk.durable : disk.written;
    const { term, votedFor, commitIndex } = status ?? content.hardState;
    const { voters, outgoing, learners } = status?.membership ?? content.configuration();
    const rest: Omit<NodeView, 'log'> = {
      id,
      term,
      votedFor,
      commitIndex,
      leaderId: status?.leaderId,
      appliedIndex: status?.appliedIndex ?? 0,
      state: reported === undefined ? 'down' : member.isUp && !member.isRunning ? 'paused' : 'up',
      disk: disk.isFull ? 'full' : disk.isStalled ? 'stalled' : 'works',
      role: status === undefined || status.role === 'learner' ? 'follower' : status.role,
      followers: status?.peers.map((peer) => ({ id: peer.id, matchIndex: peer.matchIndex })) ?? [],
      compactedTo: content.base.index,
      configuration: { voters, outgoing, learners },
      deadline: undefined,
    };
    // Logs that end in the same entry are the same (paper, section 5.3).
    const key = JSON.stringify([rest, content.lastIndex, content.termAt(content.lastIndex)]);
    if (before !== undefined && this.#keys.get(before) === key) return before;
    const view = {
      ...rest,
      log: reuse(
        before?.log,
        content.entries.map((entry) => this.#entry(entry)),
      ),
    };
    this.#keys.set(view, key);
    return view;
  }

  #entry(entry: Entry): EntryView {
    return this.#entries.getOrInsertComputed(entry, viewEntry);
  }

  #envelopesOf(flight: Flight): ClusterView['messages'] {
    return this.#envelopes.getOrInsertComputed(flight, () =>
      flight.messages.map((message) => ({ id: ++this.#sent, message, kind: kindOf(message) })),
    );
  }
}

function reuse<T>(before: readonly T[] | undefined, now: readonly T[]): readonly T[] {
  return before?.length === now.length && now.every((item, position) => item === before[position]) ? before : now;
}
