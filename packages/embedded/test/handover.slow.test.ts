import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import type { Cluster, SharedCluster } from '../src/index.js';
import { aborted } from '../../../tests/support/jobs.js';
import { freePeers, start, startThree, temporaryDirectory } from './support.js';

skipStalls();

const limits = { timeoutMs: 30_000 };
/** Longer than any test, so that only a job's end lets `close` continue. */
const closeGraceMs = 600_000;

/** Starts a job under a lock. The returned function lets the job write once more, and waits for it. */
async function startJob({ kv }: SharedCluster, name: string): Promise<() => Promise<unknown>> {
  let finish!: () => void;
  let job!: Promise<unknown>;
  await new Promise<void>((started) => {
    job = kv.withLock(name, async () => {
      await new Promise<void>((resolve) => ((finish = resolve), started()));
      await kv.set(name, 'done', limits);
    });
  });
  // This runs before the clusters are closed.
  onTestFinished(finish);
  return () => (finish(), job);
}

/** Starts the only voter of a cluster, and a learner that can take its place. */
async function voterAndSuccessor(shared: boolean) {
  const discover = Object.values(await freePeers(2));
  const directory = await temporaryDirectory();
  const options = { discover: discover[0], listen: discover[0], voters: 1, bootstrapExpect: 1, closeGraceMs };
  const logger = vi.fn();
  const countHosts = (): number => logger.mock.calls.filter((call) => call[2]?.event === 'hosting').length;
  const startVoter = (): Promise<Cluster> => start({ ...options, directory, shared, logger });
  const voter = await startVoter();
  await voter.ready(limits);
  const successor = await start({ discover, listen: discover[1], voters: 1, bootstrapExpect: 0 });
  await successor.ready(limits);
  const hasVote = (): boolean => successor.node.status().membership.voters.join() === successor.node.id;
  return { voter, successor, startVoter, hasVote, countHosts };
}

it('with discover, hands over the vote while a job is still running', async () => {
  const { voter, successor, hasVote } = await voterAndSuccessor(false);
  const finish = await startJob(voter, 'job');
  const closing = voter.close();
  await expect.poll(hasVote).toBe(true);
  await Promise.all([finish(), closing]);
  expect(await successor.kv.get('job', limits)).toBeDefined();
});

it('with peers, transfers leadership after the leader-only jobs and before the others', async () => {
  const { leader, followers } = await startThree({ closeGraceMs });
  const finish = await startJob(leader, 'job');
  let roleAtEnd: string | undefined;
  await new Promise<void>((started) => {
    leader.whileLeader(async ({ signal }) => {
      started();
      await aborted(signal);
      // A transfer that had begun would delay this write until there is another leader.
      await leader.kv.set('cleanup', 'done', limits);
      roleAtEnd = leader.node.status().role;
    });
  });
  const closing = leader.close();
  await expect.poll(() => followers.some(({ node }) => node.status().role === 'leader')).toBe(true);
  expect(roleAtEnd).toBe('leader');
  await Promise.all([finish(), closing]);
});

it('with shared, hands over the vote only once every worker is closing, and still admits a new worker', async () => {
  const { voter: host, startVoter, successor, hasVote, countHosts } = await voterAndSuccessor(true);
  const guest = await startVoter();
  const finishes = [await startJob(host, 'host'), await startJob(guest, 'guest')];
  const closings = [host.close()];
  await guest.kv.set('key', 'value', limits);
  // A member that is handing over is never ready.
  await guest.ready(limits);
  expect(countHosts()).toBe(1);
  expect(successor.node.status().membership.learners).toEqual([successor.node.id]);

  closings.push(guest.close());
  await expect.poll(hasVote).toBe(true);
  const late = await startVoter();
  onTestFinished(() => void finishes.map((finish) => finish()));
  await late.ready(limits);
  await Promise.all([...finishes.map((finish) => finish()), ...closings]);
});
