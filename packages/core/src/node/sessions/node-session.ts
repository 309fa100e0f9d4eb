import type { Clock, Timer } from '../../clock.js';
import { SessionExpiredError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { LogIndex } from '../../types.js';
import type { SessionEntry } from './entries.js';
import { SessionPool } from './pool.js';

/** Allows 16,384 commands in flight. The sessions after the first exist only during a burst. */
const MAX_SESSIONS = 16;

export interface NodeSessionHost {
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long the node must be idle before it acknowledges the last results. */
  idleMs(): number;
  /** Proposes an entry that does not count as a call. */
  propose(entry: SessionEntry): Promise<unknown>;
}

/**
 * The session behind `propose` and `proposeMany`. The first call registers it. It sends no keep-alives, so that an idle group can
 * stay quiescent, and the first call after its expiry registers another one.
 */
export class NodeSession {
  readonly pool: SessionPool = new SessionPool({ maxSessions: MAX_SESSIONS, reopens: true, used: () => this.#used() });
  readonly #host: NodeSessionHost;
  #timer: Timer | undefined;
  #wasUsed = false;

  constructor(host: NodeSessionHost) {
    this.#host = host;
  }

  /** Returns the sessions that are left to close. */
  stop(): LogIndex[] {
    this.pool.isClosed = true;
    this.#timer?.cancel();
    return this.pool.windows.map(({ id }) => id);
  }

  #used(): void {
    const { clock } = this.#host;
    this.#wasUsed = this.#timer !== undefined;
    if (!this.pool.isClosed) this.#timer ??= clock.setTimer(clock.now() + this.#host.idleMs(), () => this.#checkIdle());
  }

  /** A command acknowledges the earlier results. The last ones need an entry, or they would stay in every snapshot. */
  #checkIdle(): void {
    const [first, ...others] = this.pool.windows;
    this.#timer = undefined;
    if (this.#wasUsed || !this.pool.windows.every(({ isIdle }) => isIdle)) return this.#used();
    for (const window of others) {
      this.pool.remove(window);
      this.#propose({ kind: 'close', id: window.id });
    }
    if (first !== undefined) this.#propose({ kind: 'keepAlive', id: first.id, firstUnacknowledged: first.next });
  }

  #propose(entry: SessionEntry): void {
    this.#host.propose(entry).catch((error: unknown) => {
      if (error instanceof SessionExpiredError || this.pool.isClosed) return;
      this.#host.logger('debug', "cannot acknowledge the results of this node's calls; will retry", { error });
      this.#used();
    });
  }
}
