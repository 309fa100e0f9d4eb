import type { ScenarioStep } from './run.js';
import type { ClusterView, NodeView } from './view.js';

/** Formats an event as one line: its time, what happened, which nodes changed, and which messages were sent. */
export function describeStep(before: ClusterView | undefined, { event }: ScenarioStep, after: ClusterView): string {
  const sent = after.messages.filter(({ id }) => !before?.messages.some((one) => one.id === id));
  const parts = [
    ...after.nodes.flatMap((node) =>
      changes(
        before?.nodes.find(({ id }) => id === node.id),
        node,
      ),
    ),
    ...(sent.length === 0 ? [] : [`sends ${sent.map(({ message, kind }) => `${kind} to ${message.to}`).join(', ')}`]),
    ...after.lost.map(({ message, kind }) => `${kind} from ${message.from} to ${message.to} is lost`),
  ];
  return `${after.now.toFixed(0).padStart(6)}  ${[describeEvent(event), ...parts].join('; ')}`;
}

function describeEvent(event: ScenarioStep['event']): string {
  switch (event.type) {
    case 'start':
      return 'start';
    case 'command':
      return `> ${event.line}`;
    case 'deadline':
      return `${event.node} reaches its deadline`;
    case 'arrival':
      return `${event.node} receives ${event.envelope.kind} from ${event.envelope.message.from}`;
  }
}

/** Returns the changes of a node, such as `1: leader, term 2`. */
function changes(before: NodeView | undefined, after: NodeView): string[] {
  const facts = factsOf(after);
  const old = before === undefined ? [] : factsOf(before);
  const changed = facts.filter((fact) => !old.includes(fact));
  return changed.length === 0 ? [] : [`${after.id}: ${changed.join(', ')}`];
}

const factsOf = (node: NodeView): string[] => [
  ...[node.state, node.role, `term ${node.term}`, `vote ${node.votedFor ?? '-'}`],
  ...[
    `log ${node.log.map(({ term }) => term).join(' ')}`,
    `commit ${node.commitIndex}`,
    `applied ${node.appliedIndex}`,
  ],
];
