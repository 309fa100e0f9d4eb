import type { AppendEntries, Message, NodeId, Term } from '@raft/core';
import type { World } from '../cluster/member.js';
import type { NetworkWatcher } from '../cluster/network.js';
import { countRejection } from '../../shared/coverage.js';
import { describeMessage } from '../../shared/trace.js';

/** Number of missing heartbeats after which a leader counts as quiescent. */
const SILENT_HEARTBEATS = 3;

/** Checks and counts the messages between nodes, and derives from them which leaders are quiescent. */
export class Traffic implements NetworkWatcher {
  readonly #world: World;
  readonly #lastHeartbeats = new Map<NodeId, { readonly at: number; readonly term: Term; readonly quiesce: boolean }>();

  constructor(world: World) {
    this.#world = world;
  }

  sending(from: NodeId, messages: readonly Message[]): void {
    if (this.#world.members.some(({ id, isReplaced }) => isReplaced && id === from)) return;
    const { invariants, coverage } = this.#world;
    invariants.sending(from, messages);
    this.#world.extension?.sending(from, messages);
    const { counts } = coverage;
    for (const message of messages) {
      countRejection(counts, message);
      if (message.type === 'installSnapshot') counts.snapshotPieces++;
      if (message.type === 'installSnapshot' && message.done && this.#avoidsReplay(message)) counts.replaysAvoided++;
      if (message.type === 'appendEntries') this.#heartbeat(from, message);
    }
  }

  delivering(to: NodeId, messages: readonly Message[], bytes: number): void {
    const { trace, agenda } = this.#world;
    trace.fact(messages.length, bytes);
    for (const message of messages) trace.note(agenda.now, () => describeMessage(message, to));
  }

  losing(node: NodeId, peer: NodeId): void {
    const { coverage, trace, agenda } = this.#world;
    coverage.counts.peersLost++;
    trace.note(agenda.now, () => `${node}  lost its connection to ${peer}`);
  }

  /**
   * Whether the leader of the term announced in its last heartbeat that it quiesces, and has been silent for several
   * intervals since.
   */
  isQuiescent(id: NodeId, term: Term): boolean {
    const last = this.#lastHeartbeats.get(id);
    if (last?.term !== term || !last.quiesce) return false;
    const { agenda, profile } = this.#world;
    return agenda.now - last.at > SILENT_HEARTBEATS * profile.node.heartbeatIntervalMs;
  }

  /** Whether an empty member gets a snapshot, although the leader still has the whole log. */
  #avoidsReplay({ from, to }: Message): boolean {
    const log = (id: NodeId) => this.#world.members.find((member) => member.id === id)?.disk.written;
    return this.#world.profile.hasNamedCommands && log(from)?.base.index === 0 && log(to)?.lastIndex === 0;
  }

  #heartbeat(id: NodeId, { term, quiesce }: AppendEntries): void {
    const { coverage, agenda } = this.#world;
    if (this.isQuiescent(id, term)) coverage.counts.rests++;
    this.#lastHeartbeats.set(id, { at: agenda.now, term, quiesce });
  }
}
