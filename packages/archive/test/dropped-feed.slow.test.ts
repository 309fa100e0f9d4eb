import { readdirSync, readlinkSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { collectGarbage } from '../../../tests/support/garbage.js';
import { readChanges } from '../src/index.js';
import { archivedWorld } from './support.js';

function openFilesIn(directory: string): string[] {
  return readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      return [readlinkSync(`/proc/self/fd/${fd}`)].filter((path) => path.startsWith(directory));
    } catch {
      return []; // It has been closed since the listing.
    }
  });
}

// If Node.js collects the file instead, its uncaught exception fails the run.
test('a dropped feed closes its file', async ({ skip }) => {
  skip(process.platform !== 'linux', 'needs /proc');
  const world = await archivedWorld();
  await world.call('put', 'b', 2);
  await world.sync();
  const feeds = [readChanges(world.directory)];
  while ((await feeds[0]!.next()).value!.cause !== 'call');
  expect(openFilesIn(world.directory)).toHaveLength(1);
  feeds.pop();
  await vi.waitFor(() => {
    collectGarbage();
    expect(openFilesIn(world.directory)).toEqual([]);
  });
});
