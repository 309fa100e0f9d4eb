import { memoryStorage } from '@raft/storage-memory';
import { afterEach, describe, expect, test } from 'vitest';
import { StorageError } from '../../../src/index.js';
import type { MembershipChange, MembershipOptions } from '../../../src/index.js';
import { membershipControlOf } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const newDisk = () => tappedStorage(memoryStorage(), { hasIdentity: true });
const leader = () => cluster.member('1').node;
const request = (change: MembershipChange, options?: MembershipOptions) =>
  watch(leader().changeMembership(change, options));
const dryRun = (change: MembershipChange) => watch(membershipControlOf(leader())!.confirmQuorum(change, {}));

async function start(options: ClusterOptions = {}): Promise<void> {
  cluster = testCluster({ storage: newDisk, ...options });
  await cluster.elect();
  await cluster.clock.advance(2000);
}

async function expectWrite(): Promise<void> {
  const write = watch(leader().propose('write'));
  await cluster.clock.advance(100);
  expect(write.end).toBe('done');
}

describe.each([{ quiesce: false }, { quiesce: true }])('with quiesce: $quiesce', ({ quiesce }) => {
  describe.each([0, 10_000])('%i ms after node 3 has gone silent', (silentMs) => {
    async function startWithout3(): Promise<void> {
      await start({ options: { quiesce } });
      expect(membershipControlOf(leader())!.raft.isQuiescent).toBe(quiesce);
      // The connection stays open, so only the missing responses reveal the failure.
      cluster.transport('3').send = () => {};
      await cluster.clock.advance(silentMs);
    }

    test.each<MembershipChange>([{ remove: ['2'] }, { learners: ['2'] }, { remove: ['1'] }, { learners: ['1'] }])(
      'refuses %j and its dry run, and keeps committing',
      async (change) => {
        await startWithout3();
        const { membership } = leader().status();
        const outcomes = [dryRun(change), request(change)];
        await expectWrite();
        await cluster.clock.advance(2400);
        const error = { code: 'RAFT_MEMBER_UNREACHABLE', message: expect.stringContaining('node 3 is not responding') };
        expect(outcomes).toMatchObject([{ error }, { error }]);
        expect(leader().status().membership).toEqual(membership);
        await expectWrite();
      },
    );

    test.each<MembershipChange>([{ remove: ['3'] }, { learners: ['3'] }, { remove: ['2', '3'] }])(
      'accepts %j and its dry run without waiting for a timer',
      async (change) => {
        await startWithout3();
        const outcomes = [dryRun(change), request(change)];
        await cluster.clock.advance(5);
        expect(outcomes).toMatchObject([{ end: 'done' }, { end: 'done' }]);
      },
    );
  });
});

test('removes a voter if the missing one returns during the check', async () => {
  await start();
  cluster.network.isolate('3');
  const outcome = request({ remove: ['2'] });
  await cluster.clock.advance(2000);
  cluster.network.heal();
  await cluster.clock.advance(400);
  expect(outcome.value).toMatchObject({ voters: ['1', '3'] });
});

test('does not promote a learner that has just gone silent if the majority would need it', async () => {
  await start({ ids: ['1'], options: (id) => ({ isNew: id === '1' }) });
  await cluster.join('2');
  request({ learners: ['2'], addresses: { 2: '127.0.0.1:7002' } });
  await cluster.clock.advance(1000);
  cluster.network.isolate('2');
  const outcome = request({ add: ['2'] });
  await cluster.clock.advance(5000);
  expect(outcome.end).toBe('RAFT_LEARNER_BEHIND');
  await expectWrite();
});

test('does not count a voter that responds but cannot store entries, even if no write has revealed that', async () => {
  await start();
  const { storage } = cluster.member('3');
  storage.failAppend = () => new StorageError('RAFT_STORAGE_FULL', 'no space left');
  const early = request({ remove: ['2'] });
  await cluster.clock.advance(5000);
  expect(early.error).toMatchObject({ code: 'RAFT_TIMEOUT', message: expect.stringContaining('node 3 to catch up') });
  await expectWrite();

  const late = request({ remove: ['2'] }, { timeoutMs: 60_000 });
  await cluster.clock.advance(12_000);
  storage.failAppend = undefined;
  await cluster.clock.advance(5000);
  expect(late.end).toBe('done');
});

test('does not count a voter that has lost its storage', async () => {
  await start({ ids: ['1', '2', '3', '4', '5'], options: { readmitWiped: false } });
  await (await cluster.recreate('4', { bootstrap: undefined }, newDisk())).node.start();
  await cluster.clock.advance(1000);
  cluster.network.isolate('5');
  const outcome = request({ remove: ['2'] });
  await cluster.clock.advance(2500);
  expect(outcome.error).toMatchObject({
    message: expect.stringContaining('node 4 has lost its storage and node 5 is not responding'),
  });
  await expectWrite();
});

test('counts a voter that the same change moves to another address', async () => {
  await start();
  cluster.network.isolate('3');
  leader().on('membership', () => cluster.network.heal());
  const outcome = request({ remove: ['2'], addresses: { 3: 'elsewhere:7003' } });
  await cluster.clock.advance(1000);
  expect(outcome.value).toMatchObject({ voters: ['1', '3'] });
});

test('a dry run does not block a change, and does not wait for a node that has yet to join', async () => {
  await start();
  cluster.network.isolate('3');
  const outcomes = [dryRun({ remove: ['2'] }), dryRun({ add: ['4'], addresses: { 4: 'new:4' } })];
  outcomes.push(request({ remove: ['3'] }) as never);
  await cluster.clock.advance(5);
  expect(outcomes.slice(1)).toMatchObject([{ end: 'done' }, { end: 'done' }]);
  await cluster.clock.advance(2500);
  expect(outcomes[0]?.end).toBe('RAFT_MEMBER_UNREACHABLE');
});

test('a leader that is cut off reports that nothing was changed', async () => {
  await start();
  cluster.network.isolate('1');
  const outcomes = [dryRun({ remove: ['2'] }), request({ remove: ['2'] })];
  await cluster.clock.advance(1000);
  expect(outcomes.map(({ end }) => end)).toEqual(['RAFT_NOT_LEADER', 'RAFT_NOT_LEADER']);
});
