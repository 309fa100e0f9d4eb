// Three Raft members in one loop. The core does no I/O, so this file plays their clock, network and disks.
import { EntryType, seededRandom, type Entry, type HardState, type Message } from '@raft/core';
import { Raft, type Effects } from '@raft/core/consensus';

const voters = ['a', 'b', 'c'];
const founding = { voters, outgoing: [], learners: [], returning: [], addresses: {}, stores: {} };
const options = {
  heartbeatIntervalMs: 100,
  electionTimeoutMs: { min: 500, max: 1000 },
  preVote: true,
  checkQuorum: true,
  random: seededRandom(1),
  // The core has no defaults. The remaining options do not matter for so few entries.
  commitNoticeDelayMs: 5,
  maxMessageBytes: 1e6,
  maxInflightMessages: 256,
  maxInflightBytes: 1e7,
  maxUncommittedBytes: 1e7,
  cacheBytes: 1e7,
  retainedEntries: 1000,
  retainedBytes: 1e7,
  maxClockDrift: 0.1,
  priority: 1,
  quiesce: false,
  diskRetryMs: 500,
};

let now = 0;
const commands: string[] = [];
const members = new Map(voters.map((id) => [id, startMember(id)]));

function startMember(id: string) {
  const hardState: HardState = { term: 0, votedFor: undefined, commitIndex: 0 };
  const disk = { hardState, log: [] as Entry[] };
  const terms = [{ index: 0, term: 0 }]; // the position before the first entry
  const initial = { hardState, firstIndex: 1, lastIndex: 0, terms, configurations: [], founding };
  const raft = new Raft({ ...options, id, storeId: `disk-${id}` }, initial, now);
  const inbox: Message[] = [];
  let write: Effects['write'];
  let appliedIndex = 0;

  function step() {
    // 1. Pass in the events. A write takes one step here. Report it only once it is durable: on a real disk, after fsync.
    raft.wake(now);
    if (write !== undefined) {
      const { batch, sequence } = write;
      disk.hardState = batch.hardState ?? disk.hardState;
      if (batch.truncateFrom !== undefined) disk.log.splice(batch.truncateFrom - 1);
      disk.log.push(...batch.entries);
      raft.persisted(sequence, now);
    }
    for (const message of inbox.splice(0)) raft.receive(message, now);
    if (now >= raft.deadline) raft.tick(now);
    // Only the leader accepts commands.
    while (commands.length > 0 && raft.validateProposal(Buffer.byteLength(commands[0]!)) === undefined)
      raft.propose(Buffer.from(commands.shift()!), now);

    // 2. Carry out the effects. The core holds back a vote or an acknowledgment until `persisted`, so send immediately.
    const effects = raft.flush(now);
    write = effects.write;
    for (const message of effects.messages) members.get(message.to)?.inbox.push(message);
    if (effects.roleChange?.role === 'leader') console.log(`${id} leads term ${raft.term}`);

    // 3. Apply the committed entries in order. Raft's own entries, such as the list of members, are not commands.
    for (const { data, index, type } of disk.log.slice(appliedIndex, raft.applicableIndex)) {
      if (type === EntryType.command) console.log(`${id} applies entry ${index}: ${Buffer.from(data).toString()}`);
      appliedIndex = index;
    }
    raft.applied(appliedIndex);
  }
  return { raft, inbox, step };
}

function run(ms: number) {
  for (const end = now + ms; now < end; now += 10) for (const member of members.values()) member.step();
}

commands.push('x = 1');
run(3000);

for (const [id, { raft }] of members) {
  if (raft.role !== 'leader') continue;
  members.delete(id);
  console.log(`${id} crashes`);
}

// The other two are a majority, so they elect a leader and continue.
commands.push('x = 2');
run(3000);
