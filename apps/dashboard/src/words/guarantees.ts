import type { Guarantee, Violation } from '@raft/testkit/internal';
import type { Language } from './language.js';

const guarantees: Readonly<Record<Guarantee, Readonly<Record<Language, string>>>> = {
  electionSafety: { en: 'Each term has at most one leader.', zh: '每个任期最多只有一个领导者。' },
  oneVotePerTerm: {
    en: 'A node votes at most once per term, even after a crash.',
    zh: '每个节点在一个任期只有一票，崩溃之后也是如此。',
  },
  logMatching: {
    en: 'If two logs contain an entry with the same index and term, they are identical up to that entry.',
    zh: '如果两份日志包含索引和任期都相同的条目，那么它们到该条目为止完全相同。',
  },
  leaderAppendOnly: {
    en: 'A leader never deletes or overwrites entries in its own log.',
    zh: '领导者从不删除或覆盖自己日志中的条目。',
  },
  leaderCompleteness: {
    en: 'A committed entry is in the log of every later leader.',
    zh: '已提交的条目一定在以后每个领导者的日志里。',
  },
  stateMachineSafety: {
    en: 'No two nodes apply different entries at the same index.',
    zh: '任何两个节点都不会在同一索引处应用不同的条目。',
  },
  currentTermCommit: {
    en: 'A leader counts replicas only for entries from its current term. Earlier entries are committed indirectly.',
    zh: '领导者只为自己任期的条目计算副本数。旧任期的条目随之提交，从不单独提交。',
  },
  durability: { en: 'A node acknowledges only what it has written to disk.', zh: '节点只确认已写入磁盘的内容。' },
  linearizableReads: {
    en: 'A read never misses a write that was acknowledged before it began.',
    zh: '读取不会漏掉它开始之前已确认的写入。',
  },
  convergence: {
    en: 'Once the faults end, the cluster elects a leader and all logs converge.',
    zh: '故障结束之后，集群会选出领导者，所有节点的日志趋于一致。',
  },
};

/** Returns the guarantee that a failed check protects, or undefined if it checks a lower-level invariant. */
export function guaranteeFor(failure: unknown, language: Language): string | undefined {
  // The simulator of whole nodes is a separate bundle with its own copy of the class, so `instanceof` would fail.
  const guarantee = (failure as Partial<Violation> | undefined)?.guarantee;
  return guarantee && guarantees[guarantee][language];
}
