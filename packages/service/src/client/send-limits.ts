import type { CallOptions, Clock } from '@raft/core';

export type SendLimits = CallOptions & { readonly timeoutMs: number };

/** Lets consecutive requests share one timeout. The returned function yields the limits for the next one. */
export function countDown(clock: Clock, { timeoutMs, signal }: SendLimits): () => SendLimits {
  const deadline = clock.now() + timeoutMs;
  return () => ({ timeoutMs: Math.max(1, Math.ceil(deadline - clock.now())), signal });
}
