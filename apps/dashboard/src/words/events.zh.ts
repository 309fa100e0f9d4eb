import type { EventWords } from './events.en.js';

const entries = (from: number, to: number): string => (from === to ? `条目 ${from}` : `条目 ${from} 至 ${to}`);

const refusals: Readonly<Record<string, string>> = {
  notLeader: '这个节点不是领导者',
  notReady: '领导者还没有提交自己任期的条目，可能不知道上一次变更',
  inProgress: '另一次变更仍在进行',
  transferring: '领导者正在移交领导权',
  diskFull: '磁盘已满',
  overloaded: '等待中的请求太多',
};

export const events: EventWords = {
  starts: () => '这是集群最初的样子，还什么都没有发生。',

  asksFirst: (node, term, ms) =>
    `${node} 已有 ${ms} 毫秒没有收到领导者的消息。进入任期 ${term} 之前，它先问其他节点是否愿意投票给它：这叫预投票。`,
  campaigns: (node, term, ms) =>
    `${node} 已有 ${ms} 毫秒没有收到领导者的消息。它进入任期 ${term}，投票给自己，并请求其他节点投票。`,
  campaignsNow: (node, term) =>
    `多数节点愿意投票给 ${node}。于是它正式进入任期 ${term}，投票给自己，并请求真正的选票。`,
  campaignsForTransfer: (node, leader) => `${leader} 请 ${node} 接任领导者。它不等超时，立即发起选举。`,
  wouldVote: (voter, candidate) =>
    `${voter} 愿意投票给 ${candidate}：它同样没有领导者，而且它有的条目 ${candidate} 都有。这还不是投票，所以什么也不用记下来。`,
  votes: (voter, candidate, term) =>
    `${voter} 投票给 ${candidate}。它在任期 ${term} 只有一票，并且先把这一票写入磁盘再答复：崩溃之后也不能再投一次。`,
  votedAlready: (voter, candidate, other, term) =>
    `${voter} 拒绝了 ${candidate}：它在任期 ${term} 唯一的一票已经投给了 ${other}。`,
  logIsBetter: (voter, candidate) =>
    `${voter} 拒绝了 ${candidate}，因为对方的日志不如自己的新：最后一个条目的任期更旧，或者任期相同但条目更少。领导者必须拥有一切可能已提交的条目。`,
  termIsOver: (voter, candidate, term, own) =>
    `${voter} 拒绝了想在任期 ${term} 当领导者的 ${candidate}：${voter} 已经在任期 ${own}，并把它告诉对方。`,
  hasLeader: (voter, candidate) =>
    `${voter} 刚刚收到过领导者的消息，所以不理会 ${candidate}。一个听不到领导者的节点，不该把领导者赶下台。`,
  refusesVote: (voter, candidate) => `${voter} 不投票给 ${candidate}。`,
  countsVote: (candidate, voter) => `${candidate} 记下 ${voter} 的一票。它需要超过半数。`,
  countsPreVote: (candidate, voter) => `${candidate} 得知 ${voter} 愿意投票给它。超过半数愿意时，它才继续。`,
  countsRefusal: (candidate, voter) => `${candidate} 得知 ${voter} 不投票给它。`,
  isLate: (node, from) => `${from} 的答复来得太晚，对 ${node} 已经没有用处。`,
  wins: (node, term) =>
    `${node} 获得多数选票，成为任期 ${term} 的领导者。多数节点没有第二票可投，所以这个任期不会有别的领导者。它首先写入一个空条目，标记为 ∅。`,
  givesUp: (node) => `${node} 赢不了这次选举，重新作为跟随者等待。`,
  learnsOfTerm: (node, term, wasLeader) =>
    `${node} 看到了更新的任期 ${term}。${wasLeader ? '它早已被取代却不知情，现在退位' : '它进入这个任期'}，成为跟随者。`,

  beats: (node) => `${node} 告诉其他节点它仍是领导者。收到消息的节点重新开始计时。`,
  losesQuorum: (node) =>
    `${node} 在选举超时时间内没有收到多数节点的答复，于是退位：它已无法提交任何条目，客户端应当另找领导者。`,
  acts: (node) => `${node} 等待的时间到了，开始处理其他定时任务。`,

  follows: (node, leader, term) => `${node} 承认 ${leader} 是任期 ${term} 的领导者。`,
  hears: (node, leader) => `${node} 得知 ${leader} 仍是领导者，重新开始计时。`,
  refusesOldLeader: (node, leader, term) =>
    `${node} 已经在任期 ${term}。它拒绝旧领导者 ${leader}，并把新任期告诉对方。`,
  lacksPrevious: (node, leader) =>
    `${node} 没有 ${leader} 所发条目的前一个条目，或者那里是另一个条目。它什么也不接受，只答复两份日志可能在哪里一致。`,
  drops: (node, from, to) =>
    `${node} 删除与领导者日志冲突的${entries(from, to)}。它们从未被提交，所以没有客户端被告知成功。`,
  appends: (node, from, to) =>
    `${node} 有前一个条目，因此到那里为止与领导者的日志一致。它把${entries(from, to)}写入磁盘，然后答复。`,
  learnsCommit: (node, index) => `${node} 得知条目 ${index} 及之前的条目都已提交，并应用它们。`,
  waitsForDisk: (node) => `${node} 暂不答复：它要承诺的内容还没有写入磁盘。`,
  commits: (leader, index, hasClient) =>
    `条目 ${index} 已在多数节点的磁盘上，所以 ${leader} 提交它以及之前的所有条目。此后当选的领导者都一定有这个条目。${hasClient ? '客户端得到答复。' : ''}`,
  countsOldTerm: (leader, index, old, term) =>
    `条目 ${index} 现在已在多数节点上。但它属于任期 ${old}，而 ${leader} 是任期 ${term} 的领导者：它不会靠数副本来提交旧任期的条目，因为别的领导者仍可能把它替换掉。`,
  goesBack: (leader, node) => `${leader} 得知 ${node} 缺少更早的条目，于是退回到两份日志一致的地方。`,
  counts: (leader, node, index) => `${leader} 记下：${node} 的磁盘上已有条目 ${index} 及之前的全部条目。`,

  getsSnapshot: (node) => `${node} 收到快照的一部分，因为它缺少的条目已不在领导者的日志里。收齐之前，它什么也不改变。`,
  restores: (node, index) => `${node} 收齐了快照。它采用快照中的状态，并从条目 ${index} 之后继续日志。`,
  snapshotArrived: (leader, node) => `${leader} 得知 ${node} 收到了多少快照。`,

  asksForIndex: (leader, node) => `${node} 要答复一次读取，它问 ${leader} 必须先把日志应用到哪里。`,
  getsIndex: (node) => `${node} 现在知道，答复这次读取之前必须把日志应用到哪里。`,
  readAnswered: (name) => `读取 ${name} 可以答复了：在它开始之后，多数节点确认了这个领导者仍在任。`,
  readRefused: (name) => `读取 ${name} 得到一个错误，而不是过时的值。`,
  takesForwarded: (leader, node) => `${leader} 接受了客户端交给 ${node} 的命令。`,
  hearsOfForwarded: (node) => `${node} 得知它转交的命令结果如何。`,

  lostToDead: (from, to) => `${from} 的一条消息没有送达：${to} 已停机。`,
  lostOnLink: (from, to) => `${from} 的一条消息没有送达：它到 ${to} 的链路已断开。`,

  answersWithVote: (voter, candidate, term) =>
    `${voter} 在任期 ${term} 投给 ${candidate} 的一票已写入磁盘。这时它才答复：崩溃之后也不能再投一次。`,
  takesCommands: (leader, count, last) =>
    `${leader} 把客户端的 ${count} 条命令写入日志，直到条目 ${last}，并发给其他节点。`,
  changesMembers: (leader, old, next) =>
    `${leader} 开始变更成员。变更完成之前，一切都要同时得到 ${old} 和 ${next} 两组的同意。`,
  hasMembers: (leader, voters) => `${leader} 继续运行，成员是 ${voters}。从现在起只由它们决定。`,
  reportsCopies: (node, leader, index) => `${node} 的磁盘上已有条目 ${index} 及之前的全部条目，它告诉 ${leader}。`,
  sendsEntries: (leader, to, from, last) => `${leader} 把${entries(from, last)}发给 ${to}。`,
  asksLeader: (node, leader) => `客户端从 ${node} 读取，它问 ${leader} 必须先把日志应用到哪里。`,
  handsOn: (node, leader) => `客户端把命令交给 ${node}，它转交给 ${leader}。`,
  restartsAtOnce: (node) => `${node} 崩溃后立即重新启动，只丢失尚未写入磁盘的内容。`,
  injects: (what) => `故障开始：${what}。`,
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
  knowsCommitted: (id, index) => `${id} 得知直到 ${index} 的条目都已提交。`,
  isCompacted: (id, index) => `${id} 上直到 ${index} 的条目只保存在快照中。`,
  inFlight: (count) => `传输中的消息：${count} 条。`,
  calm: () => '风暴结束了。故障停止，节点必须很快达成一致。',
  getsLost: (from, to) => `${from} 发给 ${to} 的一条消息丢失了。`,
  works: (node) => `${node} 处理定时任务。`,
  cutLinks: (links) => `网络中断：${links} 不再传送任何消息。`,
  mendSome: () => '一部分链路恢复了。',
  stops: () => '运行在这里停止。',

  crash: (node) => `${node} 崩溃。磁盘上的内容仍在：任期、投票和日志。`,
  restart: (node) => `${node} 重新启动，沿用磁盘上的任期、投票和日志。`,
  wipe: (node) => `${node} 失去了磁盘，日志和投票记录也随之丢失。`,
  pause: (node) => `${node} 的进程停住了，它自己并不知道。`,
  wake: (node) => `${node} 继续运行，仿佛时间没有过去。`,
  freeze: (node) => `${node} 的磁盘停滞：它接受写入，却迟迟不完成。`,
  thaw: (node) => `${node} 的磁盘恢复工作，完成了等待中的写入。`,
  sync: (node) => `${node} 的磁盘完成了一次写入。`,
  fill: (node) => `${node} 的磁盘满了。`,
  free: (node) => `${node} 的磁盘又有了空间。`,
  propose: (node, text, from, to) =>
    `客户端把 ${text.replaceAll(' ', '、')} 交给 ${node}，它将其作为${entries(from, to)}写入日志并发给其他节点。这还没有提交，所以客户端还在等待。`,
  refused: (why) => `请求被拒绝：${refusals[why] ?? why}。`,
  forward: (node, text) => `客户端把 ${text} 交给 ${node}，它转交给自己的领导者。`,
  read: (node, name) => `客户端从 ${node} 读取，我们把这次读取叫做 ${name}。答复之前，它必须确认自己的状态没有过时。`,
  cut: (what) => (what.includes('->') ? `链路 ${what.replaceAll('->', ' → ')} 已断开。` : `${what} 的所有链路已断开。`),
  fallsApart: () => '网络分裂了，每个节点只能联系到一部分节点。',
  split: (groups, voters, able) =>
    `网络分裂成 ${groups.join(' | ')}。选出领导者或提交条目需要 ${voters} 个投票者中的 ${(voters >> 1) + 1} 个：${able === undefined ? '没有一组有这么多。' : `只有 ${able} 可以。`}`,
  mend: () => '链路恢复了。',
  drop: () => '途中的消息丢失了。',
  park: () => '途中的消息被扣住了。',
  copy: () => '途中消息的一份副本被留下，以后会再送达一次。',
  change: (node, what) => `${node} 收到变更成员的请求：${what}。变更完成之前，一切都要同时得到新旧两组成员的同意。`,
  transfer: (node) => `${node} 收到移交领导权的请求。`,
  snapshot: (node) => `${node} 为自己的状态保存快照，并删除形成该状态的日志条目。`,
  passes: () => '时间在流逝。',
  asExpected: (what) => `正如场景所预期：${what}。`,
};
