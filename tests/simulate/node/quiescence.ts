import type { AppendEntries, NodeId, Term } from '@raft/core';
import type { NodeMember, World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';

/** Number of missing heartbeats after which a leader counts as quiescent. */
const SILENT_HEARTBEATS = 3;

/** Derives from the heartbeats which leaders are quiescent, and counts how their quiescence ends. */
export class Quiescence {
  readonly counts = { rests: 0, leadersLostAtRest: 0 };
  readonly #world: World;
  readonly #lastHeartbeats = new Map<NodeId, { readonly at: number; readonly term: Term; readonly quiesce: boolean }>();

  constructor(world: World) {
    this.#world = world;
  }

  heartbeat(id: NodeId, { term, quiesce }: AppendEntries): void {
    if (this.#isQuiescent(id, term)) this.counts.rests++;
    this.#lastHeartbeats.set(id, { at: this.#world.agenda.now, term, quiesce });
  }

  interrupting({ id, status }: NodeMember): void {
    if (status?.role === 'leader' && this.#isQuiescent(id, status.term)) this.counts.leadersLostAtRest++;
  }

  /**
   * Whether the leader of the term announced in its last heartbeat that it quiesces, and has been silent for several
   * intervals since.
   */
  #isQuiescent(id: NodeId, term: Term): boolean {
    const last = this.#lastHeartbeats.get(id);
    if (last?.term !== term || !last.quiesce) return false;
    const { agenda, profile } = this.#world;
    return agenda.now - last.at > SILENT_HEARTBEATS * profile.node.heartbeatIntervalMs;
  }
}
