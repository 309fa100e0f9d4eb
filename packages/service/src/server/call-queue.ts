import type { Call, CallHandler } from '@raft/core';
import { inNextTurn } from '../turn.js';

/** Calls that start in one turn of the event loop: some ten milliseconds of work, with all that follows from them. */
const callsPerTurn = 1024;

/**
 * Calls that start in a turn after one with rejections. A turn reads only so much from each connection: shorter turns reject more, and what is
 * not read would wait in the connections until it is too late for any answer.
 */
const callsPerOverloadedTurn = 256;

/**
 * Once the first call in the queue has waited for so many milliseconds, new ones are rejected on arrival. So those that are accepted are done in
 * time, however many arrive. A queue without this limit grows until every call in it is answered too late.
 */
const maxWaitMs = 250;

/**
 * At ten times the possible load, seconds of work arrive within {@link maxWaitMs}. So a queue of more calls than these
 * grows only while it would be through within that time twice over, at the pace of the last turn.
 */
const freeCalls = 16 * callsPerTurn;

interface Waiting {
  readonly call: Call;
  readonly since: number;
}

/** Starts at most {@link callsPerTurn} calls in a turn of the event loop, as one frame may hold thousands; the others wait in order. */
export function inTurns(start: (call: Call, waitedMs: number) => void, reject: (call: Call) => void): CallHandler {
  let started = 0;
  let hasRejected = false;
  /** When the last turn began, if calls were left waiting then. */
  let turnAt: number | undefined;
  let msPerCall = 0;
  const queue: Waiting[] = [];
  const turn = (): void => {
    const now = performance.now();
    msPerCall = turnAt === undefined ? 0 : (now - turnAt) / started;
    const calls = queue.splice(0, hasRejected ? callsPerOverloadedTurn : callsPerTurn);
    started = calls.length;
    hasRejected = false;
    turnAt = queue.length > 0 ? now : undefined;
    if (started > 0) inNextTurn(turn);
    for (const { call, since } of calls) start(call, now - since);
  };
  const isTooLong = (now: number): boolean =>
    now - (queue[0]?.since ?? now) > maxWaitMs ||
    (queue.length > freeCalls && queue.length * msPerCall > 2 * maxWaitMs);
  return (call) => {
    if (started === 0) inNextTurn(turn);
    if (started < callsPerTurn && queue.length === 0) {
      started++;
      return start(call, 0);
    }
    // The queue gets no shorter before the next turn, so the clock need not be read for each rejection.
    hasRejected ||= isTooLong(performance.now());
    if (hasRejected) reject(call);
    else queue.push({ call, since: performance.now() });
  };
}
