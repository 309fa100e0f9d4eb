import type { Clock, Logger, LogLevel } from '@raft/core';
import { LogBackoff } from './log-backoff.js';

/**
 * Logs at most `perSecond` lines per second for each topic. The next line that is logged reports the number of
 * suppressed lines in its `omitted` field. With `seldom`, a recurring line is logged immediately and then at increasing
 * intervals. All `seldom` topics also share one rate limit, because remote nodes can trigger many of them.
 */
export type ThrottledLog = (
  topic: string,
  perSecond: number | 'seldom',
  level: LogLevel,
  message: string,
  fields?: Readonly<Record<string, unknown>>,
) => void;

const windowMs = 1000;

/** Maximum number of tracked topics. Topic names depend on peer input, so a malicious peer could create many. */
const maxTopics = 1000;
const seldomPerSecond = 10;

/** Returns a rate-limited log, so that remote processes cannot flood the logger. */
export function throttledLog(logger: Logger, clock: Clock): ThrottledLog {
  const windows = new Map<string, { from: number; lines: number; omitted: number }>();
  const backoff = new LogBackoff(clock, maxTopics);
  const write: ThrottledLog = (topic, perSecond, level, message, fields) => {
    if (perSecond === 'seldom') {
      const omitted = backoff.due(topic);
      if (omitted === undefined) return;
      return write('seldom', seldomPerSecond, level, message, omitted > 0 ? { ...fields, omitted } : fields);
    }
    const now = clock.now();
    if (windows.size >= maxTopics && !windows.has(topic)) windows.clear();
    const window = windows.getOrInsert(topic, { from: now, lines: 0, omitted: 0 });
    if (now - window.from >= windowMs) {
      window.from = now;
      window.lines = 0;
    }
    if (window.lines >= perSecond) {
      window.omitted += 1;
      return;
    }
    window.lines += 1;
    const { omitted } = window;
    window.omitted = 0;
    logger(level, message, omitted > 0 ? { ...fields, omitted } : fields);
  };
  return write;
}
