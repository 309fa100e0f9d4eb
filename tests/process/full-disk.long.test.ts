import { expect, it } from 'vitest';
import { isLong } from '../support/tier.js';
import { runPreloaded } from './support/full-disk/harness.js';

// Fills the disk at each write of a startup, a shutdown and a takeover. Afterward, the node must start with all
// acknowledged data. Workers that share a directory must recover without a restart. The disk fails in four ways:
//
// - `once`: one write fails.
// - `writes`: all writes fail until space is freed, as on a copy-on-write file system.
// - `allocations`: overwriting still works, so `simplefile` can store a term but no entries.
// - `reserve`: free space is low, which has the same effect on `level`.

/** Failing every write is slow, so a short run takes a fixed sample. */
const stepOf = (scenario: string, disk: string): number =>
  isLong || disk === 'reserve' ? 1 : scenario === 'new' ? 11 : 4;

const subjects = ['raft-server level', 'raft-server simplefile', 'joinCluster', 'shared', 'simplefile', 'level'];
const sweeps = [
  ...['once', 'writes'].flatMap((disk) => [
    ...subjects.flatMap((subject) => [
      [subject, 'new', disk],
      [subject, 'existing', disk],
    ]),
    ['shared', 'takeover', disk],
  ]),
  ...[...subjects, 'thread', 'shared thread'].map((subject) => [
    subject,
    'new',
    subject.endsWith('level') ? 'reserve' : 'allocations',
  ]),
] as [subject: string, scenario: string, disk: string][];

it.concurrent.for(sweeps)(
  'survives a full disk at any write: %s, %s, %s',
  { timeout: 1_800_000 },
  async (sweep, context) => {
    const [subject, scenario, disk] = sweep;
    if (subject.startsWith('raft-server') && !isLong) context.skip('starts hundreds of servers; use pnpm test:long');
    const cases = await runPreloaded(context, 'preload.c', 'sweep.mjs', [...sweep, `${stepOf(scenario, disk)}`]);
    console.log(`${sweep.join(', ')}: ${cases} cases`);
    expect(Number(cases)).toBeGreaterThanOrEqual(isLong && disk !== 'reserve' ? 5 : 1);
  },
);
