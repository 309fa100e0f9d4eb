import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { shareOf } from '../../support/tier.js';
import { runMembers } from '../support/members.js';
import type { MembersOptions } from '../support/members.js';
import { runMemory } from '../support/memory.js';
import type { MemoryOptions } from '../support/memory.js';
import { runSustained } from '../support/sustained.js';
import type { SustainedOptions } from '../support/sustained.js';
import { runWiped } from '../support/wiped.js';
import type { WipedOptions } from '../support/wiped.js';

// `pnpm soak members`, `wiped`, `memory` and `disk` run one of these tests with larger parameters; see scripts/soak.mjs.
interface SoakRun {
  readonly members?: MembersOptions;
  readonly wiped?: WipedOptions;
  readonly memory?: MemoryOptions;
  readonly disk?: SustainedOptions;
}
const asked = process.env['RAFT_SOAK_RUN'];
const soak = asked === undefined ? null : (JSON.parse(asked) as SoakRun);
const timeout = soak === null ? 180_000 : 3_600_000;

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(
    join(soak === null ? tmpdir() : (process.env['RAFT_SOAK_DIRECTORY'] ?? tmpdir()), 'raft-soak-'),
  );
});
afterEach(async () => rm(directory, { recursive: true, force: true }));

async function place(): Promise<{ directory: string; basePort: number }> {
  return { directory, basePort: await freeBasePort() };
}

function printReport(report: unknown): void {
  if (soak !== null) console.log(JSON.stringify(report, undefined, 2));
}

type Run<Options> = Omit<Options, 'directory' | 'basePort'>;

/** Registers a suite, unless `pnpm soak` has selected another one. */
function describeSoak(name: keyof SoakRun, title: string, suite: () => void): void {
  if (soak !== null && !(name in soak)) return;
  describe(title, () => {
    suite();
  });
}

describeSoak('members', 'membership changes under load', () => {
  const small: Run<MembersOptions>[] = [
    {
      transport: 'tcp',
      storage: 'simplefile',
      callers: 8,
      valueBytes: 64,
      writesPerStep: 100,
      electionTimeoutMs: 1000,
    },
  ];
  it.each(soak?.members ? [soak.members] : small)(
    'grow to five, shrink to three and replace all nodes while the leader is killed, over $transport with $storage',
    { timeout },
    async (run) => {
      const report = await runMembers({ ...run, ...(await place()) });
      printReport(report);
      expect(report.members).toEqual(['6', '7', '8']);
      expect(report.acknowledged).toBeGreaterThan(6 * run.writesPerStep);
      // Timing is not checked in CI, where other tests run concurrently.
      if (soak !== null) expect(report.longestGapMs).toBeLessThanOrEqual(report.fourElectionTimeoutsMs);
    },
  );
});

describeSoak('wiped', 'a node that was wiped', () => {
  const small: Run<WipedOptions>[] = [
    {
      transport: 'tcp',
      storage: 'simplefile',
      bytes: 8 * 2 ** 20,
      callers: 8,
      valueBytes: 64,
      pauseMs: 5,
      writesBefore: 200,
      flags: ['--retained-entries', '10'],
    },
  ];
  it.each(soak?.wiped ? [soak.wiped] : small)(
    'is restored from a snapshot of $bytes bytes over $transport with $storage while writes continue',
    { timeout },
    async (run) => {
      const report = await runWiped({ ...run, ...(await place()) });
      printReport(report);
      expect(report.writesDuring).toBeGreaterThan(0);
    },
  );
});

describeSoak('memory', 'many writes with snapshots enabled', () => {
  const flags = ['--snapshot-threshold', '1000', '--retained-entries', '100'];
  const small: Run<MemoryOptions>[] = [
    { transport: 'tcp', storage: 'simplefile', writes: 5000, callers: 64, valueBytes: 256, keys: 1000, flags },
  ];
  it.each(soak?.memory ? [soak.memory] : small)(
    'keep memory and disk usage bounded, over $transport with $storage ($writes writes)',
    { timeout },
    async (run) => {
      const report = await runMemory({ ...run, ...(await place()) });
      printReport(report);
      expect(report.snapshotIndex).toBeGreaterThan(0);
      expect(report.samples).toHaveLength(10);
    },
  );
});

describeSoak('disk', 'writing many times the size of the log', () => {
  const load = { processes: 1, callers: 32, valueBytes: 32 * 1024, bytes: 2 ** 30, logBytes: 2 ** 27 };
  const storages = ['simplefile', 'level'] as const;
  const small: Run<SustainedOptions>[] = storages.flatMap((storage) =>
    shareOf(storage, storages, [1, 8]).map((groups) => ({ ...load, storage, groups })),
  );
  it.each(soak?.disk ? [soak.disk] : small)(
    'keeps the directory within four times the log, with $storage and $groups groups',
    { timeout },
    async (run) => {
      const report = await runSustained({ ...run, ...(await place()) });
      printReport(report);
      expect(report.elections).toBe(0);
      for (const { directoryMiB, logMiB } of report.peaks) expect(directoryMiB).toBeLessThanOrEqual(4 * logMiB);
    },
  );
});
