import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildEarlier, knowsCommit } from '../../scripts/earlier.mjs';
import { root } from '../repo/files.js';
import { runBenchmark } from './support/bench.js';

interface Measured {
  readonly name: string;
  /** Time as a multiple of that of a fixed loop. */
  readonly ratio: number;
  /** Bytes of memory that an entry takes for a moment. */
  readonly bytes: number;
}

// Ratios differ by half between processors, so this commit is measured on the same one. Name a later one when a change makes
// something faster, or is worth its price.
const baseline = '4223ae3';
const margin = 1.3;
/** The log takes 10 to 12 bytes from run to run. */
const noise = { ratio: 0, bytes: 2 };

const measure = (build: string): Promise<Measured[]> => runBenchmark('micro', ['--build', build]);

it('the consensus, the codec and the log take no third more time or memory than they did', async (context) => {
  if (!knowsCommit(baseline)) context.skip(`this clone does not reach back to ${baseline}`);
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
