import type { Language } from './language.js';

/** The guarantee of Raft that each simulator check protects, looked up by the check's failure message. */
const guarantees: readonly (readonly [says: RegExp, texts: Readonly<Record<Language, string>>])[] = [
  [
    /^Election Safety|without the votes of a quorum/,
    { en: 'Each term has at most one leader.', zh: '每个任期最多只有一个领导者。' },
  ],
  [
    /votes for|its vote/,
    {
      en: 'A node votes at most once per term, even after a crash.',
      zh: '每个节点在一个任期只有一票，崩溃之后也是如此。',
    },
  ],
  [
    /^Log Matching|^\S+ claims to match/,
    {
      en: 'If two logs contain an entry with the same index and term, they are identical up to that entry.',
      zh: '如果两份日志包含索引和任期都相同的条目，那么它们到该条目为止完全相同。',
    },
  ],
  [
    /^Leader Append-Only/,
    {
      en: 'A leader never deletes or overwrites entries in its own log.',
      zh: '领导者从不删除或覆盖自己日志中的条目。',
    },
  ],
  [
    /^Leader Completeness|drops the committed entry/,
    {
      en: 'A committed entry is in the log of every later leader.',
      zh: '已提交的条目一定在以后每个领导者的日志里。',
    },
  ],
  [
    /^State Machine Safety|for committed/,
    {
      en: 'No two nodes apply different entries at the same index.',
      zh: '任何两个节点都不会在同一索引处应用不同的条目。',
    },
  ],
  [
    /^figure 8/,
    {
      en: 'A leader counts replicas only for entries from its current term. Earlier entries are committed indirectly.',
      zh: '领导者只为自己任期的条目计算副本数。旧任期的条目随之提交，从不单独提交。',
    },
  ],
  [
    /on its disk|no quorum has on its disks|its disk has|its disk does not have/,
    { en: 'A node acknowledges only what it has written to disk.', zh: '节点只确认已写入磁盘的内容。' },
  ],
  [
    /^read \d+/,
    {
      en: 'A read never misses a write that was acknowledged before it began.',
      zh: '读取不会漏掉它开始之前已确认的写入。',
    },
  ],
  [
    /^no agreement|was not acknowledged/,
    {
      en: 'Once the faults end, the cluster elects a leader and all logs converge.',
      zh: '故障结束之后，集群会选出领导者，所有节点的日志趋于一致。',
    },
  ],
];

/** Returns the guarantee that a failed check protects, or undefined if it checks a lower-level invariant. */
export function guaranteeFor(check: string, language: Language): string | undefined {
  return guarantees.find(([says]) => says.test(check))?.[1][language];
}
