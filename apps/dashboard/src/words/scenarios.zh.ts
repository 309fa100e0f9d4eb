/** Chinese translations of each scenario's opening comment. A scenario that is missing here is shown in English. */
export const scenarios: Readonly<Record<string, string>> = {
  'append-acknowledged-after-the-disk':
    '跟随者只有在条目写入磁盘之后才确认。崩溃会带走内存中的内容，而没有人把它计算在内。',
  'append-conflict-in-steps-of-terms':
    '两份日志很早就已分岔时，按整个任期后退来找到一致之处，而不是逐个条目后退（论文 5.3）。',
  'append-conflict-is-replaced': '被取代的领导者留下的条目由新领导者的条目替换，从不应用（论文图 7）。',
  'append-late-copy-keeps-the-log':
    '迟到或重复的追加消息不会缩短一致的日志，只有真正的冲突才会。每次都截断会丢失已确认的条目。',
  'append-lost-follower-catches-up': '错过消息或停机过的跟随者会自己赶上，不需要任何人重启。',
  'append-stale-leader-is-told': '不知情的旧领导者从新任期的第一个答复中得知自己已被取代，它旧任期的条目会被拒绝。',
  'append-truncation-under-a-write':
    '新领导者要求删除条目时，磁盘可能还在写它们。那次写入迟到的“完成”不能算到取而代之的条目头上。',
  'change-one-at-a-time': '一次只进行一个成员变更：前一个未完成，或领导者还没有提交自己任期的条目时，下一个会被拒绝。',
  'change-removed-node-does-no-harm': '被移除却不知情的节点会一再竞选，但没有人跟随它，领导者在原任期继续工作。',
  'change-removes-the-leader': '被移除的领导者一直领导到这次变更提交，但不把自己计算在内；然后退位，由别的节点接任。',
  'check-quorum-keeps-the-leader':
    '能收到领导者消息的节点拒绝选举别人：联系不到领导者或已被移除的节点，不能把领导者罢免。',
  'check-quorum-steps-down': '在选举超时时间内联系不到多数节点的领导者会退位，客户端因此知道应当另找领导者。',
  'commit-by-a-majority': '领导者得知多数节点已把写入存到磁盘时，它才提交，不会更早。此后无论谁当选，写入都在。',
  'commit-figure-8':
    '论文图 8：旧任期的条目即使在多数磁盘上，也不因此提交；领导者只提交自己任期的条目，旧条目随之提交。',
  'commit-figure-8-replaced':
    '论文图 8 (d)：旧任期的条目已在多数磁盘上，领导者却崩溃了，另一个节点当选并把它全部替换。',
  'commit-needs-the-leaders-own-disk': '领导者自己的条目只有写入自己的磁盘后才计入多数。',
  'commit-not-past-what-is-verified': '不带条目的心跳不能提交跟随者尚未核对过的末尾条目。',
  'commit-own-term-first': '新领导者先提交一个自己任期的空条目，才知道哪些内容已提交；在此之前它不答复任何读取。',
  'commit-without-the-leaders-disk':
    '其他节点的多数可以在领导者的磁盘完成之前提交，但领导者只应用自己磁盘上已有的内容。',
  'disk-full-leader-hands-over': '磁盘已满的领导者转移领导权，拒绝命令但不丢失任何命令；有了空间后重新跟随。',
  'disk-stalled-leader-leaves': '磁盘在选举超时时间内没有响应的领导者会退位，否则它的心跳会掩盖毫无进展的事实。',
  'election-candidate-finds-a-leader': '候选者得知本任期已有领导者时便跟随它，并保留投给自己的那一票。',
  'election-log-check': '投票者必须拒绝日志比自己旧的候选者，否则已提交的条目会丢失。',
  'election-longer-log-of-an-older-term':
    '比较日志新旧时先看最后条目的任期，再看长度：旧任期的长日志不能胜过新任期的短日志。',
  'election-one-vote-a-term': '每个投票者在一个任期只投一票，崩溃后也记得：答复之前，这一票已写入磁盘。',
  'election-quorum':
    '候选者获得多数选票才成为领导者，不会更早。把自己的票算两次，或把半数当成多数，都会产生两个领导者。',
  'election-single-voter': '只有一个投票者的集群自己选出自己，不需要等待任何消息就能提交和读取。',
  'election-vote-not-before-the-disk': '尚未写入磁盘的投票不能告诉别人，否则崩溃之后它会在同一任期再投一次。',
  'forward-after-readmission': '跟随者转发的命令只接受一次，即使它被移除又重新加入之后，旧消息再次到达。',
  'forward-comes-twice': '跟随者转发的命令只接受一次，无论消息到达多少次。',
  'forward-refused-then-a-member': '因为不是成员而被拒绝的命令，在该节点加入之后也不会因迟到的副本而被接受。',
  'joint-leader-dies': '领导者在联合共识阶段崩溃时，由两组多数共同选出的下一个领导者自动完成变更。',
  'joint-needs-both-majorities':
    '联合共识阶段的每个条目都需要旧成员的多数和新成员的多数；只数两组合起来的多数是不够的。',
  'joint-undone-with-its-entry': '配置一写入日志就生效，条目被删除时也随之失效。',
  'learner-does-not-vote': '学习者得到日志，但不投票、不计入多数，也不参加竞选。',
  'lease-across-a-pause': '租约从那一轮开始时算起，暂停之后即告失效：领导者必须先确认再答复。',
  'lease-ends-with-a-transfer': '领导者请别人接任之后，对方可能立即当选，所以租约不再有效。',
  'old-term-message-is-refused': '旧任期的消息什么也不能改变：竞选失败后才到的选票不能产生领导者。',
  'pre-vote-answered-late': '预投票的答复从不算作选票，即使它在正式竞选开始之后才到达。',
  'pre-vote-crosses-another': '两个节点同时发起预投票时，id 较大的一方退让，避免选票被瓜分。',
  'pre-vote-returns-without-harm': '断开后又回来的节点既不会抬高任期，也不会赶走在任的领导者：它只是先问自己能否当选。',
  'pre-vote-touches-no-vote': '预投票不是投票，它不改变磁盘上的任期和选票。',
  'read-in-a-joint-configuration': '联合共识期间，跟随者和领导者必须同时是新旧投票者的多数，才能省去一轮心跳。',
  'read-needs-a-round': '读取开始之后，多数节点确认过领导者仍在任，它才答复线性一致的读取。',
  'read-old-leader-in-the-minority': '与少数节点一起被隔开的旧领导者，永远不会答复线性一致的读取。',
  'read-on-a-follower': '跟随者向领导者询问一个索引，以此答复线性一致的读取；两者已构成多数，因此不需要一轮心跳。',
  'read-on-a-follower-of-a-deposed-leader':
    '旧领导者和一个跟随者不是五个节点中的多数，因此该跟随者的请求不能确认读取。',
  'read-on-a-learner': '学习者的请求不能确认领导者仍在任，它的读取要等待一轮心跳。',
  'read-on-a-wiped-voter': '丢失磁盘的投票者可能忘记了更高的任期，因此它的请求不能确认读取。',
  'read-request-is-retried': '请求只确认首次发送之前开始的读取；迟到的副本不能用于后来的读取。',
  'read-stale-acknowledgement': '较早一轮的确认绝不能用于后来的读取。',
  'snapshot-cut-in-the-middle': '只收到一部分的快照不会生效：跟随者继续使用原有内容，重启后也是如此。',
  'snapshot-older-than-the-state': '跟随者已经拥有全部内容时，迟到的快照什么也不改变：状态不能倒退。',
  'snapshot-that-conflicts': '论文图 13：与日志冲突或比日志更长的快照会替换整份日志。',
  'snapshot-to-a-lagging-follower': '需要的条目已被压缩掉时，先用快照，再用条目让跟随者赶上。',
  'transfer-given-up': '转移给没有响应的节点时，选举超时之后放弃，领导者重新接受命令。',
  'transfer-late-timeout-now': '旧领导者的接任请求在新任期才到达时不起作用。',
  'transfer-target-campaigns-at-once': '领导权转移不等选举超时，也不需要预投票：投票者不能拒绝领导者自己要求的竞选。',
  'transfer-waits-for-the-target': '接任者先得到领导者的全部条目，再开始竞选；期间的命令被拒绝，而不是丢失。',
  'wiped-node-does-not-vote': '丢失磁盘后空着回来的节点不能投票，否则只有它记得的条目会丢失。',
};
