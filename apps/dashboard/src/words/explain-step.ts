import type { ClusterView, NodeView } from '@raft/testkit';
import type { Envelope, Step, TurnEvent } from '../playground/step.js';
import { events } from './events.en.js';
import type { EventWords } from './events.en.js';
import { explainChange } from './explain-change.js';
import { arrival, commit, deadline, explain, fact, loss, nodeOf, quiet } from './explain.js';
import type { Fact } from './explain.js';

type SilentMs = (id: string) => number;

/** Explains what a scenario or simulator event changed, and why. */
export function explainStep(before: ClusterView | undefined, step: Step, silentMs: SilentMs): Fact[] {
  const { event, view } = step;
  if (event.type === 'change') return change(before ?? view, step);
  if (before === undefined || (event.type !== 'turn' && event.type !== 'fault'))
    return explain(
      before,
      { ...step, event: event.type === 'turn' || event.type === 'fault' ? start : event },
      silentMs,
    );
  const facts = [
    ...conditions(before, view),
    ...links(before, view),
    ...(event.type === 'turn' ? turn(event, before, view, silentMs) : suddenFault(event.text)),
    ...view.lost.map((envelope) => quiet(loss(envelope, view))),
  ];
  const news = facts.filter(({ isQuiet }) => isQuiet !== true);
  if (facts.length > 0) return unique(news.length > 0 ? news : facts).slice(0, MAX_FACTS);
  return [quiet((say) => (event.type === 'turn' ? say.works(event.node) : say.stops()))];
}

function change(before: ClusterView, step: Step): Fact[] {
  const { view } = step;
  const facts = [
    ...explainChange(before, step),
    // A whole node can also shut down cleanly, so do not describe this as a crash.
    ...conditions(before, view, 'hasEnded'),
    ...links(before, view),
    ...view.nodes.flatMap((node) => members(nodeOf(before, node.id), node)),
  ];
  return facts.length > 0 ? facts.slice(0, MAX_FACTS) : [quiet((say) => say.inFlight(view.messages.length))];
}

/** Limits the explanation's length, since a leader may handle many responses in one step. */
const MAX_FACTS = 5;

const start = { type: 'start' } as const;

/** Removes duplicates, since several messages in one step can have the same effect. */
const unique = (facts: readonly Fact[]): Fact[] => [...new Map(facts.map((one) => [one.say(events), one])).values()];

/** Explains the events that a view cannot show: instantaneous faults, and the end of fault injection. */
function suddenFault(text: string): Fact[] {
  const [name, node = ''] = text.split(' ');
  if (text === 'all faults have ended') return [fact((say) => say.faultsEnd())];
  if (name === 'bounce') return [fact((say) => say.restartsImmediately(node))];
  return name === 'wipe' ? [fact((say) => say.wipe(node))] : [];
}

type Condition = 'crash' | 'hasEnded' | 'restart' | 'pause' | 'wake' | 'freeze' | 'thaw' | 'fill' | 'free';

/** Describes changes in the state of processes and disks. */
function conditions(before: ClusterView, { nodes }: ClusterView, down: Condition = 'crash'): Fact[] {
  const found = nodes.flatMap((node): { id: string; what: Condition }[] => {
    const { state, disk } = nodeOf(before, node.id);
    const { id } = node;
    const states = { down, paused: 'pause', up: state === 'down' ? 'restart' : 'wake' } as const;
    const disks = { stalled: 'freeze', full: 'fill', works: disk === 'full' ? 'free' : 'thaw' } as const;
    return [
      ...(state === node.state ? [] : [{ id, what: states[node.state] }]),
      ...(disk === node.disk ? [] : [{ id, what: disks[node.disk] }]),
    ];
  });
  return found.map(({ id, what }) => fact((say: EventWords) => say[what](id)));
}

/** If more links than this go down together, report a partition instead of listing them. */
const MAX_NAMED_LINKS = 4;

function links({ cuts: old }: ClusterView, { cuts }: ClusterView): Fact[] {
  const cut = cuts.filter((link) => !old.includes(link));
  const names = cut.map((link) => link.replace('->', ' → ')).join(', ');
  const isHealed = old.some((link) => !cuts.includes(link));
  return [
    ...(cut.length === 0
      ? []
      : [fact((say) => (cut.length > MAX_NAMED_LINKS ? say.partitioned() : say.cutLinks(names)))]),
    ...(isHealed ? [fact((say) => (cuts.length === 0 ? say.heal() : say.healSome()))] : []),
  ];
}

/** Explains one step of a node: how it handled each incoming message, and what it initiated. */
function turn(event: TurnEvent, before: ClusterView, view: ClusterView, silentMs: SilentMs): Fact[] {
  const { node: id, arrived, sent, commands } = event;
  const [old, node] = [nodeOf(before, id), nodeOf(view, id)];
  const facts = arrived.flatMap((envelope) => arrival(envelope, before, view, sent));
  const last = node.log.at(-1)?.index ?? 0;
  if (commands > 0) facts.push(fact((say) => say.takesCommands(id, commands, last), '§5.3', 'appendEntry'));
  const isNewRole = node.role !== old.role && (arrived.length === 0 || node.role === 'preCandidate');
  // If messages arrived, such as pre-votes or TimeoutNow, their explanations already cover the new election.
  const isCampaign = arrived.length === 0 && sent.some(({ type }) => type === 'requestVote');
  if (isNewRole || isCampaign) facts.push(...deadline(old, node, silentMs));
  return [
    ...facts,
    ...sent.flatMap((message) => sending(message, event)),
    ...commits(arrived, old, node),
    ...members(old, node),
  ];
}

/** Explains an outgoing message that is either a request or a response that was waiting for a disk write. */
function sending(message: Envelope['message'], { arrived }: TurnEvent): Fact[] {
  const { from, to, term } = message;
  const isResponse = arrived.some((one) => one.message.from === to);
  switch (message.type) {
    case 'requestVoteResponse':
      if (!message.granted || message.preVote || isResponse) return [];
      return [fact((say) => say.answersWithVote(from, to, term), '§5.2', 'takeMessages')];
    case 'appendEntriesResponse':
      if (message.rejection !== undefined || isResponse) return [];
      return [quiet((say) => say.reportsCopies(from, to, message.matchIndex), '§5.3', 'takeMessages')];
    case 'appendEntries': {
      const [first, last] = [message.entries[0]?.index, message.entries.at(-1)?.index];
      if (first === undefined || last === undefined)
        return [quiet((say) => say.beats(from), '§5.2', 'startHeartbeatRound')];
      return [quiet((say) => say.sendsEntries(from, to, first, last), '§5.3')];
    }
    case 'readIndex':
      return [quiet((say) => say.asksLeader(from, to), 'T 6.4', 'read')];
    case 'propose':
      return [quiet((say) => say.forwards(from, to), undefined, 'forward')];
    default:
      return [];
  }
}

/** Explains commits and compactions caused by the node's own disk or state machine rather than by a message. */
function commits(arrived: TurnEvent['arrived'], old: NodeView, node: NodeView): Fact[] {
  const { id, commitIndex, role, compactedTo } = node;
  const isCounted = arrived.some(
    ({ message: { type } }) => type === 'appendEntriesResponse' || type === 'appendEntries',
  );
  const isSent = arrived.some(({ message: { type } }) => type === 'installSnapshot');
  return [
    ...(role === 'leader' && commitIndex > old.commitIndex && !isCounted ? [commit(old, node)] : []),
    ...(compactedTo > old.compactedTo && !isSent ? [fact((say) => say.snapshot(id), '§7', 'compact')] : []),
  ];
}

function members({ configuration: old }: NodeView, { id, role, configuration }: NodeView): Fact[] {
  if (role !== 'leader' || old === configuration) return [];
  const [voters, outgoing] = [configuration.voters.join(' '), configuration.outgoing.join(' ')];
  if (outgoing !== '' && old.outgoing.length === 0)
    return [fact((say) => say.changesMembers(id, outgoing, voters), '§6', 'changeMembership')];
  if (outgoing === '' && old.outgoing.length > 0) return [fact((say) => say.hasMembers(id, voters), '§6')];
  return [];
}
