import { RaftError } from '@raft/core';
import type { StateMachineVersion } from '@raft/core';
import type { KvStatus } from '@raft/kv';
import { describe, expect, test } from 'vitest';
import { fetchStatuses, statusJson, statusTable, explainNoLeader } from '../src/commands/status.js';
import type { StatusResponse } from '../src/commands/status.js';

const membership = { index: 1, voters: ['1'], learners: [], outgoing: [], addresses: {} };
const status: KvStatus = {
  id: '1',
  clusterId: 'c',
  storeId: 's',
  role: 'follower',
  term: 2,
  leaderId: '2',
  membership,
  peers: [],
  commitIndex: 9,
  appliedIndex: 9,
  firstIndex: 1,
  lastIndex: 9,
  snapshotIndex: 0,
  version: '1.0.0',
  diskFull: false,
  healthy: true,
  removed: false,
};

test("appends a high write latency to the server's row without changing the columns", () => {
  const rowOf = (writeMs: number): string | undefined =>
    statusTable([{ address: 'a:1', status: { ...status, writeMs } }]).split('\n')[1];
  expect(rowOf(3)).toMatch(/1\.0\.0$/);
  expect(rowOf(1234.5)).toBe(`${rowOf(3)}  last log writes took 1235 ms, including event-loop lag`);
});

describe('a member that has lost its disk', () => {
  const peer = { id: '1', matchIndex: 9, nextIndex: 10, state: 'replicate' } as const;
  function rowOf(own: Partial<KvStatus>, seen: Partial<KvStatus['peers'][number]> = {}): string | undefined {
    const leader: KvStatus = { ...status, id: '2', role: 'leader', peers: [{ ...peer, ...seen }] };
    const responses = [{ ...status, ...own }, leader].map((one) => ({ address: `a:${one.id}`, status: one }));
    return statusTable(responses).split('\n')[1];
  }

  test('lags by the whole log until the leader reaches it', () => {
    expect(rowOf({})).toMatch(/ 0 +1\.0\.0$/);
    expect(rowOf({ lastIndex: 0 })).toMatch(/ 9 +1\.0\.0$/);
    expect(rowOf({ lastIndex: 0 }, { responsive: false })).toMatch(/ 9 +1\.0\.0 +does not respond to the leader$/);
  });

  test('does not lag by the indexes that the cluster skipped when it formed', () => {
    const start = 1_799_174_009_590_000;
    const peers = [{ ...peer, matchIndex: 0 }];
    const leader: KvStatus = { ...status, id: '2', role: 'leader', firstIndex: start + 1, lastIndex: start + 8, peers };
    const responses = [{ ...status, lastIndex: 0 }, leader].map((one) => ({ address: `a:${one.id}`, status: one }));
    expect(statusTable(responses).split('\n')[1]).toMatch(/ 9 +1\.0\.0$/);
  });

  test('is marked until its vote counts, whether it or the leader says so', () => {
    const marked = expect.stringMatching(/ 0 +1\.0\.0 +lost its data: its vote does not count yet$/);
    expect([rowOf({ awaitsReadmission: true }), rowOf({}, { awaitsReadmission: true })]).toEqual([marked, marked]);
  });
});

test('does not show a server that requires a token as unreachable', async () => {
  const errors = [new RaftError('RAFT_UNAUTHENTICATED', 'no token'), new RaftError('RAFT_CHANNEL_LOST', 'nobody')];
  const client = { status: async (at: string) => Promise.reject(errors[Number(at)]!) };
  const rows = statusTable(await fetchStatuses(['0', '1'], client)).split('\n');
  expect(rows.slice(1)).toEqual([
    expect.stringMatching(/refused +no token$/),
    expect.stringMatching(/unreachable +nobody$/),
  ]);
});

test('explains a failure by whether the servers have no leader or were removed', async () => {
  const alone = { ...status, leaderId: undefined };
  const removed = { ...alone, removed: true };
  const why = async (...responses: (KvStatus | undefined)[]): Promise<string | undefined> => {
    const client = { status: async (at: string) => responses[Number(at)] ?? Promise.reject(new Error('no answer')) };
    return explainNoLeader(Object.keys(responses), client);
  };
  expect(await why(removed, undefined)).toBe(
    'node 1 was removed from the cluster; pass the current members in --peers',
  );
  expect(await why(removed, alone)).toBe('no known leader; see the server logs for which votes are missing');
  const waiting = { ...alone, membership: { ...membership, voters: [] } };
  expect(await why(waiting)).toMatch(/^node 1 is not part of a cluster yet; see the server log/);
  expect(await why(waiting, alone)).toMatch(/^no known leader/);
  expect(await why(alone, status)).toBeUndefined();
  expect(await why(undefined)).toBeUndefined();
});

test('does not query a server again at its address in the membership', async () => {
  const membership = { ...status.membership, addresses: { [status.id]: 'inside:1', other: 'inside:2' } };
  const lost = new RaftError('RAFT_CHANNEL_LOST', 'no such name');
  const client = {
    status: async (at: string) => (at === 'outside:1' ? { ...status, membership } : Promise.reject(lost)),
  };
  expect((await fetchStatuses(['outside:1'], client)).map(({ address }) => address)).toEqual(['outside:1', 'inside:2']);
});

test('does not query a former member that only an outdated server remembers', async () => {
  const outdated = { ...status, id: '1', membership: { ...status.membership, index: 7, addresses: { 5: 'gone:1' } } };
  const current = { ...status, id: '2', membership: { ...status.membership, index: 9, addresses: { 4: 'new:1' } } };
  const statuses = new Map<string, typeof status>([
    ['a:1', outdated],
    ['b:1', current],
  ]);
  const client = { status: async (at: string) => statuses.get(at) ?? Promise.reject(new Error('unreachable')) };
  expect((await fetchStatuses(['a:1', 'b:1'], client)).map(({ address }) => address)).toEqual(['a:1', 'b:1', 'new:1']);
});

test("shows each member's role and last contact when asked on a follower, with the voters first", async () => {
  const addresses = { c: 'c:1', a: 'a:1', b: 'b:1' };
  const shared = {
    ...status,
    leaderId: 'b',
    membership: { ...membership, voters: ['a', 'b'], learners: ['c'], addresses },
  };
  const peer = { matchIndex: 9, nextIndex: 10, state: 'replicate' } as const;
  const peers = [
    { ...peer, id: 'a', lastContactMs: 40.4 },
    { ...peer, id: 'c', lastContactMs: 12_300 },
  ];
  const statuses = new Map<string, KvStatus>([
    ['a:1', { ...shared, id: 'a' }],
    ['b:1', { ...shared, id: 'b', role: 'leader', peers }],
  ]);
  const client = { status: async (at: string) => statuses.get(at) ?? Promise.reject(new Error('timed out')) };
  const responses = await fetchStatuses(['a:1'], client);
  expect(statusTable(responses).split('\n').slice(1)).toEqual([
    expect.stringMatching(/^a:1 +a +follower .* last contact 40 ms ago$/),
    expect.stringMatching(/^b:1 +b +leader .*1\.0\.0$/),
    expect.stringMatching(/^c:1 +c +unreachable +learner; last contact 12 s ago; timed out$/),
  ]);
  expect(statusJson(responses)).toMatchObject({
    members: [
      { id: 'a', address: 'a:1', role: 'voter', lastContactMs: 40 },
      { id: 'b', role: 'leader', lastContactMs: 0 },
      { id: 'c', role: 'learner', lastContactMs: 12_300 },
    ],
  });
});

test('shows what automatic membership reports, even if the leader is unreachable', () => {
  const members = [{ id: '1', role: 'voter', lastContactMs: 70, stopping: false }] as const;
  const autopilot = { phase: 'joining', waitingFor: 'a vote', targetVoters: 3, otherClusters: 1, members } as const;
  expect(statusTable([{ address: 'a:1', status: { ...status, autopilot } }])).toMatch(
    / last contact 70 ms ago; joining: waiting for a vote; discovers ANOTHER CLUSTER: see its log$/,
  );
});

test('shows the newest check that any server knows, and the servers that checks skip', () => {
  const responses = [
    { address: 'a:1', status: { ...status, lastCheck: { index: 5, differing: ['1'] }, autoCheckError: 'too\nlarge' } },
    { address: 'a:2', status: { ...status, id: '2' } },
    { address: 'a:3', status: { ...status, id: '3', lastCheck: { index: 8, differing: ['2'] } } },
  ];
  expect(statusTable(responses).split('\n').slice(1)).toEqual([
    expect.stringMatching(/1\.0\.0 +skipped by automatic checks: too.+large$/),
    expect.stringMatching(/1\.0\.0 +STATE DIFFERS at index 8: see raft-client check$/),
    expect.stringMatching(/1\.0\.0$/),
  ]);
  expect(statusJson(responses)).toMatchObject({ lastCheck: { index: 8, differing: ['2'] } });
});

describe('the version of the state machine', () => {
  type Report = Partial<StateMachineVersion> | 'unversioned' | 'unreachable';
  const three = { ...membership, voters: ['1', '2', '3'], addresses: { 1: 'a:1', 2: 'a:2', 3: 'a:3' } };

  /** Node 1 leads. By default, a member runs version 1, supports version 2, and unless it leads, knows nothing of the others. */
  function responsesOf(...reports: Report[]): StatusResponse[] {
    return reports.map((report, at) => {
      const id = String(at + 1);
      if (report === 'unreachable') return { address: `a:${id}`, error: 'no response' };
      const defaults = {
        active: 1,
        latest: 2,
        waitingFor: id === '1' ? [] : three.voters.filter((other) => other !== id),
        isHeld: false,
      };
      const stateMachineVersion = report === 'unversioned' ? undefined : { ...defaults, ...report };
      const role = id === '1' ? 'leader' : 'follower';
      return {
        address: `a:${id}`,
        status: { ...status, id, role, leaderId: '1', membership: three, stateMachineVersion },
      };
    });
  }

  const footerOf = (...reports: Report[]): string | undefined => statusTable(responsesOf(...reports)).split('\n\n')[1];
  const switching = 'state machine: version 1 is active; the switch to version 2';

  test('is omitted if no member has a versioned definition', () => {
    expect(footerOf('unversioned', 'unversioned', 'unreachable')).toBeUndefined();
  });

  test('is the highest that any member has activated', () => {
    expect(footerOf({}, { active: 2 }, 'unreachable')).toBe('state machine: version 2 is active');
  });

  test('names the members that delay a switch, even if the leader runs the old application', () => {
    expect(footerOf('unversioned', { active: 0, latest: 1 }, { active: 0, latest: 1 })).toBe(
      'state machine: version 0 is active; the switch to version 1 is waiting for node 1',
    );
    expect(footerOf({ latest: 1, waitingFor: [] }, {}, 'unreachable')).toBe(`${switching} is waiting for nodes 1, 3`);
    expect(statusJson(responsesOf('unversioned', {}, {}))).toMatchObject({
      stateMachineVersion: { active: 1, latest: 2, waitingFor: ['1'], isHeld: false },
    });
  });

  test("uses the leader's report for an unreachable member", () => {
    expect(footerOf({ waitingFor: ['3'] }, {}, 'unreachable')).toBe(`${switching} is waiting for node 3`);
    expect(footerOf({ waitingFor: [] }, {}, 'unreachable')).toBe(`${switching} is in progress`);
  });

  test('names a member that has the version, but has not finished its rehearsal', () => {
    expect(footerOf({ waitingFor: ['3'] }, {}, {})).toBe(`${switching} is waiting for node 3`);
  });

  test('is held only while every member with the new version holds it', () => {
    const held = { isHeld: true };
    expect(footerOf(held, held, held)).toBe(`${switching} is held by automatic: false`);
    expect(footerOf(held, held, { latest: 1 })).toBe(
      `${switching} is waiting for node 3 and is held by automatic: false`,
    );
    expect(footerOf(held, {}, held)).toBe(`${switching} is in progress`);
  });

  test("includes the leader's failing alarms", () => {
    expect(footerOf({ active: 2, failingAlarms: 3 }, {}, {})).toContain('version 2 is active; FAILING ALARMS: 3');
    expect(statusJson(responsesOf({ failingAlarms: 3 }, {}, {}))).toMatchObject({
      stateMachineVersion: { failingAlarms: 3 },
    });
  });

  test('says whether the active version replicates rows', () => {
    const rows = { replicate: 'rows' } as const;
    expect(footerOf({}, { active: 2, ...rows }, {})).toBe('state machine: version 2 is active and replicates rows');
    expect(statusJson(responsesOf(rows, rows, rows))).toMatchObject({ stateMachineVersion: rows });
    expect(JSON.stringify(statusJson(responsesOf({}, {}, {})))).not.toContain('replicate');
    // Only one member has applied the switch back to commands.
    expect(footerOf(rows, { active: 2 }, rows)).toBe('state machine: version 2 is active');
  });

  test("follows each member's row, unless no member has a versioned definition", () => {
    expect(statusTable(responsesOf({}, { latest: 1 }, 'unversioned')).match(/definition version.*/g)).toEqual([
      'definition version 1 (has 2)',
      'definition version 1',
      'definition version 0',
    ]);
    expect(statusTable(responsesOf('unversioned', 'unversioned'))).not.toContain('definition');
  });

  test('is followed by the row counts of the most advanced member that reports them', () => {
    const responses = responsesOf({}, {}, {}).map((response, at) => {
      const tables = at === 0 ? undefined : [{ name: 'orders', rows: at }];
      return 'status' in response
        ? { ...response, status: { ...response.status, appliedIndex: [9, 7, 8][at]!, tables } }
        : response;
    });
    expect(statusTable(responses)).toMatch(/in progress\nrows: orders=2$/);
    expect(statusJson(responses)).toMatchObject({ tables: [{ name: 'orders', rows: 2 }] });
  });

  test('marks the rows that a rollback has left behind', () => {
    const tables = [
      { name: 'coupons', rows: 1, isUnknown: true },
      { name: 'orders', rows: 2 },
    ];
    const responses = responsesOf({}).map((response) =>
      'status' in response ? { ...response, status: { ...response.status, tables } } : response,
    );
    expect(statusTable(responses)).toMatch(/\nrows: coupons=1 \(not in the definition\) orders=2$/);
    expect(statusJson(responses)).toMatchObject({ tables });
  });

  test('shows on one line why the rehearsal failed', () => {
    expect(footerOf({ error: 'no\nseats' }, {}, {})).toMatch(/version 2 FAILED its rehearsal: no.+seats$/);
  });

  test('ignores a server that is not a member', () => {
    expect(footerOf({ latest: 1 }, { latest: 1 }, { latest: 1 }, {})).toBe('state machine: version 1 is active');
  });
});

test('shows the zones, including the zone of an unreachable member', () => {
  const members = ['1', '2'].map((id) => ({ id, zone: `rack-${id}`, role: 'voter' as const, stopping: false }));
  const autopilot = { phase: 'member', targetVoters: 3, otherClusters: 0, members } as const;
  const both = { ...membership, voters: ['1', '2'], addresses: { 1: 'a:1', 2: 'b:1' } };
  const responses = [
    { address: 'a:1', status: { ...status, membership: both, autopilot } },
    { address: 'b:1', error: 'down' },
  ];
  expect(statusTable(responses)).toMatch(/zone rack-1\n.*zone rack-2; /);
  expect(statusJson(responses)).toMatchObject({ members: [{ zone: 'rack-1' }, { zone: 'rack-2' }] });
});
