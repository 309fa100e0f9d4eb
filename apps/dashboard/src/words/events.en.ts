const refusals: Readonly<Record<string, string>> = {
  notLeader: 'this node is not the leader',
  notReady: 'the leader has not yet committed an entry in its term, so it may be missing the last membership change',
  inProgress: 'another membership change is in progress',
  transferring: 'a leadership transfer is in progress',
  diskFull: 'the disk is full',
  overloaded: 'too many requests are pending',
};

/**
 * One or two sentences per event that say what happened and why. String parameters such as `node` and `leader` are node
 * ids, and numbers are mostly terms and log indexes.
 */
export const events = {
  starts: () => 'This is the initial state of the cluster. Nothing has happened yet.',

  // Elections
  startsPreVote: (node: string, term: number, ms: number) =>
    `Node ${node}'s election timeout expires after ${ms} ms without a leader. Before starting term ${term}, it holds a pre-vote to check that it could win.`,
  campaigns: (node: string, term: number, ms: number) =>
    `Node ${node}'s election timeout expires after ${ms} ms without a leader. It becomes a candidate in term ${term}, votes for itself and sends RequestVote to its peers.`,
  campaignsNow: (node: string, term: number) =>
    `Node ${node} wins the pre-vote. It becomes a candidate in term ${term}, votes for itself and sends RequestVote to its peers.`,
  campaignsForTransfer: (node: string, leader: string) =>
    `Node ${leader} is transferring leadership to node ${node}, which starts an election without waiting for its election timeout.`,
  wouldVote: (voter: string, candidate: string) =>
    `Node ${voter} grants node ${candidate} a pre-vote: it has no leader either, and the candidate's log is at least as up to date as its own. A pre-vote is not binding, so nothing is written to disk.`,
  votes: (voter: string, candidate: string, term: number) =>
    `Node ${voter} votes for node ${candidate}. It has only one vote in term ${term}, so it persists the vote before responding and cannot vote again after a crash.`,
  votedAlready: (voter: string, candidate: string, other: string, term: number) =>
    `Node ${voter} denies node ${candidate} its vote because it already voted for node ${other} in term ${term}.`,
  logIsBetter: (voter: string, candidate: string) =>
    `Node ${voter} denies node ${candidate} its vote because the candidate's log is less up to date: it ends in an older term, or ends in the same term and is shorter. A leader must have every entry that might be committed.`,
  termIsOver: (voter: string, candidate: string, term: number, own: number) =>
    `Node ${voter} rejects node ${candidate}'s request for term ${term} and responds with its current term, ${own}.`,
  hasLeader: (voter: string, candidate: string) =>
    `Node ${voter} ignores node ${candidate} because it heard from a leader recently. This keeps a node that cannot reach the leader from disrupting the cluster.`,
  refusesVote: (voter: string, candidate: string) => `Node ${voter} does not vote for node ${candidate}.`,
  countsVote: (candidate: string, voter: string) =>
    `Node ${candidate} counts the vote from node ${voter}. It needs a quorum: more than half of the voters.`,
  countsPreVote: (candidate: string, voter: string) =>
    `Node ${candidate} counts the pre-vote from node ${voter}. It starts the election once it has a quorum of pre-votes.`,
  countsRefusal: (candidate: string, voter: string) =>
    `Node ${candidate} learns that node ${voter} denied its request.`,
  isLate: (node: string, from: string) => `Node ${node} ignores a stale response from node ${from}.`,
  wins: (node: string, term: number) =>
    `Node ${node} has a quorum of votes and becomes the leader of term ${term}. Each node votes once per term, so no other node can win this term. The new leader appends a no-op entry, marked ∅.`,
  givesUp: (node: string) => `Node ${node} cannot win this election and becomes a follower again.`,
  learnsOfTerm: (node: string, term: number, wasLeader: boolean) =>
    `Node ${node} sees the higher term ${term}. ${wasLeader ? 'Its own term is over, so it steps down' : 'It adopts that term'} and becomes a follower.`,

  // Leaders
  beats: (node: string) => `Node ${node} sends a heartbeat. Each follower that receives it resets its election timer.`,
  losesQuorum: (node: string) =>
    `Node ${node} has not heard from a quorum for an election timeout. It cannot commit anything, so it steps down to let its clients find another leader.`,
  acts: (node: string) => `A timer fires on node ${node}.`,

  // Logs
  follows: (node: string, leader: string, term: number) =>
    `Node ${node} accepts node ${leader} as the leader of term ${term}.`,
  hears: (node: string, leader: string) =>
    `Node ${node} receives a heartbeat from node ${leader} and resets its election timer.`,
  refusesOldLeader: (node: string, leader: string, term: number) =>
    `Node ${node} rejects the message from the stale leader, node ${leader}, and responds with its current term, ${term}.`,
  lacksPrevious: (node: string, leader: string) =>
    `The AppendEntries consistency check fails: node ${node} has no matching entry just before those that node ${leader} sent. It rejects them and reports where the two logs may still match.`,
  drops: (node: string, from: number, to: number) =>
    `Node ${node} discards ${from === to ? `entry ${from}, which conflicts` : `entries ${from} to ${to}, which conflict`} with the leader's log. ${from === to ? 'It was' : 'They were'} never committed, so no acknowledged write is lost.`,
  appends: (node: string, from: number, to: number) =>
    `The AppendEntries consistency check passes: node ${node} has the preceding entry, so its log matches the leader's up to that point. It writes ${from === to ? `entry ${from}` : `entries ${from} to ${to}`} to disk and sends an acknowledgment.`,
  learnsCommit: (node: string, index: number) =>
    `Node ${node} learns that the commit index is ${index} and applies the committed entries to its state machine.`,
  waitsForDisk: (node: string) => `Node ${node} cannot respond until its disk write completes.`,
  commits: (leader: string, index: number, hasClient: boolean) =>
    `Entry ${index} is on disk on a quorum, so node ${leader} commits it and all earlier entries. Every future leader will have it.${hasClient ? ' The client receives its response.' : ''}`,
  countsOldTerm: (leader: string, index: number, old: number, term: number) =>
    `Entry ${index} is now on a majority, but it is from term ${old}, and node ${leader} is the leader of term ${term}. A leader never commits an entry from an earlier term by counting replicas, because that alone does not prove it safe.`,
  goesBack: (leader: string, node: string) =>
    `Node ${leader} learns that node ${node} is missing earlier entries, and moves its next index back to where the logs match.`,
  counts: (leader: string, node: string, index: number) =>
    `Node ${leader} records that node ${node} has persisted the log up to index ${index} (its match index).`,

  // Snapshots
  getsSnapshot: (node: string) =>
    `Node ${node} receives a snapshot chunk, because the leader has compacted the entries that it needs. Its state does not change until the last chunk arrives.`,
  restores: (node: string, index: number) =>
    `Node ${node} has received the whole snapshot and restores its state from it. Replication continues after index ${index}.`,
  snapshotArrived: (leader: string, node: string) =>
    `Node ${leader} learns how much of the snapshot node ${node} has received.`,

  // Reads and forwarded commands
  asksForIndex: (leader: string, node: string) =>
    `To serve a read, node ${node} asks node ${leader} for a read index: how far it must apply the log first.`,
  getsIndex: (node: string) =>
    `Node ${node} receives the read index. It can serve the read once it has applied the log that far.`,
  readAnswered: (name: string) =>
    `Read ${name} can be served: after it began, a quorum confirmed that the leader is still current.`,
  readRefused: (name: string) => `Read ${name} fails with an error instead of returning a stale value.`,
  takesForwarded: (leader: string, node: string) => `Node ${leader} receives a command forwarded by node ${node}.`,
  hearsOfForwarded: (node: string) => `Node ${node} learns the outcome of the command that it forwarded.`,

  // Lost messages
  lostToDead: (from: string, to: string) => `A message from node ${from} is lost because node ${to} is down.`,
  lostOnLink: (from: string, to: string) =>
    `A message from node ${from} is lost because its link to node ${to} is down.`,

  // Simulator only, where one step can handle several inputs and disk writes take time
  answersWithVote: (voter: string, candidate: string, term: number) =>
    `Node ${voter} has persisted its vote for node ${candidate} in term ${term} and can now respond. This keeps it from voting twice after a crash.`,
  takesCommands: (leader: string, count: number, last: number) =>
    `Node ${leader} appends ${count === 1 ? 'a client command' : `${count} client commands`} to its log, up to index ${last}, and replicates ${count === 1 ? 'it' : 'them'} to the followers.`,
  changesMembers: (leader: string, old: string, next: string) =>
    `Node ${leader} starts a membership change. During joint consensus, every decision needs a majority of ${old} and a majority of ${next}.`,
  hasMembers: (leader: string, voters: string) =>
    `Node ${leader} leaves joint consensus. The voters are now ${voters}.`,
  reportsCopies: (node: string, leader: string, index: number) =>
    `Node ${node} tells node ${leader} that it has persisted the log up to index ${index}.`,
  sendsEntries: (leader: string, to: string, from: number, last: number) =>
    `Node ${leader} sends ${from === last ? `entry ${from}` : `entries ${from} to ${last}`} to node ${to}.`,
  asksLeader: (node: string, leader: string) =>
    `A client reads from node ${node}, which asks node ${leader} for a read index.`,
  forwards: (node: string, leader: string) =>
    `A client sends a command to node ${node}, which forwards it to node ${leader}.`,
  restartsImmediately: (node: string) =>
    `Node ${node} crashes and restarts immediately. It loses only what it had not written to disk.`,
  injects: (what: string) => `The simulator injects a fault: ${what}.`,
  hasEnded: (id: string) => `Node ${id} exits.`,
  hasRole: (id: string, role: 'leader' | 'follower' | 'candidate' | 'preCandidate', term: number) =>
    ({
      leader: `Node ${id} becomes the leader of term ${term}.`,
      follower: `Node ${id} is a follower in term ${term}.`,
      candidate: `Node ${id} becomes a candidate in term ${term}.`,
      preCandidate: `Node ${id} starts a pre-vote for term ${term + 1}.`,
    })[role],
  hasVoted: (id: string, candidate: string, term: number) => `Node ${id} votes for node ${candidate} in term ${term}.`,
  logEnds: (id: string, index: number, term: number) => `Node ${id}'s log now ends at index ${index}, term ${term}.`,
  knowsCommitted: (id: string, index: number) => `Node ${id} advances its commit index to ${index}.`,
  isCompacted: (id: string, index: number) => `Node ${id} has compacted its log up to index ${index}.`,
  inFlight: (count: number) => `Messages in flight: ${count}.`,
  faultsEnd: () => 'Fault injection ends. The nodes must now converge.',
  getsLost: (from: string, to: string) => `A message from node ${from} to node ${to} is lost.`,
  works: (node: string) => `Node ${node} checks its timers.`,
  cutLinks: (links: string) => `${links.includes(',') ? `The links ${links} go` : `The link ${links} goes`} down.`,
  healSome: () => 'Some links are restored.',
  stops: () => 'The run stops here.',

  // Actions of a script or the user
  crash: (node: string) => `Node ${node} crashes. Its persistent state (term, vote and log) survives on disk.`,
  restart: (node: string) => `Node ${node} restarts and recovers its term, vote and log from disk.`,
  wipe: (node: string) => `Node ${node} loses its disk, including its log and its vote.`,
  pause: (node: string) => `Node ${node} is paused. A paused process cannot tell that time is passing.`,
  wake: (node: string) => `Node ${node} resumes where it left off.`,
  freeze: (node: string) => `Node ${node}'s disk stalls: it accepts writes but does not complete them.`,
  thaw: (node: string) => `Node ${node}'s disk recovers and completes the pending writes.`,
  sync: (node: string) => `Node ${node}'s disk completes one write.`,
  fill: (node: string) => `Node ${node}'s disk is full.`,
  free: (node: string) => `Node ${node}'s disk has free space again.`,
  propose: (node: string, text: string, from: number, to: number) =>
    from === to
      ? `A client proposes ${text} to node ${node}, which appends it to its log as entry ${to} and replicates it. The client waits until the entry is committed.`
      : `Clients propose ${text.replaceAll(' ', ', ')} to node ${node}, which appends them to its log as entries ${from} to ${to} and replicates them. The clients wait until the entries are committed.`,
  refused: (why: string) => `The request is rejected: ${refusals[why] ?? why}.`,
  forward: (node: string, text: string) =>
    `A client proposes ${text} to node ${node}, which forwards it to the leader.`,
  read: (node: string, name: string) =>
    `A client sends read ${name} to node ${node}. For the read to be linearizable, the node must first confirm that its state is not stale.`,
  cut: (what: string) =>
    what.includes('->')
      ? `The link ${what.replaceAll('->', ' → ')} goes down.`
      : `All links to and from ${what} go down.`,
  partitioned: () => 'The network is partitioned. Each node can reach only some of its peers.',
  split: (groups: readonly string[], voters: number, able: string | undefined) =>
    `The network is partitioned into ${groups.join(' | ')}. Electing a leader or committing an entry requires a quorum of ${(voters >> 1) + 1} of the ${voters} voters: ${able === undefined ? 'no partition has one.' : `only the partition ${able} has one.`}`,
  heal: () => 'The links are restored.',
  drop: () => 'In-flight messages are dropped.',
  park: () => 'In-flight messages are delayed.',
  copy: () => 'An in-flight message is duplicated. The copy can be delivered later.',
  change: (node: string, what: string) =>
    `Node ${node} starts a membership change: ${what}. During joint consensus, every decision needs a majority of both the old and the new voters.`,
  transfer: (node: string) => `Node ${node} starts a leadership transfer.`,
  snapshot: (node: string) =>
    `Node ${node} takes a snapshot and compacts its log, deleting the entries that the snapshot covers.`,
  passes: () => 'Time passes.',
  asExpected: (what: string) => `Assertion passed: ${what}.`,
};

export type EventWords = typeof events;
