import type { Clock } from '../clock.js';
import { RaftError, type RaftErrorCode } from '../errors.js';

/** After these errors, the same call can succeed later, and none of them requires that any time has passed. */
const refusalCodes: ReadonlySet<RaftErrorCode> = new Set([
  'RAFT_CHANGE_IN_PROGRESS',
  'RAFT_CHANNEL_BUSY',
  'RAFT_CHANNEL_LOST',
  'RAFT_CHANNEL_REFUSED',
  'RAFT_COMMAND_VERSION',
  'RAFT_CONFIGURATION_CONFLICT',
  'RAFT_LEARNER_BEHIND',
  'RAFT_MEMBER_UNREACHABLE',
  'RAFT_MEMORY_FULL',
  'RAFT_NODE_STOPPED',
  'RAFT_NOT_LEADER',
  'RAFT_OVERLOADED',
  'RAFT_PERMISSION_DENIED',
  'RAFT_STORAGE_FULL',
  'RAFT_TRANSFER_FAILED',
  'RAFT_UNAUTHENTICATED',
]);

/**
 * Passes `error` to `reject`. If a retry can succeed, it lets the event loop run first.
 *
 * A caller may retry without a pause. If the refusal settled in a microtask, that caller would block the timers and I/O
 * that end the cause of the refusal, and the process would hang.
 */
export function rejectCall(clock: Pick<Clock, 'defer'>, reject: (error: unknown) => void, error: unknown): void {
  if (error instanceof RaftError && refusalCodes.has(error.code)) clock.defer(() => reject(error));
  else reject(error);
}

/** Like `Promise.reject`, with the timing of {@link rejectCall}. */
export function rejectedCall(clock: Pick<Clock, 'defer'>, error: unknown): Promise<never> {
  return new Promise((_, reject) => rejectCall(clock, reject, error));
}
