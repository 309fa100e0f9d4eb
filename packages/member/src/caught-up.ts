import { NotLeaderError, OverloadedError, systemClock, TimeoutError } from '@raft/core';
import type { Clock, RaftNode } from '@raft/core';

export interface ReadyLimits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

const maxAttemptMs = 5000;
const retryMs = 20;

/** Implements `ready` for fixed members: waits until the node has applied everything that a leader has committed. */
export async function caughtUp(
  node: Pick<RaftNode<never, unknown, never, unknown>, 'barrier'>,
  { timeoutMs, signal }: ReadyLimits,
  clock: Clock = systemClock(),
): Promise<void> {
  const deadline = clock.now() + timeoutMs;
  for (;;) {
    try {
      const leftMs = Math.max(1, deadline - clock.now());
      return await node.barrier({ timeoutMs: Math.min(leftMs, maxAttemptMs), signal });
    } catch (cause) {
      if (!(cause instanceof TimeoutError || cause instanceof NotLeaderError || cause instanceof OverloadedError))
        throw cause;
      if (clock.now() + retryMs >= deadline) {
        const reason = `this instance has not caught up with a leader (${cause.message})`;
        throw new TimeoutError(`not ready after ${timeoutMs} ms: ${reason}`, { reason, cause });
      }
    }
    await new Promise<void>((resolve) => void clock.setTimer(clock.now() + retryMs, resolve));
  }
}
