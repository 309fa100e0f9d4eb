import { expect, it } from 'vitest';
import { knowsCommit } from '../../scripts/earlier.mjs';
import { runBenchmark } from './support/bench.js';

// Move the baseline forward when a change allocates less, or when an increase is justified. To compare run times too,
// use `pnpm bench micro --against COMMIT` on an idle machine.
const baseline = '4223ae3';

it('the Raft core, the codec and the log allocate at most 30% more memory than the baseline', async (context) => {
  if (!knowsCommit(baseline)) context.skip(`this clone does not contain commit ${baseline}`);
  // The benchmark fails if a figure has grown too much.
  const results = await runBenchmark('micro', ['--against', baseline, '--no-times']);
  expect(results).toMatchObject([{ name: 'core' }, { name: 'codec' }, { name: 'log' }]);
}, 900_000);
