import { describe, expect, it } from 'vitest';
import { follow } from '../src/live/flows.js';
import { remember } from '../src/live/history.js';
import type { Sample } from '../src/live/history.js';
import { changes, complaints } from '../src/live/news.js';
import type { Say } from '../src/live/news.js';
import type { LiveNode, LiveReport } from '../src/live/report.js';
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

/** Three healthy nodes of which 1 leads, but for what is given by id; `silent` does not answer. */
function report(given: Readonly<Record<string, Partial<Status> | 'silent'>> = {}): LiveReport {
  const nodes = ['1', '2', '3'].map((id): LiveNode => {
    const own = given[id] ?? {};
    const isSilent = own === 'silent';
    return { id, isSilent, status: { ...status, ...(id === '1' ? leading : {}), ...(isSilent ? {} : own) } };
  });
  return { clusterId: 'c', self: '1', nodes };
}

function say(all: readonly Say[]): string {
  // Both languages have something to say.
  expect(all.every((each) => each(zh).endsWith('。'))).toBe(true);
  return all.map((each) => each(en)).join(' ');
}

describe('the page says what is wrong:', () => {
  const behind = { ...leading, peers: [{ id: '3', nextIndex: 1, matchIndex: 0, state: 'snapshot' as const }] };
  const joint = { ...membership, index: 5, voters: ['1'], outgoing: ['1', '2', '3'] };
  it.each<[string, LiveReport]>([
    ['', report()],
    ['3 does not answer.', report({ 3: 'silent' })],
    [
      '2 of 3 voters do not answer. Without a majority nothing can be written. 2 does not answer. 3 does not answer.',
      report({ 2: 'silent', 3: 'silent' }),
    ],
    [
      '2 of 3 voters do not answer. Without a majority nothing can be written. 2 does not answer. 3 does not answer.',
      report({ 1: { ...leading, membership: joint }, 2: 'silent', 3: 'silent' }),
    ],
    ['No node leads at the moment. Writes wait for an election.', report({ 1: { role: 'candidate', term: 3 } })],
    [
      '3 is 9,000 entries behind; a snapshot is on its way.',
      report({ 1: behind, 3: { commitIndex: 0, appliedIndex: 0 } }),
    ],
    [
      '2 of 3 voters do not answer. Without a majority nothing can be written. 2 does not answer. 3 is cut off from the other nodes.',
      { ...report({ 2: 'silent' }), local: { processes: {}, isolated: ['3'], dropped: {}, load: 0 } },
    ],
    ['The disk of 2 is full: it takes no entries.', report({ 2: { diskFull: true } })],
    ['The disk of 2 is slow: a write takes 250 ms.', report({ 2: { writeMs: 250 } })],
    ['2 still has to apply 5,000 entries.', report({ 2: { appliedIndex: 4000 } })],
  ])('%s', (text, given) => expect(say(complaints(given))).toBe(text));
});

describe('the page says what has happened:', () => {
  const changed = (over: Partial<Status['membership']>): Partial<Status> => ({
    ...leading,
    membership: { ...membership, ...over },
  });
  it.each<[string, LiveReport, LiveReport]>([
    ['', report(), report()],
    [
      '1 does not answer any more. A majority has elected 2: it leads in term 3.',
      report(),
      report({ 1: 'silent', 2: { role: 'leader', term: 3 } }),
    ],
    [
      '2 drops entries 9,001 to 9,004: they were never committed, so no client was told of a success.',
      report({ 2: { lastIndex: 9004 } }),
      report(),
    ],
    [
      'The members change from 1 2 3 to 1 2 4. Until that is done, a majority of both has to agree.',
      report(),
      report({ 1: changed({ index: 7, voters: ['1', '2', '4'], outgoing: ['1', '2', '3'] }) }),
    ],
    [
      'The members are 1 2; 4 learns.',
      report(),
      report({ 1: changed({ index: 8, voters: ['1', '2'], learners: ['4'] }) }),
    ],
    ['3 asks the others for their votes in term 3.', report(), report({ 3: { role: 'preCandidate' } })],
    ['3 has taken a snapshot of its state after entry 8,000.', report(), report({ 3: { snapshotIndex: 8000 } })],
  ])('%s', (text, before, after) => expect(say(changes(before, after))).toBe(text));
});

it('remembers the figures of ten minutes, and no writes over a gap', () => {
  let history: readonly Sample[] = [];
  for (let second = 0; second < 700; second++)
    for (const part of [0, 250])
      history = remember(history, report({ 1: { ...leading, commitIndex: 9000 + second * 40 } }), second * 1000 + part);
  expect(history).toHaveLength(600);
  expect(history.at(-1)).toMatchObject({ writes: 40, p99: undefined, lag: 0 });
  const later = remember(history, report({ 1: { ...leading, commitIndex: 99_000 } }), 800_000);
  expect(later.at(-1)?.writes).toBeUndefined();
});

it('shows messages only for a second after their count has risen', () => {
  const sent = (count: number): LiveReport => report({ 1: { sent: [{ to: '2', kind: 'heartbeat', count }] } });
  expect(follow([], undefined, sent(5), 0)).toEqual([]);
  const flows = follow([], sent(5), sent(6), 0);
  expect(follow(flows, sent(6), sent(6), 900)).toMatchObject([{ from: '1', to: '2', kind: 'heartbeat' }]);
  expect(follow(flows, sent(6), sent(6), 1000)).toEqual([]);
});

it('names members whose status is unavailable, without claiming that the leader or the quorum is lost', () => {
  const membership = { index: 1, voters: ['1', '2', '3'], learners: [], outgoing: [], addresses: {} };
  const status = { role: 'follower', term: 2, leaderId: '2', healthy: true, peers: [], membership };
  const others = ['2', '3'].map((id) => ({ id, isSilent: false, unavailable: 'no service' }));
  const nodes = [{ id: '1', isSilent: false, status }, ...others] as unknown as LiveNode[];
  expect(complaints({ clusterId: 'c', nodes }).map((say) => say(en))).toEqual([
    'The status of 2 is not available: no service.',
    'The status of 3 is not available: no service.',
  ]);
});
