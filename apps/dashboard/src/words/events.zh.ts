import type { EventWords } from './events.en.js';

const entries = (from: number, to: number): string => (from === to ? `条目 ${from}` : `条目 ${from} 至 ${to}`);

const refusals: Readonly<Record<string, string>> = {
  notLeader: '这个节点不是领导者',
  notReady: '领导者还没有提交自己任期的条目，可能不知道上一次变更',
  inProgress: '另一次变更仍在进行',
  transferring: '领导权转移正在进行',
  diskFull: '磁盘已满',
  overloaded: '等待中的请求太多',
};

export const events: EventWords = {
  starts: () => '这是集群最初的样子，还什么都没有发生。',

  startsPreVote: (node, term, ms) =>
    `${node} 已有 ${ms} 毫秒没有收到领导者的消息，选举超时。进入任期 ${term} 之前，它先发起预投票，确认自己能够当选。`,
  campaigns: (node, term, ms) =>
    `${node} 已有 ${ms} 毫秒没有收到领导者的消息，选举超时。它成为任期 ${term} 的候选者，投票给自己，并向其他节点发送 RequestVote。`,
  campaignsNow: (node, term) =>
    `${node} 赢得预投票。它成为任期 ${term} 的候选者，投票给自己，并向其他节点发送 RequestVote。`,
  campaignsForTransfer: (node, leader) => `${leader} 正把领导权转移给 ${node}，后者不等选举超时，立即发起选举。`,
  wouldVote: (voter, candidate) =>
    `${voter} 同意 ${candidate} 的预投票：它同样没有领导者，而且候选者的日志至少和它的一样新。预投票没有约束力，所以不写入磁盘。`,
  votes: (voter, candidate, term) =>
    `${voter} 投票给 ${candidate}。它在任期 ${term} 只有一票，并且先把这一票写入磁盘再答复：崩溃之后也不能再投一次。`,
  votedAlready: (voter, candidate, other, term) =>
    `${voter} 拒绝了 ${candidate}：它在任期 ${term} 唯一的一票已经投给了 ${other}。`,
  logIsBetter: (voter, candidate) =>
    `${voter} 拒绝了 ${candidate}，因为对方的日志不如自己的新：最后一个条目的任期更旧，或者任期相同但条目更少。领导者必须拥有一切可能已提交的条目。`,
  termIsOver: (voter, candidate, term, own) =>
    `${voter} 拒绝了想在任期 ${term} 当领导者的 ${candidate}：${voter} 已经在任期 ${own}，并把它告诉对方。`,
  hasLeader: (voter, candidate) =>
    `${voter} 最近收到过领导者的消息，所以忽略 ${candidate}。这样可以防止联系不到领导者的节点干扰集群。`,
  refusesVote: (voter, candidate) => `${voter} 不投票给 ${candidate}。`,
  countsVote: (candidate, voter) => `${candidate} 记下 ${voter} 的一票。它需要达到法定人数，即超过半数的投票成员。`,
  countsPreVote: (candidate, voter) => `${candidate} 记下 ${voter} 的预投票。达到法定人数后，它才发起正式选举。`,
  countsRefusal: (candidate, voter) => `${candidate} 得知 ${voter} 不投票给它。`,
  isLate: (node, from) => `${node} 忽略来自 ${from} 的过期响应。`,
  wins: (node, term) =>
    `${node} 获得多数选票，成为任期 ${term} 的领导者。每个节点在一个任期只投一票，所以这个任期不会有别的领导者。它首先追加一个空操作（no-op）条目，标记为 ∅。`,
  givesUp: (node) => `${node} 赢不了这次选举，重新作为跟随者等待。`,
  learnsOfTerm: (node, term, wasLeader) =>
    `${node} 看到了更新的任期 ${term}。${wasLeader ? '它早已被取代却不知情，现在退位' : '它进入这个任期'}，成为跟随者。`,

  beats: (node) => `${node} 发送心跳。收到心跳的跟随者重置选举计时器。`,
  losesQuorum: (node) =>
    `${node} 在选举超时时间内没有收到多数节点的答复，于是退位：它已无法提交任何条目，客户端应当另找领导者。`,
  acts: (node) => `${node} 的一个定时器触发。`,

  follows: (node, leader, term) => `${node} 承认 ${leader} 是任期 ${term} 的领导者。`,
  hears: (node, leader) => `${node} 收到 ${leader} 的心跳，重置选举计时器。`,
  refusesOldLeader: (node, leader, term) =>
    `${node} 已经在任期 ${term}。它拒绝旧领导者 ${leader}，并把新任期告诉对方。`,
  lacksPrevious: (node, leader) =>
    `AppendEntries 一致性检查失败：在 ${leader} 所发条目的前一个位置，${node} 没有匹配的条目。它拒绝这些条目，并告知两份日志可能在哪里匹配。`,
  drops: (node, from, to) =>
    `${node} 删除与领导者日志冲突的${entries(from, to)}。它们从未提交，所以不会丢失任何已确认的写入。`,
  appends: (node, from, to) =>
    `AppendEntries 一致性检查通过：${node} 有前一个条目，因此到那里为止与领导者的日志一致。它把${entries(from, to)}写入磁盘，然后确认。`,
  learnsCommit: (node, index) => `${node} 得知提交索引为 ${index}，并把已提交的条目应用到状态机。`,
  waitsForDisk: (node) => `${node} 要等磁盘写入完成后才能响应。`,
  commits: (leader, index, hasClient) =>
    `条目 ${index} 已在多数节点的磁盘上，所以 ${leader} 提交它以及之前的所有条目。此后当选的领导者都一定有这个条目。${hasClient ? '客户端得到答复。' : ''}`,
  countsOldTerm: (leader, index, old, term) =>
    `条目 ${index} 现在已在多数节点上。但它属于任期 ${old}，而 ${leader} 是任期 ${term} 的领导者：它不会靠数副本来提交旧任期的条目，因为仅凭副本数不能证明它是安全的。`,
  goesBack: (leader, node) => `${leader} 得知 ${node} 缺少更早的条目，于是把 nextIndex 回退到两份日志匹配的位置。`,
  counts: (leader, node, index) => `${leader} 记下：${node} 已把日志持久化到索引 ${index}（即 matchIndex）。`,

  getsSnapshot: (node) => `${node} 收到一个快照分块，因为它需要的条目已被领导者压缩。收到最后一块之前，它的状态不变。`,
  restores: (node, index) => `${node} 收齐快照，并从中恢复状态。日志复制从索引 ${index} 之后继续。`,
  snapshotArrived: (leader, node) => `${leader} 得知 ${node} 收到了多少快照。`,

  asksForIndex: (leader, node) =>
    `为了处理读请求，${node} 向 ${leader} 请求读索引（ReadIndex），即必须先把日志应用到哪里。`,
  getsIndex: (node) => `${node} 收到读索引。日志应用到该位置后，它就可以处理读请求。`,
  readAnswered: (name) => `读取 ${name} 可以答复了：在它开始之后，多数节点确认了这个领导者仍在任。`,
  readRefused: (name) => `读取 ${name} 得到一个错误，而不是过时的值。`,
  takesForwarded: (leader, node) => `${leader} 收到 ${node} 转发的命令。`,
  hearsOfForwarded: (node) => `${node} 得知它转发的命令的结果。`,

  lostToDead: (from, to) => `${from} 的一条消息没有送达：${to} 已停机。`,
  lostOnLink: (from, to) => `${from} 的一条消息没有送达：它到 ${to} 的链路已断开。`,

  answersWithVote: (voter, candidate, term) =>
    `${voter} 在任期 ${term} 投给 ${candidate} 的一票已写入磁盘。这时它才答复：崩溃之后也不能再投一次。`,
  takesCommands: (leader, count, last) =>
    `${leader} 把客户端的 ${count} 条命令写入日志，直到条目 ${last}，并发给其他节点。`,
  changesMembers: (leader, old, next) =>
    `${leader} 开始成员变更。联合共识期间，每个决定都需要 ${old} 的多数和 ${next} 的多数。`,
  hasMembers: (leader, voters) => `${leader} 退出联合共识。现在的投票成员是 ${voters}。`,
  reportsCopies: (node, leader, index) => `${node} 的磁盘上已有条目 ${index} 及之前的全部条目，它告诉 ${leader}。`,
  sendsEntries: (leader, to, from, last) => `${leader} 把${entries(from, last)}发给 ${to}。`,
  asksLeader: (node, leader) => `客户端从 ${node} 读取，该节点向 ${leader} 请求读索引。`,
  forwards: (node, leader) => `客户端把命令发给 ${node}，该节点将其转发给 ${leader}。`,
  restartsImmediately: (node) => `${node} 崩溃后立即重新启动，只丢失尚未写入磁盘的内容。`,
  injects: (what) => `模拟器注入故障：${what}。`,
  hasEnded: (id) => `${id} 的进程已结束。`,
  hasRole: (id, role, term) =>
    ({
      leader: `${id} 成为任期 ${term} 的领导者。`,
      follower: `${id} 是任期 ${term} 的跟随者。`,
      candidate: `${id} 在任期 ${term} 发起选举。`,
      preCandidate: `${id} 为任期 ${term + 1} 发起预投票。`,
    })[role],
  hasVoted: (id, candidate, term) => `${id} 在任期 ${term} 投票给 ${candidate}。`,
  logEnds: (id, index, term) => `${id} 的日志现在以任期 ${term} 的条目 ${index} 结尾。`,
  knowsCommitted: (id, index) => `${id} 把提交索引推进到 ${index}。`,
  isCompacted: (id, index) => `${id} 已把日志压缩到索引 ${index}。`,
  inFlight: (count) => `传输中的消息：${count} 条。`,
  faultsEnd: () => '故障注入结束，各节点必须达成一致。',
  getsLost: (from, to) => `${from} 发给 ${to} 的一条消息丢失了。`,
  works: (node) => `${node} 处理定时任务。`,
  cutLinks: (links) => `链路 ${links} 断开。`,
  healSome: () => '一部分链路恢复了。',
  stops: () => '运行在这里停止。',

  crash: (node) => `${node} 崩溃。磁盘上的内容仍在：任期、投票和日志。`,
  restart: (node) => `${node} 重新启动，沿用磁盘上的任期、投票和日志。`,
  wipe: (node) => `${node} 失去了磁盘，日志和投票记录也随之丢失。`,
  pause: (node) => `${node} 已暂停。暂停的进程察觉不到时间流逝。`,
  wake: (node) => `${node} 从暂停处恢复运行。`,
  freeze: (node) => `${node} 的磁盘停滞：它接受写入，却迟迟不完成。`,
  thaw: (node) => `${node} 的磁盘恢复工作，完成了等待中的写入。`,
  sync: (node) => `${node} 的磁盘完成了一次写入。`,
  fill: (node) => `${node} 的磁盘满了。`,
  free: (node) => `${node} 的磁盘又有了空间。`,
  propose: (node, text, from, to) =>
    `客户端把 ${text.replaceAll(' ', '、')} 交给 ${node}，它将其作为${entries(from, to)}写入日志并发给其他节点。这还没有提交，所以客户端还在等待。`,
  refused: (why) => `请求被拒绝：${refusals[why] ?? why}。`,
  forward: (node, text) => `客户端向 ${node} 提议 ${text}，该节点将其转发给领导者。`,
  read: (node, name) => `客户端向 ${node} 发送读请求 ${name}。为保证线性一致性，该节点必须先确认自己的状态没有过时。`,
  cut: (what) => (what.includes('->') ? `链路 ${what.replaceAll('->', ' → ')} 已断开。` : `${what} 的所有链路已断开。`),
  partitioned: () => '发生网络分区，每个节点只能联系到一部分节点。',
  split: (groups, voters, able) =>
    `网络分区为 ${groups.join(' | ')}。选出领导者或提交条目需要法定人数，即 ${voters} 个投票成员中的 ${(voters >> 1) + 1} 个：${able === undefined ? '没有分区能达到。' : `只有分区 ${able} 能达到。`}`,
  heal: () => '链路恢复了。',
  drop: () => '传输中的消息被丢弃。',
  park: () => '传输中的消息被延迟。',
  copy: () => '一条传输中的消息被复制，副本可以稍后送达。',
  change: (node, what) => `${node} 开始成员变更：${what}。联合共识期间，每个决定都需要新旧两组投票成员各自的多数。`,
  transfer: (node) => `${node} 开始领导权转移。`,
  snapshot: (node) => `${node} 创建快照并压缩日志，删除快照所覆盖的条目。`,
  passes: () => '时间在流逝。',
  asExpected: (what) => `断言通过：${what}。`,
};
