import type { RecoveryContext } from '../../state-machine.js';
import type { SnapshotMeta } from '../../types.js';
import { encodeSessions } from '../sessions/table-snapshot.js';
import { frameSnapshot } from '../snapshots/format/framing.js';
import type { Restorable } from '../snapshots/restore.js';
import { logTaken, writeSnapshot } from '../snapshots/taking/write.js';
import type { WriteHost } from '../snapshots/taking/write.js';

/** Stores the current state as the snapshot that a new history begins with, at an index beyond the log. */
export class FirstSnapshot {
  /** The index that has been stored, and the one that `recovered` was called with. A retry skips those steps. */
  storedIndex = 0;
  #recoveredIndex = 0;
  readonly #host: Restorable & WriteHost;

  constructor(host: Restorable & WriteHost) {
    this.#host = host;
  }

  async store(meta: SnapshotMeta, context?: RecoveryContext): Promise<void> {
    const { logger, machine, sessions } = this.#host;
    // A JavaScript state machine may return a promise.
    if (this.#recoveredIndex !== meta.index) await Promise.resolve(machine.recovered?.(meta.index, context));
    this.#recoveredIndex = meta.index;
    // Drop all sessions. Their clients may have seen results that were lost, so a retry is not a first attempt.
    const bytes = frameSnapshot(encodeSessions(sessions.emptied()), machine.snapshot());
    const written = await writeSnapshot(this.#host, { meta, bytes });
    if ('error' in written) throw written.error;
    this.storedIndex = meta.index;
    logTaken(logger, meta, { kind: 'full', reason: 'founding' });
  }
}
