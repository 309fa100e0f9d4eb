import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildEarlier, knowsCommit } from '../../../scripts/earlier.mjs';
import { root } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';

type Part = 'core' | 'codec' | 'log';

// Move the baseline forward when a change allocates less, or when an increase is justified.
const baseline = 'f5570e83';
/** The log's allocation varies between 10 and 12 bytes from run to run. */
const noiseBytes = 2;

/** Uses a new process, so that the builds do not share optimized code. */
function bytesPerEntry(checkout: string): Record<Part, number> {
  const program = join(import.meta.dirname, '../support/allocation.mjs');
  return JSON.parse(execFileSync(process.execPath, [program, checkout], { encoding: 'utf8' })) as Record<Part, number>;
}

it('the Raft core, the codec and the log allocate at most 30% more memory than the baseline', (context) => {
  if (!knowsCommit(baseline)) context.skip(`this clone does not contain commit ${baseline}`);
  const earlier = join(temporaryDirectory(), 'baseline');
  buildEarlier(baseline, earlier);
  const pairs = Array.from({ length: 3 }, () => ({ before: bytesPerEntry(earlier), now: bytesPerEntry(root) }));
  for (const part of ['core', 'codec', 'log'] as const) {
    const ratios = pairs.map(({ before, now }) => now[part] / (before[part] + noiseBytes));
    const [, median] = ratios.toSorted((a, b) => a - b);
    expect(median, `growth of the ${part}'s allocation`).toBeLessThan(1.3);
  }
}, 900_000);
