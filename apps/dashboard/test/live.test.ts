import { describe, expect, it } from 'vitest';
import { findHeapProblems } from '../src/live/app-problems.js';
import { describeCostScope } from '../src/live/cost-scope.js';
import { follow } from '../src/live/flows.js';
import { addSample } from '../src/live/history.js';
import type { Sample } from '../src/live/history.js';
import { changes, findProblems, findSkippedChecks } from '../src/live/news.js';
import type { Say } from '../src/live/news.js';
import type { LiveNode, LiveReport } from '../src/live/report.js';
import { nameOf } from '../src/live/names.js';
import { lagOf, membersOf } from '../src/live/report.js';
import { rangeOf } from '../src/live/strips.js';
import { viewOf } from '../src/live/view.js';
import { words as en } from '../src/live/words.en.js';
import { words as zh } from '../src/live/words.zh.js';

type Status = NonNullable<LiveNode['status']>;

const membership = { index: 1, voters: ['1', '2', '3'], learners: [], outgoing: [], addresses: {} };
const status: Status = {
  role: 'follower',
  term: 2,
  leaderId: '1',
  commitIndex: 9000,
  appliedIndex: 9000,
  firstIndex: 1,
  lastIndex: 9000,
  snapshotIndex: 0,
  membership,
  peers: [],
  diskFull: false,
  healthy: true,
  removed: false,
};
const peer = { nextIndex: 9001, state: 'replicate' } as const;
const leading: Partial<Status> = { role: 'leader', peers: ['2', '3'].map((id) => ({ ...peer, id, matchIndex: 9000 })) };

/** Builds a report of three healthy nodes led by node 1, with overrides by id. `silent` makes a node unreachable. */
function report(given: Readonly<Record<string, Partial<Status> | 'silent'>> = {}): LiveReport {
  const nodes = ['1', '2', '3'].map((id): LiveNode => {
    const own = given[id] ?? {};
    const isSilent = own === 'silent';
    return { id, isSilent, status: { ...status, ...(id === '1' ? leading : {}), ...(isSilent ? {} : own) } };
  });
  return { clusterId: 'c', self: '1', nodes };
}

function say(all: readonly Say[]): string {
  // Every message must also have a Chinese translation.
  expect(all.every((each) => each(zh).endsWith('。'))).toBe(true);
  return all.map((each) => each(en)).join(' ');
}

describe('the dashboard reports the problem:', () => {
  const behind = { ...leading, peers: [{ id: '3', nextIndex: 1, matchIndex: 0, state: 'snapshot' as const }] };
  const joint = { ...membership, index: 5, voters: ['1'], outgoing: ['1', '2', '3'] };
  it.each<[string, LiveReport]>([
    ['', report()],
    [
      'The state of node 3 differs from other members at index 8,000. Fix the cause, make a member with the right state the leader, then run raft-client check --repair. A repair discards the writes that only the replaced members have, even acknowledged ones. See docs/operations/backups.md#check-and-repair-replicas.',
      report({ 2: { lastCheck: { index: 8000, differing: ['3'] } } }),
    ],
    ['', report({ 2: { lastCheck: { index: 7, differing: ['3'] } }, 3: { lastCheck: { index: 8, differing: [] } } })],
    ['Node 3 is not responding.', report({ 3: 'silent' })],
    ['Node 3 has lost its data, and its vote does not count yet.', report({ 3: { awaitsReadmission: true } })],
    [
      '2 of 3 voters are unreachable. Writes cannot commit without a quorum. Node 2 is not responding. Node 3 is not responding.',
      report({ 2: 'silent', 3: 'silent' }),
    ],
    [
      '2 of 3 voters are unreachable. Writes cannot commit without a quorum. Node 2 is not responding. Node 3 is not responding.',
      report({ 1: { ...leading, membership: joint }, 2: 'silent', 3: 'silent' }),
    ],
    ['There is no leader. Writes wait until one is elected.', report({ 1: { role: 'candidate', term: 3 } })],
    [
      'Node 3 is 9,000 entries behind and is receiving a snapshot.',
      report({ 1: behind, 3: { commitIndex: 0, appliedIndex: 0 } }),
    ],
    [
      '2 of 3 voters are unreachable. Writes cannot commit without a quorum. Node 2 is not responding. Node 3 is isolated from its peers.',
      { ...report({ 2: 'silent' }), local: { processes: {}, isolated: ['3'], dropped: {}, load: 0 } },
    ],
    [
      'This instance has no cluster yet. It is waiting for 3 instances.',
      {
        ...report(),
        nodes: report({ 1: { membership: { ...membership, voters: [] } } }).nodes.slice(0, 1),
        waitingFor: '3 instances',
      },
    ],
    [en.twoClusters(), { ...report(), otherClusters: 1 }],
    ['Node 2 cannot append entries because its disk is full.', report({ 2: { diskFull: true } })],
    ['Node 2 has 5,000 committed entries left to apply.', report({ 2: { appliedIndex: 4000 } })],
  ])('%s', (text, given) => expect(say(findProblems(given))).toBe(text));
});

describe('a high write latency', () => {
  const slow = 'Log writes on node 2 take 250 ms, including event-loop lag.';
  const written = report({ 2: { writeMs: 250, lastIndex: 9001 } });
  const idle = report({ 2: { writeMs: 250 } });

  /** Returns the problems after each report, given the second at which it arrives. */
  function problemsAfter(...reports: [second: number, report: LiveReport][]): string[] {
    let history: readonly Sample[] = [];
    return reports.map(([second, each]) => {
      history = addSample(history, each, second * 1000);
      return say(findProblems(each, history));
    });
  }

  it("is reported for ten seconds after the node's log changed", () => {
    const problems = problemsAfter([0, idle], [0.2, written], [9, written], [10, written]);
    expect(problems).toEqual(['', slow, slow, '']);
  });

  it('is not reported if only another node has written', () => {
    const other = report({ 2: { writeMs: 250 }, 3: { lastIndex: 9001 } });
    expect(problemsAfter([0, idle], [1, other])).toEqual(['', '']);
  });

  it("is not reported from a node's first status, or after a connection gap", () => {
    const unknown = { ...idle, nodes: idle.nodes.with(1, { id: '2', isSilent: false }) };
    expect(problemsAfter([0, unknown], [1, idle], [60, written]).slice(1)).toEqual(['', '']);
  });

  it('does not hide that an idle node is stalled', () => {
    expect(problemsAfter([0, report({ 2: { writeMs: 250, healthy: false } })])).toEqual([en.unhealthy('2')]);
  });
});

describe('the dashboard reports the event:', () => {
  const changed = (over: Partial<Status['membership']>): Partial<Status> => ({
    ...leading,
    membership: { ...membership, ...over },
  });
  it.each<[string, LiveReport, LiveReport]>([
    ['', report(), report()],
    [
      'Node 1 stopped responding. Node 2 was elected leader for term 3.',
      report(),
      report({ 1: 'silent', 2: { role: 'leader', term: 3 } }),
    ],
    [
      'Node 2 discarded entries 9,001 to 9,004: they were never committed, so no acknowledged write was lost.',
      report({ 2: { lastIndex: 9004 } }),
      report(),
    ],
    [
      'The voters are changing from 1 2 3 to 1 2 4. Joint consensus requires a majority of both sets.',
      report(),
      report({ 1: changed({ index: 7, voters: ['1', '2', '4'], outgoing: ['1', '2', '3'] }) }),
    ],
    ['Voters: 1 2; learners: 4.', report(), report({ 1: changed({ index: 8, voters: ['1', '2'], learners: ['4'] }) })],
    ['Node 3 is requesting votes for term 3.', report(), report({ 3: { role: 'preCandidate' } })],
    ['Node 3 took a snapshot at index 8,000.', report(), report({ 3: { snapshotIndex: 8000 } })],
    // The node may have taken this snapshot, received it, or read it from disk after a restart.
    ['Node 3 now has a snapshot at index 9,000.', report(), report({ 3: { snapshotIndex: 9000, firstIndex: 9001 } })],
  ])('%s', (text, before, after) => expect(say(changes(before, after))).toBe(text));
});

it.each([
  [
    false,
    'Node 3 exited. Its data remains on disk.',
    'Node 3 restarted and recovered its term, vote and log from disk.',
  ],
  [true, 'Node 3 exited. Its data was only in memory, and is lost.', 'Node 3 restarted without its data.'],
])('says what a killed node keeps (isVolatile: %s)', (isVolatile, killed, restarted) => {
  const where = (state: 'running' | 'ended'): LiveReport => ({
    ...report(),
    local: { processes: { 3: state }, isolated: [], dropped: {}, load: 0, isVolatile },
  });
  expect(say(changes(where('running'), where('ended')))).toBe(killed);
  expect(say(changes(where('ended'), where('running')))).toBe(restarted);
});

it.each([1e6, 1e15])('scales the logs from index %d for a lagging node, but not for an empty one', (base) => {
  const healthy = { ...status, firstIndex: base + 1, lastIndex: base + 900, commitIndex: base + 900 };
  const spanWith = (other: Partial<Status>): number => rangeOf([healthy, healthy, { ...healthy, ...other }]).span;
  expect(spanWith({ firstIndex: 1, lastIndex: 0, commitIndex: 0 })).toBe(200);
  expect(spanWith({ commitIndex: 0 })).toBe(200);
  expect(spanWith({ lastIndex: base + 600, commitIndex: base + 600 })).toBe(800);
});

it('describes an empty log', () => {
  expect(en.logOf('3', 1, 0, 0)).toBe('Log of 3: no entries; committed up to 0');
  expect(zh.logOf('3', 1, 0, 0)).toContain('没有条目');
  expect(en.logOf('3', 1, 1, 0)).toContain('entries 1 to 1');
});

function labeled(given: LiveReport, labels: readonly string[] = ['a', 'b', 'c']): LiveReport {
  return { ...given, nodes: given.nodes.map((node, at) => ({ ...node, label: labels[at] })) };
}

it('names members by their hosts in problems and events', () => {
  const after = labeled(
    report({ 1: 'silent', 2: { role: 'leader', term: 3, membership: { ...membership, index: 2 } } }),
  );
  expect(say(findProblems(after))).toBe('Node a is not responding.');
  expect(say(changes(labeled(report()), after))).toBe(
    'Node a stopped responding. Node b was elected leader for term 3. Voters: a b c.',
  );
});

it.each([
  [
    ['a', 'a', 'c'],
    ['h:1', 'h:2', 'i:1'],
    ['a:1', 'a:2', 'c'],
  ],
  [
    ['a', 'a', 'c'],
    ['h:1', 'i:1', 'j:1'],
    ['a (1)', 'a (2)', 'c'],
  ],
  [[], ['h:1', 'i:1', 'j:1'], ['1 (h)', '2 (i)', '3 (j)']],
  [[], ['h:1', 'h:2', 'h:3'], ['1', '2', '3']],
])('gives distinct names to members labeled %j at %j', (labels, list, names) => {
  const addresses = Object.fromEntries(list.map((address, at) => [at + 1, address]));
  const given = labeled(report({ 1: { membership: { ...membership, addresses } } }), labels);
  expect(given.nodes.map(({ id }) => nameOf(id, given))).toEqual(names);
});

it('shortens large indexes, and does not count skipped indexes as lag', () => {
  expect(say(changes(report(), report({ 3: { snapshotIndex: 1e15 + 42 } })))).toContain('index …000,042.');
  const { nodes } = report({ 1: { firstIndex: 1e15 + 1, lastIndex: 1e15 + 42 } });
  expect(lagOf(nodes[2]!, nodes[0])).toBe(42);
});

it('counts the whole log as the lag of an empty node that the leader has not reached', () => {
  const { nodes } = report({ 3: { leaderId: undefined, commitIndex: 0, appliedIndex: 0, lastIndex: 0 } });
  expect(lagOf(nodes[2]!, nodes[0])).toBe(9000);
});

it('keeps ten minutes of samples and reports no throughput across a connection gap', () => {
  let history: readonly Sample[] = [];
  for (let second = 0; second < 700; second++)
    for (const part of [0, 250])
      history = addSample(
        history,
        report({ 1: { ...leading, commitIndex: 9000 + second * 40 } }),
        second * 1000 + part,
      );
  expect(history).toHaveLength(600);
  expect(history.at(-1)).toMatchObject({ writes: 40, p99: undefined, lag: 0 });
  const later = addSample(history, report({ 1: { ...leading, commitIndex: 99_000 } }), 800_000);
  expect(later.at(-1)?.writes).toBeUndefined();
});

it('does not count the indexes that a new cluster skips as writes', () => {
  const at = (commitIndex: number): LiveReport => report({ 1: { ...leading, commitIndex } });
  const history = addSample(addSample([], at(1_799_174_000_000_009), 0), at(1_799_174_060_000_002), 1000);
  expect(history.map(({ writes }) => writes)).toEqual([undefined, undefined]);
});

it('shows a message flow for one second after its count increases', () => {
  const sent = (count: number): LiveReport => report({ 1: { sent: [{ to: '2', kind: 'heartbeat', count }] } });
  expect(follow([], undefined, sent(5), 0)).toEqual([]);
  const flows = follow([], sent(5), sent(6), 0);
  expect(follow(flows, sent(6), sent(6), 900)).toMatchObject([{ from: '1', to: '2', kind: 'heartbeat' }]);
  expect(follow(flows, sent(6), sent(6), 1000)).toEqual([]);
});

it('lists members whose status is unavailable without reporting a lost leader or quorum', () => {
  const membership = { index: 1, voters: ['1', '2', '3'], learners: [], outgoing: [], addresses: {} };
  const status = { role: 'follower', term: 2, leaderId: '2', healthy: true, peers: [], membership };
  const others = ['2', '3'].map((id) => ({ id, isSilent: false, unavailable: 'no service' }));
  const nodes = [{ id: '1', isSilent: false, status }, ...others] as unknown as LiveNode[];
  expect(findProblems({ clusterId: 'c', nodes }).map((say) => say(en))).toEqual([
    'The status of node 2 is not available: no service.',
    'The status of node 3 is not available: no service.',
  ]);
});

it('lists every member of a large cluster with its role and last contact, and draws only the voters', () => {
  const learners = Array.from({ length: 27 }, (_, at) => `0-${at}`);
  const peers = [{ ...peer, id: '0-0', matchIndex: 9000, lastContactMs: 4000 }];
  const { nodes, ...rest } = report({ 1: { ...leading, peers, membership: { ...membership, index: 2, learners } } });
  const large = { ...rest, nodes: [...learners.map((id) => ({ id, isSilent: false, status })), ...nodes] };
  expect(viewOf(large).nodes.map(({ id }) => id)).toEqual(['1', '2', '3']);
  const members = membersOf(large).map(({ node, role, lastContactMs }) => [node.id, role, lastContactMs]);
  expect(members).toHaveLength(30);
  expect(members.slice(0, 4)).toEqual([
    ['1', 'leader', undefined],
    ['2', 'voter', undefined],
    ['3', 'voter', undefined],
    ['0-0', 'learner', 4000],
  ]);
});

it('reports that automatic checks skip a node, which is still healthy', () => {
  const skipped = report({ 2: { autoCheckError: 'too large' } });
  expect(say(findSkippedChecks(skipped))).toBe('Automatic checks skip node 2: too large.');
  expect(findProblems(skipped)).toEqual([]);
});

it('warns once that a repair discards writes, in both languages', () => {
  const problems = findProblems(report({ 1: { ...leading, lastCheck: { index: 8, differing: ['2', '3'] } } }));
  const advice = (words: typeof en) => problems.map((each) => each(words)).filter((text) => text.includes('--repair'));
  expect(advice(en)).toEqual([expect.stringMatching(/discards the writes.*acknowledged/)]);
  expect(advice(zh)).toEqual([expect.stringMatching(/丢弃.*已确认的写入/)]);
});

it("charts the serving node's heap, and warns while it is almost full", () => {
  const heap = { liveBytes: 300, limitBytes: 400, isHigh: true };
  expect(addSample([], { ...report(), heap }, 0)).toMatchObject([{ heap }]);
  expect(say(findHeapProblems({ ...report(), heap }))).toContain('heap of node 1 is 75% full');
  expect(findHeapProblems({ ...report(), heap: { ...heap, liveBytes: 100, isHigh: false } })).toEqual([]);
  expect(findHeapProblems(report())).toEqual([]);
});

describe('the costliest calls', () => {
  it('name their node, and point to the leader only if this node does not run commands', () => {
    const scopeText = 'since it started. Each member counts only its own queries.';
    const scope = (given: Partial<LiveReport>): string => describeCostScope({ ...report(), ...given }, en);
    expect(scope({ self: '2', storesRows: true })).toMatch(/^On node 2, .* open the dashboard of node 1\.$/);
    expect(scope({ self: '1', storesRows: true })).toBe(`On node 1, ${scopeText}`);
    expect(scope({ self: '2' })).toBe(`On node 2, ${scopeText}`);
    const { nodes } = report({ 1: 'silent', 2: { leaderId: undefined } });
    expect(scope({ self: '2', storesRows: true, nodes })).toContain('knows of no leader');
  });
});
