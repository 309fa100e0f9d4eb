import { expect, test } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { isDiskStall, StallWatch } from '../../src/node/stall-watch.js';
import { tappedStorage } from './support/tapped-storage.js';

async function hungAppend() {
  const clock = virtualClock();
  const events: unknown[] = [];
  const stalls = new StallWatch(clock, (_level, _message, fields) => void events.push(fields?.['event']));
  const disk = tappedStorage();
  const storage = stalls.wrap(disk);
  await storage.open({ clusterId: 'raft', nodeId: '1', groupId: 'default' });
  disk.hold();
  return { clock, events, stalls, disk, appended: storage.append({ entries: [] }) };
}

test('a hung write is logged once, and succeeds when the disk comes back', async () => {
  const { clock, events, disk, appended } = await hungAppend();
  await clock.advance(4000);
  expect(events).toEqual([]);
  await clock.advance(60_000);
  disk.release();
  await appended;
  await clock.advance(1000);
  expect(events).toEqual(['disk_stalled', 'disk_resumed']);
});

test('a shutdown gives up on a write after 15 s', async () => {
  const { clock, stalls, appended } = await hungAppend();
  let failure: unknown;
  stalls.limit(appended).catch((error: unknown) => (failure = error));
  await clock.advance(14_000);
  expect(failure).toBeUndefined();
  await clock.advance(2000);
  expect(isDiskStall(failure)).toBe(true);
});
