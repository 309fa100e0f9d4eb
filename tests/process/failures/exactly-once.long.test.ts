import { beforeEach, expect, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { seed } from '../../support/seed.js';
import { runExactlyOnce } from '../support/exactly-once.js';
import type { ExactlyOnceOptions } from '../support/exactly-once.js';

// `pnpm soak sessions` runs this file with larger parameters; see scripts/soak.mjs.
const soak = process.env['RAFT_SOAK_SESSIONS'];
const run: Pick<ExactlyOnceOptions, 'increments' | 'sessions' | 'kills'> =
  soak === undefined ? { increments: 3000, sessions: 16, kills: 2 } : (JSON.parse(soak) as ExactlyOnceOptions);

let directory: string;
beforeEach(() => void (directory = temporaryDirectory()));

test(
  `three processes apply each increment exactly once across many sessions and leader failures (seed ${seed})`,
  { timeout: 180_000 + (soak === undefined ? 0 : 1_000_000) },
  async () => {
    const options = { ...run, directory, basePort: await freeBasePort() };
    const report = await runExactlyOnce({ ...options, snapshotThresholdEntries: Math.ceil(run.increments / 8) });
    if (soak !== undefined) console.log(JSON.stringify(report, undefined, 2));
    expect(report.acknowledged + report.givenUp.done + report.givenUp.notDone).toBe(run.increments);
    expect(report.counter).toBe(report.acknowledged + report.givenUp.done);
    expect(report.repeated).toBeGreaterThan(0);
    expect(Math.min(...report.snapshots)).toBeGreaterThan(0);
  },
);
