import { ProposalDroppedError, TimeoutError, UnknownOutcomeError } from '../../../errors.js';
import type { CallOptions } from '../../api.js';
import type { Task } from '../../calls/task.js';
import type { ResolvedOptions } from '../../options/resolve-options.js';

const MAX_ATTEMPTS = 5;
/** Session ids are log indexes, which never get this large. */
const FIRST_MARKER = 2 ** 52;

export interface MarkersHost {
  readonly options: ResolvedOptions;
  /** Proposes the entry that closes the session with this id. */
  proposeMarker(marker: number, options: CallOptions): Promise<unknown>;
}

/**
 * A marker lets all members look at their state at one log index, without pausing writes. The caller first sends it to
 * every member, and then commits an entry that contains it. The entry closes a session that cannot exist, so it is a
 * no-op, which every release can apply safely.
 */
export class Markers {
  readonly #host: MarkersHost;
  #next: number | undefined;

  constructor(host: MarkersHost) {
    this.#host = host;
  }

  create(): number {
    this.#next ??= FIRST_MARKER + Math.floor(this.#host.options.random() * 2 ** 48);
    return this.#next++;
  }

  /**
   * Commits the marker, or returns the reason why it could not. Retrying is safe, because all members compute their
   * digests at the first copy of the marker.
   */
  async commit(marker: number, { signal, sleep }: Task): Promise<string | undefined> {
    const { raft } = this.#host.options;
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#host.proposeMarker(marker, { timeoutMs: 2 * raft.electionTimeoutMs.max, signal });
        return undefined;
      } catch (error) {
        const isRetryable = [UnknownOutcomeError, ProposalDroppedError, TimeoutError].some(
          (type) => error instanceof type,
        );
        if (!isRetryable) throw error;
        if (attempt === MAX_ATTEMPTS) return `node ${raft.id} could not commit an entry; the check needs a quorum`;
      }
      await sleep(raft.heartbeatIntervalMs);
    }
  }
}
