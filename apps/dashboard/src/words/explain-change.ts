import type { ClusterView, NodeView } from '@raft/testkit';
import type { Step } from '../playground/step.js';
import { fact, nodeOf, quiet } from './explain.js';
import type { Fact } from './explain.js';

/** Describes the differences between two whole-node views. The views do not reveal which message caused them. */
export function explainChange(before: ClusterView, { view, text }: Step): Fact[] {
  const faults = [...text.matchAll(/\*\* fault \d+: (.*)/g)].map(([, what = '']) => fact((say) => say.injects(what)));
  return [...faults, ...view.nodes.flatMap((node) => changesOf(nodeOf(before, node.id), node))];
}

function changesOf(old: NodeView, node: NodeView): Fact[] {
  if (old === node || old.state === 'down' || node.state === 'down') return [];
  const { id, role, term, votedFor, commitIndex, compactedTo } = node;
  const last = node.log.at(-1);
  const facts: Fact[] = [];
  if (role !== old.role || term > old.term) facts.push(fact((say) => say.hasRole(id, role, term), '§5.2'));
  if (votedFor !== undefined && votedFor !== id && (votedFor !== old.votedFor || term > old.term))
    facts.push(fact((say) => say.hasVoted(id, votedFor, term), '§5.2'));
  if (last !== undefined && last !== old.log.at(-1))
    facts.push(quiet((say) => say.logEnds(id, last.index, last.term), '§5.3'));
  if (commitIndex > old.commitIndex)
    facts.push((role === 'leader' ? fact : quiet)((say) => say.knowsCommitted(id, commitIndex), '§5.3'));
  if (compactedTo > old.compactedTo) facts.push(fact((say) => say.isCompacted(id, compactedTo), '§7'));
  return facts;
}
