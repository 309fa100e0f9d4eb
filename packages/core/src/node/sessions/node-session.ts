import type { Clock, Timer } from '../../clock.js';
import { SessionExpiredError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { LogIndex } from '../../types.js';
import type { SessionEntry } from './entries.js';
import { SessionPool } from './pool.js';
import type { SessionWindow } from './window.js';

/** Together, they hold more commands than the default `maxPending`. Only a burst needs more than one. */
const MAX_SESSIONS = 128;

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
  readonly pool: SessionPool = new SessionPool({
    maxSessions: MAX_SESSIONS,
    reopens: true,
    holdsOtherCalls: true,
    used: () => this.#used(),
  });
  readonly #host: NodeSessionHost;
  #timer: Timer | undefined;
  /** For each session, its next number at the last check, and at the last acknowledgment. */
  readonly #marks = new WeakMap<SessionWindow, { checked: number; acknowledged: number }>();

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
    if (this.#timer !== undefined || this.pool.isClosed) return;
    const { clock } = this.#host;
    this.#timer = clock.setTimer(clock.now() + this.#host.idleMs(), () => this.#acknowledgeIdle());
  }

  /** A command acknowledges the earlier results of its session. The last ones need an entry, or they would stay in every snapshot. */
  #acknowledgeIdle(): void {
    this.#timer = undefined;
    for (const [position, window] of [...this.pool.windows.entries()]) {
      const { id, next } = window;
      const marks = this.#marks.getOrInsert(window, { checked: 1, acknowledged: 1 });
      if (marks.acknowledged === next && position === 0) continue;
      if (marks.checked < next || !window.isIdle) {
        marks.checked = next;
        this.#used();
        continue;
      }
      marks.acknowledged = next;
      // The sessions of a burst are closed, because they count toward `maxSessions`.
      if (position > 0) this.pool.remove(window);
      const entry: SessionEntry =
        position > 0 ? { kind: 'close', id } : { kind: 'keepAlive', id, firstUnacknowledged: next };
      this.#host.propose(entry).catch((error: unknown) => {
        if (error instanceof SessionExpiredError || this.pool.isClosed) return;
        this.#host.logger('debug', "cannot acknowledge the results of this node's calls", { error });
        marks.acknowledged = 1;
        this.#used();
      });
    }
  }
}
