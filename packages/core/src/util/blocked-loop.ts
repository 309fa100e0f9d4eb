import type { Clock } from '../clock.js';
import { type Logger, silent } from '../logger.js';

/** A period in which a timer was due but did not run, on the monotonic clock. */
export interface LoopBlock {
  readonly from: number;
  readonly to: number;
}

/** When the last reported block ended. The nodes and clients of one event loop share a clock. */
const reportedUntil = new WeakMap<Clock, number>();

/** Logs one warning per block, however many locks and leaderships it cost. `lost` names the first of them. */
export function warnOfBlock(clock: Clock, logger: Logger, block: LoopBlock, lost: string, remedy?: string): void {
  if (logger === silent || block.from < (reportedUntil.get(clock) ?? Number.NEGATIVE_INFINITY)) return;
  reportedUntil.set(clock, block.to);
  const blockedMs = Math.floor(block.to - block.from);
  const advice = `check for CPU throttling, swapping or slow synchronous code${remedy === undefined ? '' : `, or ${remedy}`}`;
  const message = `the event loop was blocked, or the process was paused, for at least ${blockedMs} ms, and this process lost ${lost}; ${advice}`;
  logger('warn', message, { event: 'event_loop_blocked', blockedMs, lost });
}
