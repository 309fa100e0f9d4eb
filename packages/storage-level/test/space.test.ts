import { spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { defaultReserveBytes, Space } from '../src/disk/space.js';

// With a limit of 0, tmpfs does not count inodes. With 1, it never has a free one.
test.for([0, 1])('ignores a count of free inodes that is always 0 (nr_inodes=%i)', async (inodes, { skip }) => {
  const directory = temporaryDirectory();
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=1g,nr_inodes=${inodes}`, 'tmpfs', directory]);
  skip(status !== 0, 'requires root and tmpfs support');
  onTestFinished(() => void spawnSync('umount', ['-l', directory]));
  expect(statfsSync(directory).ffree).toBe(0);
  expect(await new Space({ directory, reserveBytes: defaultReserveBytes }).admits(1, 'data')).toBe(true);
});
