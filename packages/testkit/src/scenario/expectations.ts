import type { NodeId } from '@raft/core';
import type { ScriptedCluster } from './cluster.js';
import { checkArguments, endsOf } from './arguments.js';
import { viewRead } from './view.js';

/** The properties of a node that a script can check, as in `expect 2 term 3`. */
const properties: Readonly<Record<string, (cluster: ScriptedCluster, id: NodeId) => string>> = {
  is: (cluster, id) => cluster.node(id).raft.role,
  term: (cluster, id) => String(cluster.node(id).raft.term),
  follows: (cluster, id) => cluster.node(id).raft.leaderId ?? 'nobody',
  vote: (cluster, id) => cluster.node(id).raft.votedFor ?? 'nobody',
  commit: (cluster, id) => String(cluster.node(id).raft.commitIndex),
  first: (cluster, id) => String(cluster.node(id).raft.firstIndex),
  last: (cluster, id) => String(cluster.node(id).raft.lastIndex),
  /** The terms of the entries. */
  log(cluster, id) {
    const { raft } = cluster.node(id);
    const terms: string[] = [];
    for (let index = raft.firstIndex; index <= raft.lastIndex; index++) terms.push(String(raft.termAt(index)));
    return terms.join(' ');
  },
  applied: (cluster, id) => cluster.node(id).applied.join(' '),
  voters: (cluster, id) => cluster.node(id).raft.configuration.voters.join(' '),
  outgoing: (cluster, id) => cluster.node(id).raft.configuration.outgoing.join(' '),
  learners: (cluster, id) => cluster.node(id).raft.configuration.learners.join(' '),
  snapshot: (cluster, id) => String(cluster.disk(id).snapshot?.meta.index ?? 0),
  unsynced: (cluster, id) => String(cluster.disk(id).unsynced.length),
};

/** Throws an Error with the actual value if the expectation fails. */
export function expectation(
  cluster: ScriptedCluster,
  nodes: readonly NodeId[],
  words: readonly string[],
  line: string,
): void {
  const [subject = '', name = '', ...rest] = words;
  const all = words.slice(1).join(' ');
  if (subject === 'leader') return same(line, all, leaders(cluster).join(' ') || 'nobody');
  if (subject === 'read') return same(line, rest.join(' '), readState(cluster, name));
  if (subject === 'refused') return same(line, all || 'nothing', cluster.refusal ?? 'nothing');
  if (subject === 'way') {
    for (const id of endsOf(name)) checkArguments([id], ['node'], nodes);
    return same(line, rest.join(' ') || 'nothing', inFlight(cluster, name));
  }
  checkArguments([subject], ['node'], nodes);
  const property = properties[name];
  if (property === undefined) throw new Error(`unknown expectation ${name}`);
  const wanted = rest.join(' ');
  same(line, name === 'follows' || name === 'vote' ? wanted || 'nobody' : wanted, property(cluster, subject));
}

function same(line: string, wanted: string, found: string): void {
  if (wanted !== found) throw new Error(`${line.trim()}: found ${found === '' ? 'nothing' : found}`);
}

/** Returns the leaders of the latest term, ignoring stale leaders that have not stepped down yet. */
function leaders(cluster: ScriptedCluster): NodeId[] {
  const all = cluster.ids.filter((id) => cluster.node(id).raft.role === 'leader');
  const latest = Math.max(...all.map((id) => cluster.node(id).raft.term));
  return all.filter((id) => cluster.node(id).raft.term === latest);
}

function readState(cluster: ScriptedCluster, name: string): string {
  if (!cluster.readNames.includes(name)) throw new Error(`unknown read ${name}`);
  return viewRead(cluster, name);
}

function inFlight(cluster: ScriptedCluster, link: string): string {
  const kinds = cluster.network.inFlight
    .filter(({ message }) => `${message.from}->${message.to}` === link)
    .map(({ kind }) => kind);
  return kinds.join(' ') || 'nothing';
}
