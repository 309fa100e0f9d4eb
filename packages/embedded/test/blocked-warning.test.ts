import type { Logger } from '@raft/core';
import { warnOfBlock } from '@raft/core/internal';
import { expect, it, vi } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { rewordingBlocks } from '../src/thread/blocked-warning.js';

it('a member in a thread does not advise setting thread: true', () => {
  const logger = vi.fn<Logger>();
  // Blocks are reported once per clock, and other test files in this process may have reported one on the system clock.
  warnOfBlock(virtualClock(), rewordingBlocks(logger), { from: 0, to: 2000 }, 'leadership');
  const [, message, fields] = logger.mock.calls[0]!;
  expect(message).toContain('for at least 2000 ms, and this process lost leadership');
  expect(message).not.toContain('thread: true');
  expect(fields).toMatchObject({ event: 'event_loop_blocked', blockedMs: 2000 });
});
