import { readFileSync } from 'node:fs';
import type { SnapshotMeta } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { entry, ids, ScriptedNodes } from './scripted-nodes.js';

/** Node 1 leads in term 1; entries 1 and 2 are on all disks and committed, and node 1 has applied them. */
function settled(): ScriptedNodes {
  const nodes = new ScriptedNodes();
  nodes.elect('1', 1);
  nodes.replicate([entry(1, 1), entry(2, 1)]);
  nodes.step('1', { commitIndex: 2 });
  nodes.apply('1', [entry(1, 1), entry(2, 1)], ['one', 'two']);
  nodes.step('1', { appliedIndex: 2 });
  return nodes;
}

const snapshot = (index: number, term: number): SnapshotMeta => ({
  index,
  term,
  configuration: { voters: ids, outgoing: [], learners: [], returning: [], addresses: {}, stores: {} },
  configurationIndex: 1,
});

/** Illegal steps, each with the message of the invariant that it violates. */
const violations: readonly (readonly [what: string, message: string, act: (nodes: ScriptedNodes) => void])[] = [
  ['writes an earlier term', 'the term of 2 goes back from 1 to 0', (nodes) => nodes.hard('2', 0, undefined)],
  ['changes its vote', '2 changes its vote from 1 to 3 in term 1', (nodes) => nodes.hard('2', 1, '3')],
  ['forgets its vote', '2 changes its vote from 1 to undefined in term 1', (nodes) => nodes.hard('2', 1, undefined)],
  ['reports an earlier term', 'the term of 2 goes back from 1 to 0', (nodes) => nodes.step('2', { term: 0 })],
  [
    'drops entries while it leads',
    'Leader Append-Only: 1 drops 1 entries while it leads',
    (nodes) => {
      nodes.write('1', { entries: [entry(3, 1)] });
      nodes.step('1');
      nodes.write('1', { truncateFrom: 3 });
      nodes.step('1');
    },
  ],
  [
    'drops a committed entry',
    '2 drops the committed entry 2:1 in term 1',
    (nodes) => nodes.write('2', { truncateFrom: 2 }),
  ],
  [
    'drops committed entries by resetting its log',
    '2 drops the committed entry 1:1 in term 1',
    (nodes) => nodes.write('2', { resetTo: { index: 0, term: 0 } }),
  ],
  [
    'becomes leader before its term is durable',
    '2 leads in term 2: its disk does not have that term',
    (nodes) => {
      nodes.hard('2', 2, '2', false);
      nodes.lead('2', 2);
    },
  ],
  [
    'becomes a second leader in the same term',
    'Election Safety: 1 and 2 lead in term 1',
    (nodes) => {
      nodes.disk('2').durable.hardState = { term: 1, votedFor: '2', commitIndex: 0 };
      nodes.disk('2').storeId = 'another';
      nodes.lead('2', 1);
    },
  ],
  ['leads without a quorum', '2 leads in term 2 without the votes of a quorum', (nodes) => nodes.elect('2', 2, ['2'])],
  [
    'leads with half of a joint quorum',
    '2 leads in term 2 without the votes of a quorum',
    (nodes) => {
      for (const voter of ['2', '3'] as const) nodes.vote(voter, 2, '2');
      const membership = { index: 2, voters: ids, learners: [], outgoing: ['1', '2', '4', '5'], addresses: {} };
      nodes.step('2', { term: 2, role: 'leader', membership });
    },
  ],
  [
    'votes twice',
    '3 votes for 1 and 2 in term 1',
    (nodes) => {
      nodes.disk('3').durable.hardState = { term: 1, votedFor: '2', commitIndex: 0 };
      nodes.send('3', { type: 'requestVoteResponse', to: '2', term: 1, preVote: false, granted: true });
      nodes.step('3');
    },
  ],
  [
    'becomes leader without a committed entry',
    'Leader Completeness: 3 leads in term 2 without the committed entry 2:1',
    (nodes) => {
      nodes.disk('3').written.entries.pop();
      nodes.elect('3', 2, ['2', '3']);
    },
  ],
  [
    'commits an entry that a later leader lacks',
    'Leader Completeness: 3 leads in term 2 without the committed entry 3:1',
    (nodes) => {
      nodes.elect('3', 2, ['2', '3']);
      for (const id of ['1', '2'] as const) nodes.write(id, { entries: [entry(3, 1)] });
      nodes.step('1', { commitIndex: 3 });
    },
  ],
  [
    'commits an older term’s entry by counting (figure 8)',
    'figure 8: the leader of term 2 directly commits 3:1 from an earlier term',
    (nodes) => {
      nodes.replicate([entry(3, 1)]);
      nodes.elect('2', 2, ['2', '3']);
      nodes.step('2', { commitIndex: 3 });
    },
  ],
  [
    'commits an entry before it is durable on a quorum',
    'the leader of term 1 commits 3, which no quorum has on its disks',
    (nodes) => {
      for (const id of ids) nodes.write(id, { entries: [entry(3, 1)] }, id === '1');
      nodes.step('1', { commitIndex: 3 });
    },
  ],
  [
    'commits an entry that is on no disk',
    '1 commits entry 3, which is on no disk',
    (nodes) => nodes.step('1', { commitIndex: 3, lastIndex: 3 }),
  ],
  [
    'decreases its commit index',
    'the commit index of 1 goes back to 1',
    (nodes) => nodes.step('1', { commitIndex: 1 }),
  ],
  [
    'commits beyond its log',
    'the commit index of 2 is past the end of its log',
    (nodes) => nodes.step('2', { commitIndex: 3 }),
  ],
  [
    'treats an uncommitted entry as committed',
    '2 mistakes entry 3 for committed, but no leader has committed it',
    (nodes) => {
      nodes.write('2', { entries: [entry(3, 1)] });
      nodes.step('2', { commitIndex: 3 });
    },
  ],
  [
    'has a different entry at a committed index',
    'State Machine Safety: 2 has 2:0 where 2:1 is committed',
    (nodes) => {
      nodes.disk('2').written.entries[1] = entry(2, 0);
      nodes.step('2', { commitIndex: 2 });
    },
  ],
  [
    'has a different entry with the same index and term',
    'Log Matching: 2 has a different entry 3 in term 1',
    (nodes) => {
      nodes.write('1', { entries: [entry(3, 1)] });
      nodes.write('2', { entries: [entry(3, 1, 'other')] });
    },
  ],
  [
    'has the same entry with a different predecessor',
    'Log Matching: the entry before 4:1 has term 0 on 2, not 1',
    (nodes) => {
      nodes.write('1', { entries: [entry(3, 1), entry(4, 1)] });
      nodes.write('2', { entries: [entry(3, 0), entry(4, 1)] });
    },
  ],
  [
    'decreases its applied index',
    'the applied index of 1 goes back to 1',
    (nodes) => nodes.step('1', { appliedIndex: 1 }),
  ],
  [
    'reports an uncommitted entry as applied',
    '2 has applied 1, which is not committed',
    (nodes) => nodes.step('2', { appliedIndex: 1 }),
  ],
  [
    'applies an entry that is not on its disk',
    '2 has applied 2, which is not on its disk',
    (nodes) => {
      nodes.disk('2').durable.entries.pop();
      nodes.step('2', { commitIndex: 2, appliedIndex: 2 });
    },
  ],
  [
    'applies twice',
    '1 applies 2 again, after 2',
    (nodes) => {
      nodes.apply('1', [entry(2, 1)], ['two']);
      nodes.step('1');
    },
  ],
  [
    'passes an uncommitted command to the state machine',
    '1 applies 3, which no leader has committed',
    (nodes) => {
      nodes.apply('1', [entry(3, 1)], ['three']);
      nodes.step('1');
    },
  ],
  [
    'passes the wrong command to the state machine',
    'State Machine Safety: 2 applies 1:1, but 1:1 is committed',
    (nodes) => {
      nodes.apply('2', [entry(1, 1, 'other')], ['one']);
      nodes.step('2', { commitIndex: 2 });
    },
  ],
  ['skips a command', '2 skips the command at 1', (nodes) => nodes.step('2', { commitIndex: 2, appliedIndex: 1 })],
  [
    'gets a different result for a command',
    'State Machine Safety: the command at 1 has a different result on 2 than on other nodes',
    (nodes) => {
      nodes.apply('2', [entry(1, 1)], ['another']);
      nodes.step('2', { commitIndex: 2, appliedIndex: 1 });
    },
  ],
  [
    'restores a snapshot of entries that no node has applied',
    '1 applies 4, but no node has applied the entry before it',
    (nodes) => {
      nodes.replicate([entry(3, 1), entry(4, 1)]);
      nodes.step('1', { commitIndex: 4 });
      nodes.disk('1').durable.snapshot = { meta: snapshot(3, 1), chunks: [] };
      nodes.invariants.restored('1');
      nodes.apply('1', [entry(4, 1)], ['four']);
      nodes.step('1', { appliedIndex: 4 });
    },
  ],
  [
    'sends a message with the wrong sender id',
    '1 sends a message from 2 to 3',
    (nodes) => {
      nodes.send('1', { type: 'readIndex', from: '2', to: '3' });
      nodes.step('1');
    },
  ],
  [
    'sends entries but is not the leader',
    '2 sends entries in term 1 but is not the leader',
    (nodes) => {
      nodes.send('2', { type: 'appendEntries', to: '3', prevLogIndex: 2, prevLogTerm: 1, entries: [] });
      nodes.step('2');
    },
  ],
  [
    'sends a snapshot but is not the leader',
    '2 sends a snapshot in term 1 but is not the leader',
    (nodes) => {
      nodes.send('2', { type: 'installSnapshot', to: '3', snapshot: snapshot(2, 1) });
      nodes.step('2');
    },
  ],
  [
    'sends a snapshot that does not match the committed log',
    '1 has a snapshot that ends at 2:0, but 2:1 is committed',
    (nodes) => {
      nodes.send('1', { type: 'installSnapshot', to: '3', snapshot: snapshot(2, 0) });
      nodes.step('1');
    },
  ],
  [
    'sends a snapshot with the wrong configuration',
    '1 has snapshot 2 with the configuration from index 2, not 0',
    (nodes) => {
      nodes.send('1', { type: 'installSnapshot', to: '3', snapshot: { ...snapshot(2, 1), configurationIndex: 2 } });
      nodes.step('1');
    },
  ],
  [
    'acknowledges a snapshot that it has not stored',
    '2 reports snapshot 9 as installed, but it is not on its disk',
    (nodes) => {
      nodes.send('2', { type: 'installSnapshotResponse', to: '1', outcome: 'installed', index: 9 });
      nodes.step('2');
    },
  ],
  [
    'sends a term before it is durable',
    '2 sends term 2 (requestVoteResponse), but its disk has 1',
    (nodes) => {
      nodes.hard('2', 2, undefined, false);
      nodes.send('2', { type: 'requestVoteResponse', to: '3', term: 2, preVote: false, granted: false });
      nodes.step('2', { term: 2 });
    },
  ],
  [
    'sends a vote before it is durable',
    '2 sends its vote for 3 in term 2, but its disk has 1',
    (nodes) => {
      nodes.hard('2', 2, '3', false);
      nodes.send('2', { type: 'requestVoteResponse', to: '3', term: 2, preVote: false, granted: true });
      nodes.step('2', { term: 2 });
    },
  ],
  [
    'acknowledges an entry before it is durable',
    '2 claims to match the leader of term 1 up to 3:1, but its disk has term undefined there',
    (nodes) => {
      for (const id of ['1', '2'] as const) nodes.write(id, { entries: [entry(3, 1)] }, id === '1');
      nodes.step('1');
      nodes.send('2', { type: 'appendEntriesResponse', to: '1', matchIndex: 3 });
      nodes.step('2');
    },
  ],
];

function messageOf(act: (nodes: ScriptedNodes) => void): string {
  try {
    act(settled());
  } catch (error) {
    return (error as Error).message;
  }
  return 'nothing';
}

describe('the invariants', () => {
  it.each(violations)('detect a node that %s', (_, message, act) => {
    expect(messageOf(act)).toBe(message);
  });

  it('each have a test that violates them', () => {
    const sources = ['node/checks/invariants', 'shared/messages', 'shared/ledger'].map((name) =>
      readFileSync(new URL(`../../src/simulator/${name}.ts`, import.meta.url), 'utf8'),
    );
    // Extract every failure message from the source, and turn its placeholders into wildcards.
    const texts = sources.join('').matchAll(/\(\) =>\s*`([^`]*)`/g);
    const patterns = [...texts].map(([, text = '']) =>
      text.replaceAll(/\$\{[^}]*\}|[.*+?^()|[\]\\]/g, (part) => (part.startsWith('$') ? '.*' : `\\${part}`)),
    );
    expect(patterns.length).toBeGreaterThan(30);
    const unseen = patterns.filter(
      (pattern) => !violations.some(([, message]) => new RegExp(`^${pattern}`).test(message)),
    );
    expect(unseen).toEqual([]);
  });

  it('accept correct steps', () => {
    const nodes = settled();
    nodes.step('2', { commitIndex: 2 });
    nodes.apply('2', [entry(1, 1), entry(2, 1)], ['one', 'two']);
    nodes.step('2', { appliedIndex: 2 });
    nodes.elect('2', 2, ['2', '3']);
    nodes.replicate([entry(3, 2)], ['2', '3']);
    nodes.send('3', { type: 'appendEntriesResponse', to: '2', matchIndex: 3 });
    nodes.step('3');
    nodes.step('2', { commitIndex: 3 });
    expect(nodes.invariants.ledger.committedIndex).toBe(3);
  });

  it('see the commit of a leader that stops in the same step', () => {
    const nodes = settled();
    nodes.replicate([entry(3, 1)]);
    nodes.step('1', { state: 'stopped', role: 'follower', commitIndex: 3 });
    expect(nodes.invariants.ledger.committedIndex).toBe(3);
  });

  it('account for entries that a leader with a full disk sent in the step in which it was deposed', () => {
    const nodes = settled();
    nodes.send('1', { type: 'appendEntries', to: '2', prevLogIndex: 2, prevLogTerm: 1, entries: [entry(3, 1)] });
    nodes.step('1', { role: 'follower' });
    nodes.write('2', { entries: [entry(3, 1)] });
    nodes.send('2', { type: 'appendEntriesResponse', to: '1', matchIndex: 3 });
    expect(() => nodes.step('2')).not.toThrow();
  });

  it('allow a full disk to also reject the batches after a rejected one (seed 2468)', () => {
    const nodes = settled();
    nodes.write('2', { entries: [entry(3, 1)] });
    nodes.step('2');
    nodes.step('1', { role: 'follower' });
    nodes.elect('3', 2);
    nodes.write('3', { entries: [entry(3, 2), entry(4, 2)] });
    nodes.step('3');
    nodes.refuse('2', { truncateFrom: 3, entries: [entry(3, 2)] });
    expect(() => nodes.refuse('2', { entries: [entry(4, 2)] })).not.toThrow();
  });

  it('allow the log to lag until the second write after a full disk (seed 21507)', () => {
    const nodes = settled();
    nodes.refuse('1', { entries: [entry(3, 1)] });
    nodes.step('1', { role: 'follower' });
    nodes.elect('3', 2);
    for (const id of ['2', '3']) nodes.write(id, { entries: [entry(3, 2)] });
    nodes.step('3', { commitIndex: 3 });
    nodes.write('1', { entries: [entry(3, 1)] });
    expect(() => nodes.step('1', { term: 2, commitIndex: 3 })).not.toThrow();
    // After the second write, the log on disk must match the committed entries.
    nodes.write('1', { truncateFrom: 3, entries: [entry(3, 1)] });
    expect(() => nodes.step('1', { term: 2, commitIndex: 3 })).toThrow('State Machine Safety');
  });

  it('allow a failed disk to lag behind the in-memory state of its node (seed 4805)', () => {
    const nodes = settled();
    nodes.write('2', { entries: [entry(3, 1)] });
    nodes.step('2');
    nodes.step('1', { role: 'follower' });
    nodes.elect('3', 2);
    for (const id of ['1', '3']) nodes.write(id, { entries: [entry(3, 2)] });
    nodes.step('3', { commitIndex: 3 });
    nodes.invariants.diskFailed('2');
    expect(() => nodes.step('2', { term: 2, commitIndex: 3 })).not.toThrow();
  });
});

it('accepts a truncation that a full disk has delayed until after the entry was committed', () => {
  const nodes = new ScriptedNodes();
  nodes.elect('1', 1);
  nodes.replicate([entry(1, 1)]);
  nodes.hard('3', 2, undefined);
  nodes.refuse('3', { truncateFrom: 1 });
  nodes.step('1', { role: 'follower' });
  nodes.elect('2', 3);
  nodes.replicate([entry(2, 3)], ['2', '1']);
  nodes.step('2', { commitIndex: 2 });
  expect(() => nodes.write('3', { truncateFrom: 1 })).not.toThrow();
  expect(() => nodes.write('1', { truncateFrom: 1 })).toThrow('1 drops the committed entry 1:1 in term 3');
});
