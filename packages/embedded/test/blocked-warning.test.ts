import type { Logger } from '@raft/core';
import { warnOfBlock } from '@raft/core/internal';
import { expect, it, vi } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { advisingThread } from '../src/thread/blocked-warning.js';

function warning(wrap: (logger: Logger) => Logger): string {
  const logger = vi.fn<Logger>();
  // Blocks are reported once per clock, and other test files in this process may have reported one on the system clock.
  warnOfBlock(virtualClock(), wrap(logger), { from: 0, to: 2000 }, 'leadership');
  const [, message, fields] = logger.mock.calls[0]!;
  expect(message).toContain('for at least 2000 ms, and this process lost leadership');
  expect(fields).toMatchObject({ event: 'event_loop_blocked', blockedMs: 2000 });
  return message;
}

it('the warning of raft-server, startNode and a member in a thread names no option of joinCluster', () => {
  expect(warning((logger) => logger)).not.toMatch(/joinCluster|thread|ttlMs/);
});

it("a member on the application's thread advises setting thread: true", () => {
  expect(warning(advisingThread)).toContain('thread: true');
});

it.each(['command', 'query', 'method'])('a thread is not advised if a %s has blocked the member', (kind) => {
  const logger = vi.fn<Logger>();
  advisingThread(logger)('warn', 'blocked', { event: 'event_loop_blocked', [kind]: 'report' });
  expect(logger.mock.calls[0]![1]).toBe('blocked');
});
