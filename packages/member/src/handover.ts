import type { Logger } from '@raft/core';
import { recordElapsedTime } from '@raft/kv/internal';
import type { Autopilot } from './autopilot/shared/api.js';
import type { MemberNode } from './options.js';

export interface HandoverOptions {
  /** With discovery, gives up the membership too. */
  readonly leave?: boolean | undefined;
  /** Keeps the vote, because another process is about to start the same node. */
  readonly restarting?: boolean | undefined;
  /** The timeout for handing over the vote. Default: ten times the maximum election timeout. */
  readonly timeoutMs?: number | undefined;
}

const maxTransferMs = 3000;

/** Passes a stopping node's leadership and, with discovery, its vote to the other members. */
export class Handover {
  readonly #node: MemberNode;
  readonly #autopilot: Autopilot | undefined;
  readonly #onFailure: (error: unknown) => void;
  readonly #transferMs: number;
  /** The leadership transfer in progress. */
  #transfer: Promise<void> | undefined;

  constructor(node: MemberNode, autopilot: Autopilot | undefined, electionTimeoutMs: number, logger: Logger) {
    this.#node = node;
    this.#autopilot = autopilot;
    this.#transferMs = Math.min(2 * electionTimeoutMs, maxTransferMs);
    /** @event transfer_failed A stopping leader could not transfer leadership. */
    // This is expected when all members stop together. Any that remain elect a leader.
    this.#onFailure = (error) => logger('info', 'leadership transfer failed', { event: 'transfer_failed', error });
  }

  /** Starts the handover. The node keeps serving its clients until {@link finish} is called. */
  begin(leave: boolean): void {
    if (this.#autopilot === undefined) void this.#transferLeadership();
    else this.#autopilot.beginHandOver({ leave });
  }

  /** Call this after the last write, whether or not {@link begin} was called. Never rejects. */
  async finish({ leave, restarting, timeoutMs }: HandoverOptions): Promise<void> {
    await recordElapsedTime(this.#node);
    // The node may have been elected again since `begin`.
    if (this.#autopilot === undefined || restarting === true) return this.#transferLeadership();
    return this.#autopilot.handOver({ leave, timeoutMs });
  }

  /** Transfers leadership, so that the other voters do not have to wait for an election timeout. */
  async #transferLeadership(): Promise<void> {
    const { id, role, membership } = this.#node.status();
    if (role === 'leader' && membership.voters.some((voter) => voter !== id)) {
      this.#transfer ??= this.#node
        .transferLeadership(undefined, { timeoutMs: this.#transferMs })
        .catch(this.#onFailure)
        .finally(() => (this.#transfer = undefined));
    }
    await this.#transfer;
  }
}
