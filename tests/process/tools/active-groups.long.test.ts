import { expect, test } from 'vitest';
import { runBenchmark } from '../support/bench.js';

test('the active-groups benchmark writes to several groups over both transports', { timeout: 600_000 }, async () => {
  const args = ['--groups', '1,4', '--rounds', '1', '--seconds', '0.5', '--warm-up-calls', '100'];
  expect(await runBenchmark('active-groups', args)).toMatchObject(
    ['tcp', 'grpc'].flatMap((transport) => [1, 4].map((groups) => ({ transport, groups }))),
  );
});
