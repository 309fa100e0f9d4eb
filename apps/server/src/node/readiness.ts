import type { CallOptions, Logger, NodeStatus } from '@raft/core';

/** Milliseconds that a read may take: most probes wait for a second. */
const readTimeoutMs = 900;
/** Milliseconds between two lines about the progress of a start. */
const progressEveryMs = 5000;
/** Most milliseconds that a start waits for a leader before the server counts as up without one. */
const maxLeaderlessMs = 10_000;

export interface ReadinessHost {
  status(): NodeStatus;
  /** A linearizable read, whose answer does not matter. */
  read(options: CallOptions): Promise<unknown>;
}

/** Finds out by a read whether a server answers reads. After a start it has to apply its log first, which may take long. */
export class Readiness {
  readonly #host: ReadinessHost;
  #check: Promise<string | undefined> | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(host: ReadinessHost) {
    this.#host = host;
  }

  /** Resolves with the reason why no read is answered, or undefined. All who ask at the same time share one read. */
  check(): Promise<string | undefined> {
    this.#check ??= this.#read().finally(() => (this.#check = undefined));
    return this.#check;
  }

  async #read(): Promise<string | undefined> {
    const { state, leaderId } = this.#host.status();
    if (state !== 'running') return 'the node is stopped';
    if (leaderId === undefined) return 'no leader is known';
    try {
      await this.#host.read({ timeoutMs: readTimeoutMs });
      return undefined;
    } catch (error) {
      const { appliedIndex, commitIndex } = this.#host.status();
      const isBehind = appliedIndex < commitIndex;
      const reason = error instanceof Error ? error.message : String(error);
      return isBehind ? `entry ${appliedIndex} of ${commitIndex} is applied` : reason;
    }
  }

  /**
   * Logs once when reads are answered, and until then how far the log is applied. Calls `up` once: at the first answered
   * read, or with what the node waits for if only others can help it. A script that adds this node, or starts the next
   * one, only after `up` would otherwise wait for ever.
   */
  announce(logger: Logger, electionTimeoutMs: number, up: (waitsFor: string | undefined) => void): void {
    const start = performance.now();
    const leaderlessMs = Math.min(3 * electionTimeoutMs, maxLeaderlessMs);
    let [saidAt, busyAt, isUp] = [start, start, false];
    const upOnce = (waitsFor?: string): void => {
      if (!isUp) up(waitsFor);
      isUp = true;
    };
    const look = async (): Promise<void> => {
      const reason = await this.check();
      if (this.#timer === undefined) return;
      const now = performance.now();
      if (reason === undefined) {
        upOnce();
        return logger('info', 'ready: reads are answered', { event: 'ready', afterMs: Math.round(now - start) });
      }
      const { appliedIndex, commitIndex, leaderId, membership } = this.#host.status();
      const isReplaying = appliedIndex < commitIndex;
      if (isReplaying) busyAt = now;
      else if (leaderId !== undefined) {
        if (now >= busyAt + maxLeaderlessMs) upOnce('a leader that confirms reads in time');
      } else if (membership.voters.length === 0) upOnce('a cluster to add it');
      else if (now >= busyAt + leaderlessMs) upOnce('a leader');
      if (isReplaying && now >= saidAt + progressEveryMs) {
        saidAt = now;
        logger('info', `not ready yet: entry ${appliedIndex} of ${commitIndex} is applied`, {
          event: 'replaying',
          appliedIndex,
          commitIndex,
        });
      }
      this.#timer.refresh();
    };
    this.#timer = setTimeout(() => void look(), 200).unref();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
