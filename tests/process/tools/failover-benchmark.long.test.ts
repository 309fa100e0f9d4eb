import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { runBenchmark } from '../support/bench.js';

const options = { timeout: 600_000 };
const clusters = [
  { cluster: 'raft-server', transport: 'tcp' },
  { cluster: 'raft-server', transport: 'grpc' },
  { cluster: 'joinCluster', transport: 'tcp' },
];

test('the failover benchmark kills, pauses and stops the leader of each cluster', options, async () => {
  expect(await runBenchmark('failover', ['--rounds', '1'])).toMatchObject(
    ['killed', 'paused', 'stopped'].flatMap((fault) =>
      clusters.map((labels) => ({ ...labels, fault, waitMs: expect.any(Number) })),
    ),
  );
});

// The other faults have targets, which a busy machine can miss.
test('the failover benchmark stops the leader of etcd', options, async ({ skip }) => {
  skip(spawnSync('etcd', ['--version']).error !== undefined, 'etcd is not installed');
  const results = await runBenchmark('failover', ['--rounds', '1', '--etcd', '--faults', 'stopped']);
  expect(results).toMatchObject([...clusters, { cluster: 'etcd', waitMs: expect.any(Number) }]);
});
