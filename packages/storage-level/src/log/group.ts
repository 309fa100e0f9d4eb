import type { GroupId } from '@raft/core';
import type { Cleanup } from '../compact/cleanup.js';
import type { GroupKeys } from '../format/keys.js';
import type { LogState } from './log-state.js';

/** One group of an open database. */
export class Group {
  readonly id: GroupId;
  readonly keys: GroupKeys;
  readonly cleanup: Cleanup;
  /** The durable state. */
  readonly state: LogState;
  /** The state after all queued changes are applied. New changes are validated against it. */
  queued: LogState;
  /** Set while a write that replaces or removes entries is in flight. */
  rewriting: Promise<void> | undefined;

  constructor(id: GroupId, keys: GroupKeys, state: LogState, cleanup: Cleanup) {
    this.id = id;
    this.keys = keys;
    this.state = state;
    this.queued = state.clone();
    this.cleanup = cleanup;
  }
}
