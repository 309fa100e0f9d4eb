import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildEarlier, knowsCommit } from '../../scripts/earlier.mjs';
import { root } from '../repo/files.js';
import { runBenchmark } from './support/bench.js';

interface Measured {
  readonly name: string;
  /** Run time relative to a fixed calibration loop. */
  readonly ratio: number;
  /** Bytes of temporary memory allocated per entry. */
  readonly bytes: number;
}

// Ratios vary by up to 50% between CPUs, so the baseline commit is measured on the same machine. Move the baseline
// forward when a change is faster, or when a slowdown is justified.
const baseline = '4223ae3';
const margin = 1.3;
/** The log's allocation varies between 10 and 12 bytes from run to run. */
const noise = { ratio: 0, bytes: 2 };

const measure = (build: string): Promise<Measured[]> => runBenchmark('micro', ['--build', build]);

it('the Raft core, the codec and the log use at most 30% more time and memory than the baseline', async (context) => {
  if (!knowsCommit(baseline)) context.skip(`this clone does not contain commit ${baseline}`);
  const directory = mkdtempSync(join(tmpdir(), 'raft-micro-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const earlier = join(directory, baseline);
  buildEarlier(baseline, earlier);
  const rounds = [];
  while (rounds.length < 3) rounds.push({ before: await measure(earlier), now: await measure(root) });
  for (const [at, name] of ['core', 'codec', 'log'].entries())
    for (const figure of ['ratio', 'bytes'] as const) {
      const growth = rounds.map(({ before, now }) => now[at]![figure] / (before[at]![figure] + noise[figure]));
      expect(growth.toSorted((a, b) => a - b)[1], `${figure} of ${name}`).toBeLessThan(margin);
    }
}, 120_000);
