import { viewEntry } from '@raft/testkit';
import type { EntryView, NodeView } from '@raft/testkit';
import type { Member } from '../../../../packages/core/test/sim/member.js';

/** What a simulated node looks like. It shares with `before` what has not changed, as a run has thousands of views. */
export function viewMember(member: Member, before: NodeView | undefined): NodeView {
  const { id, isUp, isPaused, disk, host, deadlineAt } = member;
  const common = {
    id,
    disk: disk.isFull ? ('full' as const) : member.hasStalledDisk ? ('stalled' as const) : ('works' as const),
  };
  if (!isUp) {
    if (before?.state === 'down' && before.disk === common.disk) return before;
    const { term, votedFor, commitIndex } = disk.hardState;
    return {
      ...common,
      state: 'down',
      role: 'follower',
      term,
      votedFor,
      commitIndex,
      leaderId: undefined,
      deadline: undefined,
      appliedIndex: 0,
      followers: [],
      compactedTo: disk.base.index,
      log: disk.entries.map(viewEntry),
      configuration: disk.configuration ?? { voters: [], outgoing: [], learners: [] },
    };
  }
  const { raft, appliedIndex } = host;
  const { role, term, votedFor, leaderId, commitIndex, configuration } = raft;
  return {
    ...common,
    state: isPaused ? 'paused' : 'up',
    role,
    term,
    votedFor,
    leaderId,
    commitIndex,
    appliedIndex,
    configuration,
    compactedTo: raft.firstIndex - 1,
    log: viewLog(member, before?.log ?? []),
    followers: role === 'leader' ? [...raft.progress].map(([peer, { matchIndex }]) => ({ id: peer, matchIndex })) : [],
    deadline: deadlineAt === Number.POSITIVE_INFINITY ? undefined : deadlineAt,
  };
}

function viewLog({ host: { raft, disk } }: Member, before: readonly EntryView[]): readonly EntryView[] {
  const { firstIndex, lastIndex } = raft;
  const isKept = ({ index, term }: EntryView): boolean => index >= firstIndex && raft.termAt(index) === term;
  const keptTo = before.findLastIndex(isKept) + 1;
  if (before[0]?.index === firstIndex && before.length === keptTo && before.at(-1)?.index === lastIndex) return before;
  const log = before.slice(0, keptTo).filter(({ index }) => index >= firstIndex);
  for (let index = (log.at(-1)?.index ?? firstIndex - 1) + 1; index <= lastIndex; index++) {
    const [entry] = raft.cachedEntries(index, index, 1) ?? disk.read(index, index, 1);
    if (entry !== undefined) log.push(viewEntry(entry));
  }
  return log;
}
