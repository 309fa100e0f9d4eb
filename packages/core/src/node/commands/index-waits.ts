import type { LogIndex } from '../../types.js';

/**
 * Lets the node hold back a call that needs an unfinished index of `defineTables`. If the call is made anyway, it finishes the
 * index in one blocking step. So `apply` and `query` stay synchronous, and no result depends on these answers.
 */
export interface IndexWaits {
  /** The other methods run the call as a trial, so use them only while this is true. */
  isBuilding(): boolean;
  /** All earlier commands must have been applied. */
  ofCommand(command: unknown, index: LogIndex): Promise<void> | undefined;
  ofQuery(query: unknown): Promise<void> | undefined;
}
