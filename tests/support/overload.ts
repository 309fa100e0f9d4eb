import { expect } from 'vitest';
import type { VirtualClock } from './virtual-clock.js';

export interface LoadCall {
  readonly id: number;
  /** Milliseconds since the start of the load. */
  readonly at: number;
  endAt?: number;
  /** `ok` or an error code. */
  end?: string;
}

/** Starts a call every `intervalMs`, whether or not the earlier ones have ended, and then waits for their timeouts. */
export async function steadyLoad(
  clock: VirtualClock,
  { intervalMs, forMs }: { intervalMs: number; forMs: number },
  start: (id: number) => Promise<unknown>,
): Promise<LoadCall[]> {
  const calls: LoadCall[] = [];
  const startedAt = clock.now();
  for (let at = 0; at < forMs; at += intervalMs) {
    const call: LoadCall = { id: calls.length, at };
    calls.push(call);
    void start(call.id)
      .then(
        () => 'ok',
        (error: { code: string }) => error.code,
      )
      .then((end) => Object.assign(call, { end, endAt: clock.now() - startedAt }));
    await clock.advance(intervalMs);
  }
  await clock.until(() => calls.every(({ end }) => end !== undefined), 'all calls end', 70_000);
  return calls;
}

/** In the last 5 s of the load, results arrive at 75% of the capacity, and outcomes are known. No refused command has run. */
export function expectRecovery(calls: LoadCall[], commandMs: number, ran: ReadonlySet<number>): void {
  const last = calls.at(-1)!.at;
  const late = calls.filter(({ endAt }) => endAt! >= last - 5000 && endAt! < last);
  expect((late.filter(({ end }) => end === 'ok').length * commandMs) / 5000).toBeGreaterThanOrEqual(0.75);
  expect(late.filter(({ end }) => end === 'RAFT_UNKNOWN_OUTCOME')).toEqual([]);
  const refused = calls.filter(({ end }) => end === 'RAFT_OVERLOADED' || end === 'RAFT_TIMEOUT');
  expect(refused.length).toBeGreaterThan(0);
  expect(refused.filter(({ id }) => ran.has(id))).toEqual([]);
}
