import type { Clock } from '../clock.js';
import { type Logger, silent } from '../logger.js';
import { escapeControls } from './escape-controls.js';

/** A period in which a timer was due but did not run, on the monotonic clock. */
export interface LoopBlock {
  readonly from: number;
  readonly to: number;
}

/** A call of the application's code that has blocked the event loop for long. */
export interface SlowCall extends LoopBlock {
  /** Also the log field that holds the name. `method` is for a handwritten state machine. */
  readonly kind: 'command' | 'query' | 'method';
  readonly name: string;
}

/** The loss of a lock or of leadership is noticed after the block, and further slow calls may run in between. */
const KEPT_SLOW_CALLS = 8;
const slowCalls = new WeakMap<Clock, readonly SlowCall[]>();

/** Lets {@link warnOfBlock} name the cause of a block. */
export function noteSlowCall(clock: Clock, call: SlowCall): void {
  slowCalls.set(clock, [...(slowCalls.get(clock) ?? []), call].slice(-KEPT_SLOW_CALLS));
}

export function describeCall({ kind, name }: SlowCall): string {
  return kind === 'method' ? `the state machine's ${name} method` : `the ${kind} ${escapeControls(name)}`;
}

/** Returns the call that accounts for at least half of the block. */
function culpritOf(clock: Clock, { from, to }: LoopBlock): SlowCall | undefined {
  return slowCalls.get(clock)?.find((call) => Math.min(to, call.to) - Math.max(from, call.from) >= (to - from) / 2);
}

/** When the last reported block ended. The nodes and clients of one event loop share a clock. */
const reportedUntil = new WeakMap<Clock, number>();

/** Logs one warning per block, however many locks and leaderships it cost. `lost` names the first of them. */
export function warnOfBlock(clock: Clock, logger: Logger, block: LoopBlock, lost: string, remedy?: string): void {
  if (logger === silent || block.from < (reportedUntil.get(clock) ?? Number.NEGATIVE_INFINITY)) return;
  reportedUntil.set(clock, block.to);
  const blockedMs = Math.floor(block.to - block.from);
  const culprit = culpritOf(clock, block);
  const check = culprit
    ? `${describeCall(culprit)} was running, so make it faster`
    : 'check for CPU throttling, swapping or slow synchronous code';
  const advice = `${check}${remedy === undefined ? '' : `, or ${remedy}`}`;
  const message = `the event loop was blocked, or the process was paused, for at least ${blockedMs} ms, and this process lost ${lost}; ${advice}`;
  /**
   * @event event_loop_blocked A [blocked or paused
   * process](docs/operations/deploying-an-application.md#a-blocked-event-loop) lost a lock or leadership. If the record
   * names no [slow command or query](docs/operations/monitoring.md#slow-commands-and-queries), check for CPU
   * throttling, swapping or other slow synchronous code.
   */
  logger('warn', message, {
    event: 'event_loop_blocked',
    blockedMs,
    lost,
    ...(culprit && { [culprit.kind]: culprit.name }),
  });
}
