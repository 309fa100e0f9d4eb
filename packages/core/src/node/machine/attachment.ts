import type { LogIndex } from '../../types.js';
import type { StreamedBytes } from '../sessions/table-snapshot.js';

/**
 * Data that a replay of the log would rebuild, but that is not replicated state, such as the watch history. A node stores
 * it in the snapshots that it takes to avoid a replay (see `table-snapshot.ts`). Digests and backups omit it.
 */
export interface Attachment {
  /** Whether `save(from)` would keep everything that a replay from that index rebuilds. */
  covers(from: LogIndex): boolean;
  /** Called together with `snapshot`. Without `from`, it keeps only recent data. The limit is `MAX_RESULT_BYTES`. */
  save(from?: LogIndex): StreamedBytes | undefined;
  /**
   * Called before `restore` if the snapshot has an attachment. The bytes may belong to an earlier state, because
   * an old snapshot may have inherited them from the snapshot that its node had restored.
   */
  offer(bytes: Uint8Array): void;
  /** Returns the size of such data inside a stream that `snapshot` wrote. May stop reading early. */
  measureInline(chunks: AsyncIterable<Uint8Array>): Promise<number>;
  /** Removes exactly those bytes, and reads `chunks` to the end. `restore` must accept the result. */
  stripInline(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>;
}
