import { expect, test } from 'vitest';
import { hasPostgres } from '../../../bench/harness/postgres.mjs';
import { runBenchmark } from '../support/bench.js';

const short = '--rounds 1 --seconds 0.3 --warm-up-calls 100 --accounts 2500 --callers 1,60'.split(' ');
const options = { timeout: 600_000 };

test('the transfers benchmark keeps the total balance', options, async () => {
  const expected = [1, 60].flatMap((callers) => ['this', 'rows'].map((system) => ({ system, callers })));
  expect(await runBenchmark('transfers', short)).toMatchObject(expected);
});

test('the transfers benchmark runs replicated PostgreSQL', options, async ({ skip }) => {
  skip(!hasPostgres(), "Debian's package postgresql is not installed");
  const results = await runBenchmark('transfers', [...short, '--postgres']);
  expect(results.at(-1)).toMatchObject({ system: 'PostgreSQL', callers: 60 });
});

test('the import benchmark stores every row', options, async () => {
  expect(await runBenchmark('import', ['--rows', '2500'])).toMatchObject([{ rows: 2500, stored: 2500 }]);
});

test('the viewers benchmark brings every viewer up to date', options, async () => {
  const results = await runBenchmark('viewers', '--rounds 1 --seconds 1 --warm-up-calls 100 --viewers 100'.split(' '));
  expect(results).toMatchObject([
    { queries: 'none', viewers: 0, stalestMs: 0 },
    { queries: 'one', viewers: 100 },
    { queries: 'personal', viewers: 100 },
  ]);
});

test('a rolling deploy adds a field without an election or a failed write', options, async () => {
  const [summary] = await runBenchmark('versions', ['--scenarios', 'add-field', '--rows', '5000', '--rate', '60']);
  expect(summary).toMatchObject({ rows: 5000, elections: 0, 'failed writes': 0 });
});

test('the restart benchmark replays commands only after a crash, and most at the threshold', options, async () => {
  const results = await runBenchmark<{ 'replayed entries': number }>('restart', ['--records', '5000']);
  const [snapshot, early, firstStop, threshold, lastStop] = results.map((row) => row['replayed entries']);
  // Each start appends the new leader's empty entry.
  expect([snapshot, firstStop, lastStop]).toEqual([1, 1, 1]);
  expect(early).toBeGreaterThan(400);
  expect(threshold).toBeGreaterThan(7 * early!);
});

test('the transfers benchmark finds every transfer in the archive', options, async () => {
  const results = await runBenchmark('transfers', [...short, '--replicate', 'rows', '--archive']);
  expect(results.at(-1)).toMatchObject({ 'lost calls': 0, gaps: 0 });
});

test('the archive benchmark reads every row, update and migrated row', options, async () => {
  expect(await runBenchmark('archive', '--records 2500 --updates 700 --days 2'.split(' '))).toMatchObject([
    { days: 1 },
    { days: 2 },
    { cause: 'initial', rows: 2500 },
    { cause: 'call', rows: 700 },
    { cause: 'migration', rows: 2500 },
  ]);
});
