import { expect, test } from 'vitest';
import { hasHashicorp } from '../../../bench/harness/hashicorp.mjs';
import { runBenchmark } from '../support/bench.js';

const short = '--rounds 1 --seconds 0.3 --warm-up-calls 100 --records 300 --callers 4'.split(' ');
const options = { timeout: 600_000 };

test('the library benchmark writes and reads with each state machine', options, async () => {
  expect(await runBenchmark('library', [...short, '--transports', 'grpc', '--roles', 'follower'])).toMatchObject(
    ['bytes', 'defineStateMachine', 'defineObjects', 'defineTables'].flatMap((machine) =>
      ['writes', 'reads'].map((operation) => ({ machine, load: `${operation}/s, 4 callers, follower` })),
    ),
  );
});

test('the library benchmark builds and runs hashicorp/raft', options, async ({ skip }) => {
  skip(!hasHashicorp(), "Debian's Go packages of hashicorp/raft are not installed");
  const results = await runBenchmark('library', [
    ...short,
    '--hashicorp',
    '--transports',
    'tcp',
    '--machines',
    'bytes',
  ]);
  expect(results.at(-1)).toMatchObject({ build: 'hashicorp/raft', load: 'writes/s, 4 callers, leader' });
});

test('the values benchmark runs commands on each shape', options, async () => {
  const results = await runBenchmark(
    'values',
    '--rounds 1 --seconds 0.05 --warm-up 0.05 --records 10 --callers 2'.split(' '),
  );
  expect(results).toMatchObject(
    ['counter', 'objects', 'array', 'dictionary', 'bare', 'map', 'custom'].map((shape) => ({
      shape,
      this: expect.any(Number),
    })),
  );
});
