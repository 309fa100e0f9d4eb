// Fills the disk at the writes of a startup, a shutdown or a takeover. Afterward, the node must start with all
// acknowledged data. Workers that share a directory must recover without a restart.
import { expect, it } from 'vitest';
import { shareOf, sweepOffset, sweepStep } from '../../support/tier.js';
import { runPreloaded } from '../support/full-disk/harness.js';

/**
 * How the disk fails:
 *
 * - `once`: one write fails.
 * - `writes`: all writes fail until space is freed, as on a copy-on-write file system.
 * - `allocations`: overwriting still works, so `simplefile` can store a term but no entries.
 * - `reserve`: free space is low, which has the same effect on `level`.
 */
type Disk = 'once' | 'writes' | 'allocations' | 'reserve';
type Sweep = [subject: string, scenario: 'new' | 'existing' | 'takeover', disk: Disk];

/** Returns the sweeps of a first start and a restart. */
function starts(subject: string): Sweep[] {
  return [
    [subject, 'new', 'once'],
    [subject, 'new', 'writes'],
    [subject, 'new', subject.endsWith('level') ? 'reserve' : 'allocations'],
    [subject, 'existing', 'once'],
    [subject, 'existing', 'writes'],
  ];
}

// Each case starts a server twice, and both backends also have their own sweeps.
const servers = ['raft-server simplefile', 'raft-server level'];
const sweeps: Sweep[] = [
  ...servers.flatMap((server) => shareOf(server, servers, starts(server))),
  ...['simplefile', 'level', 'joinCluster', 'shared'].flatMap(starts),
  ['shared', 'takeover', 'once'],
  ['shared', 'takeover', 'writes'],
  ['thread', 'new', 'allocations'],
  ['shared thread', 'new', 'allocations'],
];

it.concurrent.for(sweeps)('survives a full disk: %s, %s, %s', { timeout: 1_800_000 }, async (sweep, context) => {
  // A start checks the free space too few times to take a sample.
  const isShort = sweep[2] === 'reserve';
  const [offset, step] = isShort ? [0, 1] : [sweepOffset, sweepStep];
  const cases = await runPreloaded(context, 'preload.c', 'sweep.mjs', [...sweep, `${offset}`, `${step}`]);
  console.log(`${sweep.join(', ')}: ${cases} cases`);
  expect(Number(cases) * step).toBeGreaterThanOrEqual(isShort ? 1 : 5);
});
