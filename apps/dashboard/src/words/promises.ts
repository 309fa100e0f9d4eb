import type { Language } from './language.js';

/** What Raft promises, for those who read that a check has found it broken. By what the check says. */
const promises: readonly (readonly [says: RegExp, texts: Readonly<Record<Language, string>>])[] = [
  [
    /^Election Safety|without the votes of a quorum/,
    { en: 'At most one node leads in a term.', zh: '每个任期最多只有一个领导者。' },
  ],
  [
    /votes for|its vote/,
    { en: 'A node has one vote in a term, also after a crash.', zh: '每个节点在一个任期只有一票，崩溃之后也是如此。' },
  ],
  [
    /^Log Matching|^\S+ claims to match/,
    {
      en: 'Two logs that have the same entry in one place are the same up to there.',
      zh: '两份日志若在某处有相同的条目，那么到那里为止完全相同。',
    },
  ],
  [
    /^Leader Append-Only/,
    { en: 'A leader never drops or replaces entries of its own log.', zh: '领导者从不删除或替换自己日志中的条目。' },
  ],
  [
    /^Leader Completeness|drops the committed entry/,
    {
      en: 'What is committed is in the log of every later leader.',
      zh: '已提交的条目一定在以后每个领导者的日志里。',
    },
  ],
  [
    /^State Machine Safety|for committed/,
    { en: 'No two nodes apply different entries in one place.', zh: '任何两个节点都不会在同一位置应用不同的条目。' },
  ],
  [
    /^figure 8/,
    {
      en: 'A leader counts copies only of entries of its own term. An older one is committed with them, never alone.',
      zh: '领导者只为自己任期的条目计算副本数。旧任期的条目随之提交，从不单独提交。',
    },
  ],
  [
    /on its disk|no quorum has on its disks|its disk has|its disk does not have/,
    { en: 'Nobody promises what is not on its disk.', zh: '没有写入磁盘的内容，谁也不能承诺。' },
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
      en: 'Once the faults end, the cluster elects a leader, and all nodes come to the same log.',
      zh: '故障结束之后，集群会选出领导者，所有节点的日志趋于一致。',
    },
  ],
];

/** The promise that a failed check guards; undefined if it guards something smaller. */
export function promiseBehind(check: string, language: Language): string | undefined {
  return promises.find(([says]) => says.test(check))?.[1][language];
}
