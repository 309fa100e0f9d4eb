import { it, vi } from 'vitest';
import { runPreloaded } from '../support/full-disk/harness.js';

const works = /^works$/;
const givesUp = /cannot close the storage: the disk is not responding/;

const cases: [quirk: string, subject: string, outcome: RegExp][] = [
  ['hung', 'joinCluster', givesUp],
  ['hung', 'thread', givesUp],
  ['hung', 'shared', givesUp],
  ['hung', 'shared thread', givesUp],
  ['hung', 'level', givesUp],
  ['hung', 'raft-server simplefile', /raft-server: (shutdown timed out|cannot close the storage)/],
  ['held files', 'shared', works],
  ['no deletions', 'level', works],
  ['no directory fsync', 'shared', works],
  ['no directory fsync', 'raft-server simplefile', works],
  ['no directory fsync', 'level', /LevelDB needs .* fsync of files and directories/],
  ['no file locks', 'simplefile', /the file system must support file locks/],
  ['no hard links', 'level', works],
  ['block size 0', 'level', works],
  ['block size 0', 'simplefile', works],
  ['no statfs', 'level', works],
  ['no sockets', 'joinCluster', works],
  ['no sockets', 'shared', /shared requires Unix sockets/],
];

// All cases with a hung disk wait at the same time.
vi.setConfig({ maxConcurrency: 8 });

// The timeout is shorter than the hang in quirks.c.
it.concurrent.for(cases)(
  'works or names the problem: %s, %s',
  { timeout: 100_000 },
  async ([quirk, subject, outcome], context) => {
    context.expect(await runPreloaded(context, 'quirks.c', 'quirks.mjs', [subject, quirk])).toMatch(outcome);
  },
);
