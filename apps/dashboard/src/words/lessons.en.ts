import type { LessonId } from '../playground/lessons.js';

export interface LessonText {
  readonly title: string;
  readonly intro: string;
  readonly questions: readonly {
    readonly ask: string;
    readonly answers: readonly string[];
    readonly because: string;
  }[];
  /** A suggestion for what to try after the lesson. */
  readonly experiment: string;
}

export const lessons: Readonly<Record<LessonId, LessonText>> = {
  election: {
    title: 'Leader election',
    intro:
      'Raft lets several machines agree on one sequence of commands by electing a leader that decides the order. Time is divided into numbered terms, each with at most one leader. These four nodes are all followers. The ring around each node is its election timeout: when it expires, the node tries to get elected. Nothing moves until you press Next.',
    questions: [
      {
        ask: 'Node 1 is a candidate with two of the four votes: its own and node 2’s. Is it the leader?',
        answers: ['Yes: half of the votes is enough', 'No: it needs one more vote'],
        because:
          'If half were enough, the other two nodes could elect a second leader. A candidate needs a quorum, which is more than half of the votes. Each node votes once per term, so only one candidate can get a quorum.',
      },
    ],
    experiment:
      'Crash the leader and see which node takes over. How many nodes can you crash before the cluster can no longer elect a leader?',
  },
  write: {
    title: 'Log replication and commit',
    intro:
      'The leader appends each command to its log and replicates it to the followers with AppendEntries messages. An entry is hatched until its node learns that it is committed. Solid entries are committed and permanent. Node 3 is about to be isolated.',
    questions: [
      {
        ask: 'Entry x is on disk on nodes 1 and 2, which is two out of three. Can node 1 acknowledge the write to its client?',
        answers: ['Yes: a majority has it', 'Not yet', 'Only when node 3 has it too'],
        because:
          'The entry is on a quorum, but node 1 does not know that yet, because the response from node 2 is still in flight. As soon as it arrives, node 1 commits the entry without waiting for node 3.',
      },
    ],
    experiment: 'Write another value, then click a follower’s response and drop it. Is the write still committed?',
  },
  'lost-entries': {
    title: 'Uncommitted entries on a deposed leader',
    intro: 'Node 1 becomes the leader and is then isolated from its peers. Before it notices, it accepts two commands.',
    questions: [
      {
        ask: 'The partition has healed. Node 1 still has “lost1” and “lost2”, but node 2 is now the leader and has “kept”. What happens to node 1’s two entries?',
        answers: ['They are appended after “kept”', 'They stay on node 1 only', 'They are deleted'],
        because:
          'They reached only one of three nodes, so they were never committed or acknowledged. Node 1 truncates the conflicting entries and copies the new leader’s log. The clients get an error and can retry.',
      },
    ],
    experiment: 'Step back to the partition and heal it before node 2 starts an election. What happens to “lost1” now?',
  },
  minority: {
    title: 'A stale leader in a minority partition',
    intro: 'This cluster has five nodes. A network partition is about to separate nodes 1 and 2 from nodes 3, 4 and 5.',
    questions: [
      {
        ask: 'Nodes 1 and 2 still believe that node 1 is the leader. A client reads from node 1. What does it get?',
        answers: ['Node 1’s value, since it is the leader', 'Node 1’s value, if node 2 confirms it', 'No value at all'],
        because:
          'The other three nodes may have elected a new leader and committed newer writes. Node 1 cannot reach a quorum to rule that out, so its value may be stale. The read waits until node 1 steps down, and then fails with an error.',
      },
    ],
    experiment:
      'Can nine nodes elect a leader when they are partitioned into three groups of three? In the menu, enter 3-3-3 as the number of nodes.',
  },
  'longer-log': {
    title: 'The election restriction: longer is not newer',
    intro:
      'Node 1 has five entries, and the last four are from term 2. Nodes 2 and 3 have only two entries, but their last one is from term 3. Each term has its own color.',
    questions: [
      {
        ask: 'Node 1’s election timeout will expire first. Will the others vote for it?',
        answers: ['Yes: it has the longest log', 'No: its last entry is from an older term'],
        because:
          'A node votes only for a candidate whose log is at least as up to date as its own. It compares the terms of the last entries, and uses length only to break a tie. The entry from term 3 is on a majority, so it may be committed, and node 1 would overwrite it.',
      },
    ],
    experiment:
      'Crash node 2 after it becomes the leader. Can node 1 be elected now that it has the entry from term 3?',
  },
  'figure-8': {
    title: 'Figure 8: on a majority, but not committed',
    intro:
      'This is the most often overlooked case in the Raft paper. Nodes 1 and 2 have an entry from term 2. Node 5 was briefly the leader and has an entry from term 3 that it never replicated. Node 1 is about to be reelected in term 4 and replicate its old entry to node 3.',
    questions: [
      {
        ask: 'Entry 2 is now on nodes 1, 2 and 3, which is three out of five, and node 1 knows it. Does it commit the entry?',
        answers: ['Yes: a majority has it', 'No'],
        because:
          'The entry is from term 2, and node 1 is the leader of term 4. A leader commits by counting replicas only for entries from its current term. Keep going to see why: node 1 is about to crash.',
      },
      {
        ask: 'Node 1 is down. Node 5 never received that entry and has one from term 3 at the same index. Can node 5 be elected?',
        answers: ['Yes', 'No: a majority has an entry that node 5 is missing'],
        because:
          'Nodes 3 and 4 vote for it, and so does node 2: term 3 is higher than term 2, so node 5’s log is more up to date. Node 5 then overwrites entry 2 on every node. If node 1 had committed that entry, an acknowledged write would be lost.',
      },
    ],
    experiment:
      'Step back to before the crash and let the entry from term 4 reach node 3 as well. Then crash node 1. Can node 5 still be elected?',
  },
  reads: {
    title: 'Linearizable reads with ReadIndex',
    intro:
      'A linearizable read must see every write that completed before it began. The leader has every committed entry, so can it serve reads from memory without contacting other nodes?',
    questions: [
      {
        ask: 'A client reads from node 1, the leader. Why does node 1 not respond immediately?',
        answers: [
          'It may have been deposed without knowing it',
          'It must append the read to its log first',
          'It must ask every node for the latest value',
        ],
        because:
          'If node 1 had just been partitioned, a new leader could have committed a newer write. So it sends a round of heartbeats after the read arrives, and responses from a quorum prove that it is still the leader. This protocol is called ReadIndex, and it writes nothing to the log.',
      },
    ],
    experiment: 'Read again, and isolate the leader before the responses arrive. What does the client get?',
  },
  members: {
    title: 'Membership changes with joint consensus',
    intro:
      'The voters are changing from 1, 2 and 3 to 1, 4, 5 and 6. Nodes cannot all switch at the same instant, so the old and the new voters could each elect a leader. Raft prevents this with a transitional phase called joint consensus, in which both sets take part in every decision.',
    questions: [
      {
        ask: 'The configuration entry is on nodes 1, 4, 5 and 6, which is four out of six. Is it committed?',
        answers: ['Yes: four of six is a majority', 'No'],
        because:
          'All of the new voters have it, but only one of the old voters (1, 2 and 3) does. Joint consensus requires a majority of the old voters and a majority of the new voters.',
      },
    ],
    experiment: 'Crash node 1 in the middle of the change. Which node completes it?',
  },
  snapshot: {
    title: 'Snapshots and log compaction',
    intro:
      'A log cannot grow forever. Each node periodically takes a snapshot of its state and deletes the entries that the snapshot covers, which is called log compaction. Node 3 will be down while this happens.',
    questions: [
      {
        ask: 'Node 3 has restarted and needs entries that node 1 has compacted. How does it catch up?',
        answers: [
          'It asks node 2 for the entries',
          'It cannot, and has to be set up from scratch',
          'It receives a snapshot instead of the entries',
        ],
        because:
          'The leader sends its snapshot with InstallSnapshot, and then replicates the entries that follow it. Node 3 needs only the resulting state, not the entries that produced it.',
      },
    ],
    experiment: 'Crash node 3 while the snapshot is in flight. What state does it have after a restart?',
  },
  'forgotten-vote': {
    title: 'A node that loses its disk',
    intro:
      'Raft relies on persistent state: a node must remember its vote and every entry that it has acknowledged. What happens if a node loses its disk and restarts with no data?',
    questions: [
      {
        ask: 'Entry x was committed on nodes 1 and 2. Now node 1 is down, node 2 has restarted with an empty disk, and node 3 never received x. Should nodes 2 and 3 be able to elect a leader?',
        answers: ['Yes: two of three is a majority', 'No'],
        because:
          'That would lose x, an acknowledged write. Node 2’s votes do not count until it has caught up, so the cluster waits for node 1. This safeguard is not in the Raft paper, where a node that loses its data must rejoin under a new id.',
      },
    ],
    experiment: 'Does the cluster recover as soon as node 1 is back? See what happens to x.',
  },
};
