import { expect, test } from 'vitest';
import { runBenchmark } from './support/bench.js';

test.concurrent.each(['tcp', 'grpc'])(
  'idle and stalled connections over %s fail no write, use little memory, and do not leak',
  async (transport) => {
    const args = ['--transport', transport, '--idle', '200', '--half', '200', '--readers', '20', '--seconds', '2'];
    const [result] = await runBenchmark<{ idleConnectionKiB: number }>('connections', [...args, '--no-times']);
    expect(result).toMatchObject({ errors: 0, leakedConnections: 0, idle: 200, half: 200, readers: 20 });
    // Typical values are 15 KiB over TCP and 50 KiB over gRPC, including the servers' other allocations during the run.
    expect(result?.idleConnectionKiB).toBeLessThan(300);
  },
  // Only a guard against a hang: the test runs many processes, which is slow on a busy machine.
  300_000,
);
