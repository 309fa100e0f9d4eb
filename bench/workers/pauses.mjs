// Preloaded into a server with --import. Reports the longest event-loop pause since the previous call.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { isMainThread } from 'node:worker_threads';
import { serve } from '../../scripts/child.mjs';

const delays = monitorEventLoopDelay({ resolution: 1 });
delays.enable();

function longestPauseMs() {
  const { max } = delays;
  delays.reset();
  return max / 1e6;
}

// Worker threads can inherit --import.
if (isMainThread) serve({ longestPauseMs });
