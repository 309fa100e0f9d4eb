import type { Message, NodeId } from '@raft/core';
import type { World } from '../cluster/member.js';
import type { NetworkWatcher } from '../cluster/network.js';
import { countRejection } from '../../shared/coverage.js';
import { describeMessage } from '../../shared/trace.js';

/** Checks and counts the messages between nodes. */
export class Traffic implements NetworkWatcher {
  readonly #world: World;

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
}
