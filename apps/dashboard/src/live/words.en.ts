const count = (number: number): string => number.toLocaleString('en');

/** What the page says of a real cluster, beside `words/ui.en.ts`. Ids are of nodes. */
export const words = {
  live: 'live',
  lessons: 'Lessons and playground',
  connecting: 'Asking the server …',
  lost: 'The server of this page does not answer. What you see is the last that it said; the page keeps trying.',
  token: 'This server shows its cluster to those with a token.',
  tokenLabel: 'Token',
  tokenSend: 'Show',
  writes: 'writes a second',
  p99: 'for a write (p99)',
  lag: 'entries behind: slowest follower',
  unknown: '–',
  count,
  ms: (ms: number) => `${ms < 10 ? ms.toFixed(1) : count(Math.round(ms))} ms`,
  minutes: (minutes: number, most: string) =>
    `The last ${minutes === 1 ? 'minute' : `${minutes} minutes`}; at most ${most}`,
  well: (nodes: number) => (nodes === 1 ? 'The node is well.' : `All ${nodes} nodes are well.`),
  health: 'How it is',
  nothing: 'Nothing has changed since you opened the page.',
  noAnswer: 'no answer',
  applied: (index: number) => `applied to ${count(index)}`,
  compacted: 'only in the snapshot',
  logOf: (id: string, first: number, last: number, commit: number) =>
    `Log of ${id}: entries ${count(first)} to ${count(last)}; committed up to ${count(commit)}`,
  termFrom: (term: number, index: number) => `term ${term} from entry ${count(index)}`,
  flows: 'Sent in the last second: ♥\u00A0heartbeats, +\u00A0entries, ?\u00A0vote requests, ✓✕\u00A0answers',
  details: (address: string, ms: string) => `${address} · a write to its disk takes ${ms}`,
  hint: 'Click a node to see more.',
  localHint: 'Click a node to kill it, pause it or cut it off.',
  load: 'Write to it:',
  loads: { 0: 'nothing', 20: '20 a second', 500: '500 a second' } as Readonly<Record<number, string>>,
  actions: {
    kill: 'Kill',
    pause: 'Pause',
    resume: 'Let it go on',
    start: 'Start again',
    isolate: 'Cut off',
    reconnect: 'Reconnect',
  },

  leads: (id: string, term: number) => `A majority has elected ${id}: it leads in term ${term}.`,
  noLeaderAnyMore: (id: string) => `${id} leads no more. Writes wait until a majority has elected another leader.`,
  campaigns: (id: string, term: number) => `${id} asks the others for their votes in term ${term}.`,
  silent: (id: string) => `${id} does not answer any more.`,
  answers: (id: string) => `${id} answers again.`,
  ended: (id: string) => `The process of ${id} has ended. What is on its disk survives.`,
  started: (id: string) => `${id} starts again, with the term, vote and log on its disk.`,
  paused: (id: string) => `The process of ${id} stands still. It does not notice.`,
  resumed: (id: string) => `${id} goes on, as if no time had passed.`,
  isolated: (id: string) =>
    `All messages between ${id} and the other nodes are lost from now on. Clients still reach it.`,
  reconnected: (id: string) => `${id} and the other nodes reach each other again.`,
  drops: (id: string, from: number, to: number) =>
    `${id} drops ${from === to ? `entry ${count(from)}` : `entries ${count(from)} to ${count(to)}`}: ${from === to ? 'it was' : 'they were'} never committed, so no client was told of a success.`,
  snapshot: (id: string, index: number) => `${id} has taken a snapshot of its state after entry ${count(index)}.`,
  installed: (id: string, index: number) => `${id} has received a snapshot, and goes on after entry ${count(index)}.`,
  changing: (old: string, next: string) =>
    `The members change from ${old} to ${next}. Until that is done, a majority of both has to agree.`,
  members: (voters: string, learners: string) =>
    `The members are ${voters}${learners === '' ? '' : `; ${learners} learns`}.`,

  noMajority: (down: number, voters: number) =>
    `${down} of ${voters} voters do not answer. Without a majority nothing can be written.`,
  noLeader: () => 'No node leads at the moment. Writes wait for an election.',
  noCluster: () => 'This node belongs to no cluster yet: it waits to be added to one.',
  isSilent: (id: string) => `${id} does not answer.`,
  unavailable: (id: string, reason: string) => `The status of ${id} is not available: ${reason}.`,
  isDown: (id: string) => `${id} is down.`,
  isPaused: (id: string) => `${id} stands still.`,
  isIsolated: (id: string) => `${id} is cut off from the other nodes.`,
  isBehind: (id: string, entries: number, getsSnapshot: boolean) =>
    `${id} is ${count(entries)} entries behind${getsSnapshot ? '; a snapshot is on its way' : ''}.`,
  isRemoved: (id: string) => `${id} was removed from the cluster, and may be stopped.`,
  diskFull: (id: string) => `The disk of ${id} is full: it takes no entries.`,
  slowDisk: (id: string, ms: number) => `The disk of ${id} is slow: a write takes ${count(ms)} ms.`,
  unhealthy: (id: string) => `The disk or the processor of ${id} is too slow for it to lead.`,
  applies: (id: string, entries: number) => `${id} still has to apply ${count(entries)} entries.`,
};

export type LiveWords = typeof words;
