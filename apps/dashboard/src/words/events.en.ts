const refusals: Readonly<Record<string, string>> = {
  notLeader: 'this node does not lead',
  notReady: 'the leader has not committed an entry of its own term yet, so it may not know of the last change',
  inProgress: 'another change is still in progress',
  transferring: 'the leader is handing over to another node',
  diskFull: 'the disk is full',
  overloaded: 'too much is waiting already',
};

/** What happened, in a sentence or two that also say why. `node` and the like are ids; numbers are terms and indexes. */
export const events = {
  starts: () => 'This is the cluster at the beginning. Nothing has happened yet.',

  // Elections
  asksFirst: (node: string, term: number, ms: number) =>
    `${node} has heard from no leader for ${ms} ms. Before it starts term ${term}, it asks the others whether they would vote for it at all: a pre-vote.`,
  campaigns: (node: string, term: number, ms: number) =>
    `${node} has heard from no leader for ${ms} ms. It starts term ${term}, votes for itself and asks the others for their votes.`,
  campaignsNow: (node: string, term: number) =>
    `A majority would vote for ${node}. So it starts term ${term} in earnest, votes for itself and asks for real votes.`,
  campaignsForTransfer: (node: string, leader: string) =>
    `${leader} has asked ${node} to take over. It campaigns at once, without waiting for a timeout.`,
  wouldVote: (voter: string, candidate: string) =>
    `${voter} would vote for ${candidate}: it misses a leader too, and the log of ${candidate} lacks nothing that it has itself. This is no vote yet, so nothing is written down.`,
  votes: (voter: string, candidate: string, term: number) =>
    `${voter} votes for ${candidate}. It has one vote in term ${term}, and writes it to its disk before it answers: after a crash it must not vote again.`,
  votedAlready: (voter: string, candidate: string, other: string, term: number) =>
    `${voter} refuses ${candidate}: its one vote in term ${term} went to ${other}.`,
  logIsBetter: (voter: string, candidate: string) =>
    `${voter} refuses ${candidate}, whose log ends earlier than its own: in an older term, or in the same term with fewer entries. A leader must have everything that may be committed.`,
  termIsOver: (voter: string, candidate: string, term: number, own: number) =>
    `${voter} refuses ${candidate}, which wants to lead in term ${term}: ${voter} is in term ${own} already, and tells it so.`,
  hasLeader: (voter: string, candidate: string) =>
    `${voter} has just heard from a leader and ignores ${candidate}. A node that cannot hear the leader must not depose it.`,
  refusesVote: (voter: string, candidate: string) => `${voter} does not vote for ${candidate}.`,
  countsVote: (candidate: string, voter: string) =>
    `${candidate} counts the vote of ${voter}. It needs more than half.`,
  countsPreVote: (candidate: string, voter: string) =>
    `${candidate} learns that ${voter} would vote for it. It goes on once that holds for more than half.`,
  countsRefusal: (candidate: string, voter: string) => `${candidate} learns that ${voter} does not vote for it.`,
  isLate: (node: string, from: string) => `The answer of ${from} comes too late. ${node} has no use for it any more.`,
  wins: (node: string, term: number) =>
    `${node} has the votes of a majority and leads in term ${term}. Nobody else can have won this term, as a majority has no second vote. It begins with an empty entry, marked ∅.`,
  givesUp: (node: string) => `${node} cannot win this election and waits as a follower again.`,
  learnsOfTerm: (node: string, term: number, wasLeader: boolean) =>
    `${node} sees the later term ${term}. ${wasLeader ? 'It has been replaced without noticing, and steps down' : 'It moves on to that term'} as a follower.`,

  // Leaders
  beats: (node: string) => `${node} lets the others know that it still leads. Whoever hears it starts waiting anew.`,
  losesQuorum: (node: string) =>
    `${node} has heard from no majority for an election timeout. It steps down: it could not commit anything, and its clients should look elsewhere.`,
  acts: (node: string) => `${node} has waited long enough, and looks after its other timers.`,

  // Logs
  follows: (node: string, leader: string, term: number) => `${node} accepts ${leader} as the leader of term ${term}.`,
  hears: (node: string, leader: string) => `${node} hears that ${leader} still leads, and starts waiting anew.`,
  refusesOldLeader: (node: string, leader: string, term: number) =>
    `${node} is in term ${term} already. It refuses the old leader ${leader} and tells it so.`,
  lacksPrevious: (node: string, leader: string) =>
    `${node} lacks the entry before those of ${leader}, or has another one there. It takes nothing and says where the two logs may still agree.`,
  drops: (node: string, from: number, to: number) =>
    `${node} drops ${from === to ? `entry ${from}` : `entries ${from} to ${to}`}, where the leader's log differs. ${from === to ? 'It was' : 'They were'} never committed, so no client was ever told of a success.`,
  appends: (node: string, from: number, to: number) =>
    `${node} has the entry before, so its log agrees with the leader's up to there. It writes ${from === to ? `entry ${from}` : `entries ${from} to ${to}`} to its disk and says so.`,
  learnsCommit: (node: string, index: number) =>
    `${node} learns that everything up to entry ${index} is committed, and applies it.`,
  waitsForDisk: (node: string) => `${node} says nothing yet: what it would promise is not on its disk.`,
  commits: (leader: string, index: number, hasClient: boolean) =>
    `Entry ${index} is on the disks of a majority, so ${leader} commits it, and with it all before. Whoever is elected from now on has it.${hasClient ? ' The client gets its answer.' : ''}`,
  countsOldTerm: (leader: string, index: number, old: number, term: number) =>
    `Entry ${index} is on a majority now. But it is of term ${old}, and ${leader} leads in term ${term}: it does not commit an old entry by counting copies. Another leader could still replace it.`,
  goesBack: (leader: string, node: string) =>
    `${leader} learns that ${node} lacks earlier entries, and goes back to where both logs agree.`,
  counts: (leader: string, node: string, index: number) =>
    `${leader} notes that ${node} has everything up to entry ${index} on its disk.`,

  // Snapshots
  getsSnapshot: (node: string) =>
    `${node} gets a part of a snapshot, since the entries that it lacks are gone from the leader's log. Until the last part is there, it changes nothing.`,
  restores: (node: string, index: number) =>
    `${node} has the whole snapshot. It takes over that state, and goes on with the log after entry ${index}.`,
  snapshotArrived: (leader: string, node: string) => `${leader} learns how much of its snapshot ${node} has.`,

  // Reads and forwarded commands
  asksForIndex: (leader: string, node: string) =>
    `${node} wants to answer a read. It asks ${leader} up to where it must have applied the log.`,
  getsIndex: (node: string) => `${node} knows now up to where it must have applied the log before it answers the read.`,
  readAnswered: (name: string) =>
    `The read ${name} may be answered: a majority has confirmed, after the read began, that this leader still leads.`,
  readRefused: (name: string) => `The read ${name} gets an error instead of an old value.`,
  takesForwarded: (leader: string, node: string) => `${leader} takes a command that a client gave to ${node}.`,
  hearsOfForwarded: (node: string) => `${node} learns what became of the command that it handed on.`,

  // Messages that get lost
  lostToDead: (from: string, to: string) => `A message from ${from} does not arrive: ${to} is down.`,
  lostOnLink: (from: string, to: string) => `A message from ${from} does not arrive: its link to ${to} is cut.`,

  // What only the simulator shows, where a turn has many causes and disks take their time
  answersWithVote: (voter: string, candidate: string, term: number) =>
    `The vote of ${voter} for ${candidate} in term ${term} is on its disk. Only then does it answer: after a crash it must not vote again.`,
  takesCommands: (leader: string, count: number, last: number) =>
    `${leader} takes ${count === 1 ? 'a command' : `${count} commands`} from clients into its log, up to entry ${last}, and sends ${count === 1 ? 'it' : 'them'} to the others.`,
  changesMembers: (leader: string, old: string, next: string) =>
    `${leader} begins to change the members. Until that is done, both ${old} and ${next} have to agree to everything.`,
  hasMembers: (leader: string, voters: string) =>
    `${leader} goes on with the members ${voters}. They alone decide now.`,
  reportsCopies: (node: string, leader: string, index: number) =>
    `${node} has everything up to entry ${index} on its disk, and lets ${leader} know.`,
  sendsEntries: (leader: string, to: string, from: number, last: number) =>
    `${leader} sends ${from === last ? `entry ${from}` : `entries ${from} to ${last}`} to ${to}.`,
  asksLeader: (node: string, leader: string) =>
    `A client reads from ${node}, which asks ${leader} up to where it must have applied the log.`,
  handsOn: (node: string, leader: string) => `A client gives a command to ${node}, which hands it on to ${leader}.`,
  restartsAtOnce: (node: string) =>
    `${node} crashes and starts again at once. Only what was not on its disk yet is lost.`,
  injects: (what: string) => `A fault begins: ${what}.`,
  hasEnded: (id: string) => `The process of ${id} has ended.`,
  hasRole: (id: string, role: 'leader' | 'follower' | 'candidate' | 'preCandidate', term: number) =>
    ({
      leader: `${id} leads in term ${term}.`,
      follower: `${id} is a follower in term ${term}.`,
      candidate: `${id} campaigns in term ${term}.`,
      preCandidate: `${id} starts a pre-vote for term ${term + 1}.`,
    })[role],
  hasVoted: (id: string, candidate: string, term: number) => `${id} votes for ${candidate} in term ${term}.`,
  logEnds: (id: string, index: number, term: number) =>
    `The log of ${id} now ends with entry ${index} of term ${term}.`,
  knowsCommitted: (id: string, index: number) => `${id} knows that the entries up to ${index} are committed.`,
  isCompacted: (id: string, index: number) => `${id} has the entries up to ${index} only in its snapshot.`,
  inFlight: (count: number) => `Messages on their way: ${count}.`,
  calm: () => 'The storm is over. The faults end, and the nodes have to agree soon.',
  getsLost: (from: string, to: string) => `A message from ${from} to ${to} gets lost.`,
  works: (node: string) => `${node} looks after its timers.`,
  cutLinks: (links: string) => `The network breaks: ${links} ${links.includes(',') ? 'carry' : 'carries'} nothing.`,
  mendSome: () => 'Some links work again.',
  stops: () => 'The run stops here.',

  // What somebody does
  crash: (node: string) => `${node} crashes. What is on its disk survives: term, vote and log.`,
  restart: (node: string) => `${node} starts again, with the term, vote and log on its disk.`,
  wipe: (node: string) => `${node} loses its disk, and with it its log and the memory of its votes.`,
  pause: (node: string) => `The process of ${node} stands still. It does not notice.`,
  wake: (node: string) => `${node} goes on, as if no time had passed.`,
  freeze: (node: string) => `The disk of ${node} stalls: it takes writes and does not finish them.`,
  thaw: (node: string) => `The disk of ${node} works again, and finishes what has waited.`,
  sync: (node: string) => `The disk of ${node} finishes one write.`,
  fill: (node: string) => `The disk of ${node} is full.`,
  free: (node: string) => `The disk of ${node} has room again.`,
  propose: (node: string, text: string, from: number, to: number) =>
    from === to
      ? `A client gives ${text} to ${node}, which puts it into its log as entry ${to} and sends it to the others. It is not committed yet, so the client waits.`
      : `Clients give ${text.replaceAll(' ', ', ')} to ${node}, which puts them into its log as entries ${from} to ${to} and sends them to the others. They are not committed yet, so the clients wait.`,
  refused: (why: string) => `This is refused: ${refusals[why] ?? why}.`,
  forward: (node: string, text: string) => `A client gives ${text} to ${node}, which hands it on to its leader.`,
  read: (node: string, name: string) =>
    `A client reads from ${node}; we call the read ${name}. Before it answers, it has to know that its state is not out of date.`,
  cut: (what: string) =>
    `${what.includes('->') ? `The link ${what.replaceAll('->', ' → ')} is` : `All links of ${what} are`} cut.`,
  fallsApart: () => 'The network falls apart. Each node reaches only some of the others.',
  split: (groups: readonly string[], voters: number, able: string | undefined) =>
    `The network falls apart into ${groups.join(' | ')}. It takes ${(voters >> 1) + 1} of the ${voters} voters to elect a leader or to commit anything: ${able === undefined ? 'none of the groups has as many.' : `only ${able} can.`}`,
  mend: () => 'The links work again.',
  drop: () => 'Messages on their way get lost.',
  park: () => 'Messages on their way are held back.',
  copy: () => 'A copy of a message on its way is kept, to arrive later once more.',
  change: (node: string, what: string) =>
    `${node} is asked to change the members: ${what}. Until that is done, old and new members both have to agree to everything.`,
  transfer: (node: string) => `${node} is asked to hand the leadership over.`,
  snapshot: (node: string) => `${node} keeps a snapshot of its state and drops the entries that led to it.`,
  passes: () => 'Time passes.',
  asExpected: (what: string) => `As the scenario expects: ${what}.`,
};

export type EventWords = typeof events;
