import type { Clock, Logger, LogLevel } from '@raft/core';
import { Repetitions } from './repetitions.js';

/**
 * Writes a line unless its topic already had `perSecond` lines within a second; the next line then has the number of
 * omitted ones (`omitted`). With `seldom`, a line that repeats without end is written at once and then less and less
 * often; all such topics share a few lines a second, since other nodes may cause many.
 */
export type ThrottledLog = (
  topic: string,
  perSecond: number | 'seldom',
  level: LogLevel,
  message: string,
  fields?: Readonly<Record<string, unknown>>,
) => void;

const windowMs = 1000;

/** Most topics that are tracked: their names come from peers, and a hostile one could invent many. */
const maxTopics = 1000;
const seldomPerSecond = 10;

/** Protects the log from being filled by what other processes do. */
export function throttledLog(logger: Logger, clock: Clock): ThrottledLog {
  const windows = new Map<string, { from: number; lines: number; omitted: number }>();
  const repetitions = new Repetitions(clock, maxTopics);
  const write: ThrottledLog = (topic, perSecond, level, message, fields) => {
    if (perSecond === 'seldom') {
      const omitted = repetitions.due(topic);
      if (omitted === undefined) return;
      return write('seldom', seldomPerSecond, level, message, omitted > 0 ? { ...fields, omitted } : fields);
    }
    const now = clock.now();
    const window = windows.get(topic) ?? { from: now, lines: 0, omitted: 0 };
    if (windows.size >= maxTopics && !windows.has(topic)) windows.clear();
    windows.set(topic, window);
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
