import type { Logger } from '@raft/core';

/** Adds advice to `event_loop_blocked` that applies only to a member that shares the application's event loop. */
export function advisingThread(logger: Logger): Logger {
  const advice = 'to keep locks and leadership while your code blocks, set thread: true in joinCluster';
  return (level, message, fields) => {
    // A slow command or query would move to the member's thread, and block that instead.
    const helps =
      fields?.['event'] === 'event_loop_blocked' && !['command', 'query', 'method'].some((key) => key in fields);
    logger(level, helps ? `${message}; ${advice}` : message, fields);
  };
}
