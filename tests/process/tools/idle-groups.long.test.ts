import { expect, test } from 'vitest';
import { runBenchmark } from '../support/bench.js';

test(
  '200 groups in three processes become quiescent after startup, after a process is killed, and after it restarts',
  { timeout: 600_000 },
  async () => {
    const quiescent = { leaders: 200, idleMessages: 0, deposed: 0 };
    // The election timeout is at least five heartbeats, which must outlast a stall of the machine.
    const args = ['--groups', '200', '--storage', 'level', '--heartbeat', '500', '--seconds', '2'];
    expect(await runBenchmark('idle-groups', args)).toMatchObject([
      { phase: 'start', processes: 3, ...quiescent },
      { phase: 'kill', processes: 2, ...quiescent },
      { phase: 'restart', processes: 3, ...quiescent },
    ]);
  },
);
