import { afterEach, expect, test } from 'vitest';
import { SILENCE_MS, snapshotLink } from '../support/snapshot-link.js';
import type { SnapshotLink } from '../support/snapshot-link.js';

let link: SnapshotLink;
afterEach(() => link.sender.stop());

test('a follower whose restore hangs does not keep the next follower waiting for its snapshot', async () => {
  link = await snapshotLink(1000, { maxStreams: 1 }, ['2', '3']);
  link.target.installing = new Promise(() => {});
  link.sender.start('2', 3);
  link.sender.start('3', 3);
  await link.clock.advance(SILENCE_MS);
  expect(await link.arrived('3')).toEqual([...link.content]);
});

test('the leader gives up on a follower that keeps restarting at the same offset', async () => {
  link = await snapshotLink(2000, { maxStreams: 1 }, ['2', '3']);
  link.lose = (message) => message.type === 'installSnapshot' && message.to === '2' && message.offset >= 500;
  link.sender.start('2', 3);
  link.sender.start('3', 3);
  const { lose } = link;
  for (let restarts = 0; restarts < 20; restarts++) {
    await link.clock.advance(SILENCE_MS);
    await link.target.restart();
    // Let one chunk through, so that the follower responds with offset 0.
    link.lose = () => ((link.lose = lose), false);
  }
  expect(link.failed).toEqual(['2']);
  expect(await link.arrived('3')).toEqual([...link.content]);
});
