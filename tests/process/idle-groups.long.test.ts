import { expect, test } from 'vitest';
import { runBenchmark } from './support/bench.js';

test(
  '200 groups in three processes become quiescent after startup, after a process is killed, and after it restarts',
  { timeout: 120_000 },
  async () => {
    const quiescent = { leaders: 200, idleMessages: 0, deposed: 0 };
    expect(
      await runBenchmark('idle-groups', ['--groups', '200', '--storage', 'level', '--seconds', '1']),
    ).toMatchObject([
      { phase: 'start', processes: 3, ...quiescent },
      { phase: 'kill', processes: 2, ...quiescent },
      { phase: 'restart', processes: 3, ...quiescent },
    ]);
  },
);
