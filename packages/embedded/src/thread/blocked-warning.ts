import type { Logger } from '@raft/core';

/** The application cannot block the member's thread, so the usual causes and the advice to set `thread` do not apply. */
export function rewordingBlocks(logger: Logger): Logger {
  return (level, message, fields) => {
    if (fields?.['event'] !== 'event_loop_blocked') return logger(level, message, fields);
    const cause = `the process was paused, or the member's thread was blocked, for at least ${String(fields['blockedMs'])} ms`;
    const advice = 'check for CPU throttling, swapping or a slow state machine';
    logger(level, `${cause}, and this process lost ${String(fields['lost'])}; ${advice}`, fields);
  };
}
