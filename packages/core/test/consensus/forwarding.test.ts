import { describe, expect, it } from 'vitest';
import type { Propose } from '../../src/messages.js';
import { EntryType } from '../../src/types.js';
import { Cluster } from './support/cluster.js';

const MAX_SENDERS = 256;

function propose(cluster: Cluster, from: string, id: number): (string | undefined)[] {
  const command = { type: EntryType.command, data: new Uint8Array(1) };
  const message: Propose = { type: 'propose', from, to: '1', term: cluster.raft('1').term, id, commands: [command] };
  const { messages } = cluster.inject(message).effects;
  return messages.flatMap((response) => (response.type === 'proposeResponse' ? [response.refusal ?? 'accepted'] : []));
}

describe('forwarded commands', () => {
  it('are rejected from non-members, ignored beyond the sender limit, and still accepted from members', () => {
    const cluster = new Cluster({});
    cluster.elect('1');
    cluster.settle();
    const refused = Array.from({ length: MAX_SENDERS }, (_, n) => propose(cluster, `non-member-${n}`, 1));
    expect(new Set(refused.flat())).toEqual(new Set(['notLeader']));
    expect(refused.flat().length).toBe(MAX_SENDERS);
    expect(propose(cluster, 'one-more', 1)).toEqual([]);
    expect(propose(cluster, 'non-member-7', 2)).toEqual(['notLeader']);
    expect(propose(cluster, '2', 1)).toEqual(['accepted']);
  });
});
