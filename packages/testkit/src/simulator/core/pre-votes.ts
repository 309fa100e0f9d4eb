import type { Term } from '@raft/core';
import type { Raft } from '@raft/core/consensus';
import { must } from '../shared/violation.js';
import type { Host, Turn } from './host.js';

/** Checks that one process breaks ties between crossing pre-votes, and that no rival can keep it from campaigning. */
export class PreVoteChecker {
  #yieldedIn: Term | undefined;
  /** A step with several events does not show which one changed the role. */
  #mayHaveYieldedIn: Term | undefined;

  turned({ id, raft }: Host, { effects, received }: Turn, roleBefore: Raft['role']): void {
    // A server may yield once per loss of its leader.
    if (
      received.some(({ term, type }) => term === raft.term && (type === 'appendEntries' || type === 'installSnapshot'))
    )
      this.#yieldedIn = undefined;
    const rival = received.find((message) => message.type === 'requestVote');
    if (rival === undefined) return;
    if (effects.roleChange !== undefined) this.#mayHaveYieldedIn = raft.term;
    const [response] = effects.messages;
    const isOnlyEvent = received.length === 1 && effects.messages.length === 1;
    if (roleBefore !== 'preCandidate' || !rival.preVote || !isOnlyEvent) return;
    if (response?.type !== 'requestVoteResponse') return;
    const isSameLog = rival.lastLogIndex === raft.lastIndex && rival.lastLogTerm === raft.termAt(raft.lastIndex);
    const isPreferred = response.granted && rival.leaderQuery !== true && (!isSameLog || rival.from < id);
    if (raft.role === 'follower') {
      must(isPreferred, () => `${id} yields to ${rival.from}, which is not a better candidate`);
      must(this.#yieldedIn !== raft.term, () => `${id} yields twice in term ${raft.term}`);
      this.#yieldedIn = raft.term;
    } else if (isPreferred)
      must(this.#mayHaveYieldedIn === raft.term, () => `${id} risks a split vote with ${rival.from}`);
  }
}
