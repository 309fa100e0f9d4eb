import { afterEach, describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

const MIN_TIMEOUT_MS = 500;
/** The longest wait before the early pre-vote. */
const GRACE_MS = 0.15 * MIN_TIMEOUT_MS;

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Starts a cluster with the default timing, and waits until no follower is bound by its start. */
async function start(own: (id: string) => Partial<Options> = () => ({}), rest: ClusterOptions = {}): Promise<Member> {
  const defaults = { heartbeatIntervalMs: undefined, electionTimeoutMs: undefined };
  cluster = testCluster({ options: (id) => ({ ...defaults, ...own(id) }), ...rest });
  const leader = await cluster.elect();
  await cluster.clock.advance(2 * MIN_TIMEOUT_MS);
  return leader;
}

const crash = (id: string): Promise<void> => cluster.transport(id).close();
const terms = (): number[] => cluster.members.map(({ node }) => node.status().term);
const successor = (): Member | undefined =>
  cluster.members.slice(1).find(({ node }) => node.status().role === 'leader');
const hasCampaigned = ({ log }: Member): boolean => log.some(({ message }) => message.startsWith('preCandidate'));

/** Returns the milliseconds until a node other than the first one leads. */
async function failoverMs(): Promise<number> {
  const from = cluster.clock.now();
  while (successor() === undefined && cluster.clock.now() - from < 10 * MIN_TIMEOUT_MS) await cluster.clock.advance(1);
  expect(successor()).toBeDefined();
  return cluster.clock.now() - from;
}

/** Advances to just after one of the leader's heartbeats, so that the next periodic one is as far away as possible. */
async function nextHeartbeat({ sends }: Member): Promise<void> {
  const { length } = sends;
  while (sends.length === length) await cluster.clock.advance(1);
  await cluster.clock.advance(1);
}

describe('a crashed leader', () => {
  test.each([3, 5, 7])('is replaced in one election, without an election timeout (%i voters)', async (count) => {
    const leader = await start(undefined, { ids: Array.from({ length: count }, (_, at) => String(at + 1)) });
    const { term } = leader.node.status();
    await crash('1');
    expect(await failoverMs()).toBeLessThanOrEqual(GRACE_MS);
    expect(successor()?.node.status().term).toBe(term + 1);
    expect(successor()?.log.map(({ message }) => message)).toContain(
      `preCandidate in term ${term}: lost the connection to the leader`,
    );
  });

  test('is replaced early although the first follower to campaign lacks an entry', async () => {
    const leader = await start();
    cluster.network.block(({ from, to }) => from === '1' && to === '2');
    watch(leader.node.propose('a'));
    await cluster.clock.advance(10);
    await crash('1');
    expect(await failoverMs()).toBeLessThanOrEqual(GRACE_MS);
    expect(successor()?.id).toBe('3');
  });

  test('is not replaced by a node with priority 0, which still votes early', async () => {
    await start((id) => (id === '2' ? { priority: 0 } : {}));
    await crash('1');
    expect(await failoverMs()).toBeLessThanOrEqual(GRACE_MS);
    expect([successor()?.id, hasCampaigned(cluster.member('2'))]).toEqual(['3', false]);
  });

  test('is replaced after an election timeout without Pre-Vote', async () => {
    await nextHeartbeat(await start(() => ({ preVote: false })));
    await crash('1');
    expect(await failoverMs()).toBeGreaterThan(MIN_TIMEOUT_MS);
  });

  test('is replaced as soon as before if only one follower notices the crash', async () => {
    const leader = await start(undefined, {
      transport: (id) => ({
        attach: (group, receiver) =>
          cluster.transport(id).attach(group, id === '3' ? { ...receiver, peerDown() {} } : receiver),
      }),
    });
    await nextHeartbeat(leader);
    await crash('1');
    const timeoutOf2 = MIN_TIMEOUT_MS * (1 + 1 / 3);
    expect(await failoverMs()).toBeCloseTo(timeoutOf2, -1);
  });

  test('gets no new commands: they wait for its successor', async () => {
    await start();
    await crash('1');
    await cluster.clock.advance(10);
    const follower = cluster.member('3');
    const [waiting, impatient] = [
      watch(follower.node.propose('a')),
      watch(follower.node.propose('b', { timeoutMs: 5 })),
    ];
    await cluster.clock.advance(GRACE_MS);
    expect(waiting.end).toBe('done');
    expect(impatient.error).toMatchObject({
      code: 'RAFT_TIMEOUT',
      message: expect.stringContaining('connection to leader 1 was lost'),
    });
  });
});

test('commands that wait during a brief disconnect go to the same leader', async () => {
  await start();
  cluster.network.cut('1', '3');
  await cluster.clock.advance(5);
  const outcome = watch(cluster.member('3').node.propose('a'));
  await cluster.clock.advance(5);
  cluster.network.heal();
  await cluster.clock.advance(5);
  expect(outcome.end).toBe('done');
});

describe('a live leader whose connections are refused', () => {
  // The lease is first needed long before the connections close, just before, or just after.
  const firstUses = [1000, 1, 0];

  test.each(firstUses)('serves no stale lease read (first read %i ms earlier)', async (earlierMs) => {
    const leader = await start();
    await nextHeartbeat(leader);
    if (earlierMs > 0) watch(leader.node.read('all', { level: 'lease' }));
    await cluster.clock.advance(earlierMs);
    cluster.network.isolate('1');
    await failoverMs();
    const write = watch(successor()!.node.propose('a'));
    await cluster.clock.advance(1);
    expect(write.end).toBe('done');
    const read = watch(leader.node.read('all', { level: 'lease' }));
    await cluster.clock.advance(1);
    expect(read.value).toBeUndefined();
  });

  test.each(firstUses)('runs no job next to its successor (job added %i ms earlier)', async (earlierMs) => {
    await nextHeartbeat(await start());
    let [running, most] = [0, 0];
    const stops = cluster.members.map(({ node }) =>
      node.whileLeader(async ({ signal }) => {
        most = Math.max(most, ++running);
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        running--;
      }),
    );
    if (earlierMs > 0) await cluster.clock.advance(earlierMs);
    cluster.network.isolate('1');
    await cluster.clock.advance(6 * MIN_TIMEOUT_MS);
    const seen = [most, running];
    await Promise.all(stops.map((stop) => stop()));
    await cluster.clock.advance(1);
    expect(seen).toEqual([1, 1]);
  });

  test('keeps the vote of a follower that has promised it, even if the candidate has not', async () => {
    const leader = await start();
    cluster.network.block(({ from, to }) => from === '1' && to === '2');
    const read = watch(leader.node.read('all', { level: 'lease' }));
    await cluster.clock.advance(1);
    expect(read.end).toBe('done');
    cluster.network.isolate('1');
    expect(await failoverMs()).toBeGreaterThanOrEqual(MIN_TIMEOUT_MS - 1);
    expect(hasCampaigned(cluster.member('2'))).toBe(true);
  });

  test('keeps its followers for an election timeout if it is an earlier release, which always has a lease', async () => {
    const leader = await start(undefined, {
      transport: (id) => ({
        send: (group, messages) =>
          cluster.transport(id).send(
            group,
            messages.map((message) => ({ ...message, needsNoLease: undefined })),
          ),
      }),
    });
    watch(leader.node.propose('a'));
    await cluster.clock.advance(1);
    cluster.network.isolate('1');
    expect(await failoverMs()).toBeGreaterThan(MIN_TIMEOUT_MS);
  });
});

describe('a live leader is not deposed', () => {
  async function expectNoElection(fault: () => Promise<void>, options?: ClusterOptions): Promise<void> {
    await nextHeartbeat(await start(undefined, options));
    const before = terms();
    await fault();
    cluster.network.heal();
    await cluster.clock.advance(4 * MIN_TIMEOUT_MS);
    expect([terms(), cluster.member('1').node.status().role]).toEqual([before, 'leader']);
  }

  test.each([25, 60, 3000])('if one link breaks for %i ms', (ms) =>
    expectNoElection(async () => {
      cluster.network.cut('1', '2');
      await cluster.clock.advance(ms);
    }),
  );

  test.each([25, 60, 3000])('if a proxy in front of one follower restarts in %i ms', (ms) =>
    expectNoElection(async () => {
      cluster.network.isolate('2');
      await cluster.clock.advance(ms);
    }),
  );

  test.each([5, 25, 45])('if its connections are reset, and back after %i ms', (ms) =>
    expectNoElection(async () => {
      cluster.network.isolate('1');
      await cluster.clock.advance(ms);
    }),
  );

  test.each([
    ['the leader', ['1']],
    ['its followers', ['2', '3']],
  ])('if its connections are reset, and the new ones are reported only to %s', (_, informed) =>
    expectNoElection(
      async () => {
        cluster.network.isolate('1');
        await cluster.clock.advance(25);
      },
      {
        transport: (id) => ({
          attach: (group, receiver) =>
            cluster.transport(id).attach(group, informed.includes(id) ? receiver : { ...receiver, peerUp() {} }),
        }),
      },
    ),
  );

  test.each([
    ['first', ['1', '2']],
    ['last', ['2', '1']],
  ])("if all connections close, the leader's %s, and the followers find each other before it", (_, order) =>
    expectNoElection(async () => {
      for (const id of order) {
        if (id === '1') cluster.network.isolate('1');
        else cluster.network.cut('2', '3');
        await cluster.clock.advance(1);
      }
      await cluster.clock.advance(30);
      cluster.network.heal('2', '3');
      await cluster.clock.advance(200);
    }),
  );
});

describe('on a link with a round trip of 20 ms', () => {
  const leader = (except?: string): Member | undefined =>
    cluster.members.find(({ id, node }) => id !== except && node.status().role === 'leader');

  async function startDistant(): Promise<void> {
    const random = seededRandom(7919);
    let isElected = false;
    // The first node wins the first election.
    await start((id) => ({ random: () => (isElected ? random() : (Number(id) - 1) / 3) }));
    isElected = true;
    cluster.network.setFaults({ delayMs: { min: 10, max: 10.5 } });
    await cluster.clock.advance(2000);
  }
  afterEach(async () => {
    cluster.network.setFaults({});
    await cluster.clock.advance(20);
  });

  async function cutOffLeader(ms: number): Promise<void> {
    cluster.network.isolate(leader()!.id);
    await cluster.clock.advance(ms);
    cluster.network.heal();
  }

  test('a leader that returns during an early election does not leave the group without one', async () => {
    await startDistant();
    for (let ms = 40; ms <= 110; ms += 3) {
      await cutOffLeader(ms);
      await cluster.clock.advance(200);
      const write = watch(cluster.member('1').node.propose('a'));
      await cluster.clock.advance(50);
      expect([ms, write.end]).toEqual([ms, 'done']);
      await cluster.clock.advance(1000);
    }
  });

  test('a follower campaigns after a candidate that the returning leader has left behind', async () => {
    await startDistant();
    const held = cluster.network.block((message) => message.type === 'requestVote' && !message.preVote);
    const candidate = () => cluster.members.find(({ node }) => node.status().role === 'candidate');
    const voteRequest = () =>
      candidate()
        ?.sends.flat()
        .findLast((each) => each.type === 'requestVote' && !each.preVote);
    cluster.network.isolate('1');
    await cluster.clock.until(() => voteRequest() !== undefined, 'a follower has won the pre-vote');
    const { id } = candidate()!;
    const other = id === '2' ? '3' : '2';
    // The leader commits an entry with the other follower before the vote request arrives, and then crashes.
    cluster.network.heal();
    cluster.network.cut('1', id);
    watch(cluster.member('1').node.propose('a'));
    await cluster.clock.advance(100);
    expect(cluster.member(other).machine.applied).toMatchObject([{ command: 'a' }]);
    cluster.network.block(({ from, to }) => from === '1' || to === '1');
    held();
    cluster.transport(id).send('default', [{ ...voteRequest()!, to: other }]);
    await cluster.clock.advance(150);
    expect(leader('1')?.id).toBe(other);
  });

  test('pre-votes that crossed during a reset do not split the vote after a later crash', async () => {
    await startDistant();
    for (let crash = 0; crash < 15; crash++) {
      for (let reset = 0; reset < 6; reset++) {
        await cutOffLeader(64);
        await cluster.clock.advance(600);
      }
      const { id } = leader()!;
      cluster.network.isolate(id);
      await cluster.clock.advance(200);
      expect(leader(id)).toBeDefined();
      cluster.network.heal();
      await cluster.clock.advance(1300);
    }
  });
});
