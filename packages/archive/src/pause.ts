import { setTimeout } from 'node:timers/promises';

/** Resolves early if `signal` is aborted. */
export async function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  await setTimeout(ms, undefined, signal && { signal }).catch(() => 'the caller checks the signal');
}
