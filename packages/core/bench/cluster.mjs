// Three consensus instances whose messages and writes arrive a turn later.

function members(Raft) {
  const ids = ['a', 'b', 'c'];
  let seed = 1;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const configuration = { voters: ids, outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const options = {
    heartbeatIntervalMs: 50,
    electionTimeoutMs: { min: 500, max: 1000 },
    preVote: true,
    checkQuorum: true,
    commitNoticeDelayMs: 3,
    maxMessageBytes: 2 ** 20,
    maxInflightMessages: 64,
    maxInflightBytes: 2 ** 24,
    maxUncommittedBytes: 2 ** 24,
    cacheBytes: 2 ** 20,
    retainedEntries: 1000,
    retainedBytes: 2 ** 24,
    maxClockDrift: 0.1,
    priority: 1,
    quiesce: false,
    diskRetryMs: 1000,
    storeId: '',
    random,
  };
  const initial = {
    hardState: { term: 1, votedFor: undefined, commitIndex: 1 },
    firstIndex: 2,
    lastIndex: 1,
    terms: [{ index: 1, term: 1 }],
    configurations: [{ index: 1, configuration }],
  };
  return new Map(ids.map((id) => [id, { raft: new Raft({ ...options, id }, initial, 0), inbox: [], written: 0 }]));
}

/** `turn` gives each of them a turn, and the leader `commandsPerTurn` commands. There is a leader from the start. */
export function startCluster(Raft, commandsPerTurn) {
  const all = members(Raft);
  const data = new Uint8Array(256);
  let now = 0;
  const turnOf = (member) => {
    const { raft } = member;
    raft.wake(now);
    for (const message of member.inbox.splice(0)) raft.receive(message, now);
    if (member.written > 0) raft.persisted(member.written, now);
    if (now >= raft.deadline) raft.tick(now);
    if (raft.role === 'leader')
      for (let i = 0; i < commandsPerTurn && raft.refusal(data.length) === undefined; i++) raft.propose(data, now);
    const { messages, write } = raft.flush(now);
    member.written = write?.sequence ?? 0;
    for (const message of messages) all.get(message.to).inbox.push(message);
  };
  const isLed = () => [...all.values()].some(({ raft }) => raft.role === 'leader');
  for (; !isLed(); now += 10) for (const member of all.values()) turnOf(member);
  return {
    turn() {
      for (const member of all.values()) turnOf(member);
      now++;
    },
    commitIndex: () => Math.max(...[...all.values()].map(({ raft }) => raft.commitIndex)),
  };
}
