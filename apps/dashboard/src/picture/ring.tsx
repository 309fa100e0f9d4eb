import type { ClusterView, NodeView } from '@raft/testkit';
import type { JSX } from 'preact';
import { arrivals } from '../playground/step.js';
import type { Frame } from '../playground/track.js';
import type { UiWords } from '../words/ui.en.js';
import { between, configurationOf, hasLabelAbove, layOut, progress } from './layout.js';
import type { Layout, Message, Point } from './layout.js';
import { describeMessage, glyphOf } from './messages.js';
import type { Selection } from './selection.js';
import { colorOf } from './terms.js';

interface RingProps {
  readonly view: ClusterView;
  /** The event that produced this view. Undefined for a live cluster. */
  readonly event?: Frame['event'] | undefined;
  /** The maximum election timeout, which a full ring around a node represents. */
  readonly electionMs: number;
  readonly width: number;
  readonly selected: Selection | undefined;
  readonly onSelect: (selection: Selection | undefined) => void;
  readonly words: UiWords;
  /** Returns a node's display name. Default: its id. */
  readonly nameOf?: (id: string) => string;
  /** Renders additional elements on top of the diagram. */
  readonly overlay?: (layout: Layout) => JSX.Element;
}

/** The cluster diagram: nodes, links and in-flight messages. */
export function Ring({
  view,
  event,
  electionMs,
  width,
  selected,
  onSelect,
  words,
  nameOf = String,
  overlay,
}: RingProps): JSX.Element {
  const layout = layOut(
    view.nodes.map(({ id }) => id),
    width,
  );
  const configuration = configurationOf(view.nodes);
  const isJoint = configuration.outgoing.length > 0;
  const isLost = (id: number): boolean => view.lost.some((one) => one.id === id);
  const arrived = event === undefined ? [] : arrivals(event).filter(({ id }) => !isLost(id));
  const passing = [...view.lost, ...arrived];
  const pick = (selection: Selection): Selection | undefined =>
    JSON.stringify(selection) === JSON.stringify(selected) ? undefined : selection;
  return (
    <svg
      class={layout.isCrowded ? 'ring crowded' : 'ring'}
      width={layout.width}
      height={layout.height + (isJoint ? 20 : 0)}
      role="group"
      aria-label={words.ring}
    >
      <Links
        view={view}
        layout={layout}
        configuration={configuration}
        selected={selected}
        words={words}
        onSelect={event === undefined ? undefined : (link) => onSelect(pick(link))}
      />
      {isJoint && (
        <text class="band-name" x={layout.width / 2} y={layout.height + 10}>
          {words.joint(
            configuration.outgoing.map((id) => shortName(nameOf(id))).join(' '),
            configuration.voters.map((id) => shortName(nameOf(id))).join(' '),
          )}
        </text>
      )}
      {view.nodes.map((node) => (
        <Node
          key={node.id}
          node={node}
          nameOf={nameOf}
          layout={layout}
          words={words}
          electionMs={electionMs}
          now={view.now}
          membership={membershipOf(node.id, configuration)}
          isSelected={selected?.type === 'node' && selected.id === node.id}
          isActive={event !== undefined && 'node' in event && event.node === node.id}
          onSelect={() => onSelect(pick({ type: 'node', id: node.id }))}
        />
      ))}
      {passing.map((one) => (
        <Mark
          key={one.id}
          envelope={one}
          layout={layout}
          part={isLost(one.id) ? 0.75 : 1}
          class={isLost(one.id) ? 'lost' : 'arrives'}
        />
      ))}
      {view.parked.map((one) => (
        <Mark
          key={one.id}
          envelope={one}
          layout={layout}
          part={0.1}
          class={`parked ${selected?.type === 'message' && selected.id === one.id ? 'selected' : ''}`}
          label={describeMessage(one, words)}
          onSelect={() => onSelect(pick({ type: 'message', id: one.id }))}
        />
      ))}
      {view.messages.map((one) => (
        <Mark
          key={one.id}
          envelope={one}
          layout={layout}
          part={progress(one, view.messages)}
          class={selected?.type === 'message' && selected.id === one.id ? 'selected' : ''}
          label={describeMessage(one, words)}
          onSelect={() => onSelect(pick({ type: 'message', id: one.id }))}
        />
      ))}
      {overlay?.(layout)}
    </svg>
  );
}

type Membership = 'voter' | 'old' | 'learner' | 'none';

function membershipOf(id: string, { voters, outgoing, learners }: NodeView['configuration']): Membership {
  if (voters.includes(id)) return 'voter';
  if (outgoing.includes(id)) return 'old';
  return learners.includes(id) ? 'learner' : 'none';
}

interface LinksProps {
  readonly view: ClusterView;
  readonly layout: Layout;
  readonly configuration: NodeView['configuration'];
  readonly selected: Selection | undefined;
  readonly words: UiWords;
  /** Undefined if the user cannot select links. */
  readonly onSelect: ((link: Selection) => void) | undefined;
}

/** Draws a link between each pair of nodes and, during joint consensus, outlines the old and the new voters. */
function Links({ view, layout, configuration, selected, words, onSelect }: LinksProps): JSX.Element {
  const { nodes } = layout;
  const ids = [...nodes.keys()];
  const pairs = ids.flatMap((a, place) => ids.slice(place + 1).map((b) => [a, b] as const));
  const band = (members: readonly string[]): string =>
    ids
      .filter((id) => members.includes(id))
      .map((id) => nodes.get(id) as Point)
      .map(({ x, y }) => `${x},${y}`)
      .join(' ');
  const isJoint = configuration.outgoing.length > 0;
  return (
    <g>
      {isJoint && <polygon class="band old" points={band(configuration.outgoing)} />}
      {isJoint && <polygon class="band new" points={band(configuration.voters)} />}
      {pairs.map(([a, b]) => {
        const [from, to] = [nodes.get(a) as Point, nodes.get(b) as Point];
        const cuts = [`${a}->${b}`, `${b}->${a}`].filter((link) => view.cuts.includes(link)).length;
        const isSelected = selected?.type === 'link' && selected.a === a && selected.b === b;
        // Only the selected node's links are focusable. Including every link would create too many tab stops.
        const isNear = isSelected || (selected?.type === 'node' && (selected.id === a || selected.id === b));
        const press = (): void => onSelect?.({ type: 'link', a, b });
        const line = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
        return (
          <g
            key={`${a}-${b}`}
            class={`link cut-${cuts} ${isSelected ? 'selected' : ''}`}
            {...(isNear && onSelect !== undefined
              ? { ...asButton(press), 'aria-label': words.link(a, b) }
              : { onClick: press })}
          >
            <line {...line} class="reach" />
            <line {...line} class="line" />
          </g>
        );
      })}
    </g>
  );
}

interface NodeProps {
  readonly node: NodeView;
  readonly nameOf: (id: string) => string;
  readonly now: number;
  readonly electionMs: number;
  readonly layout: Layout;
  readonly membership: Membership;
  readonly isSelected: boolean;
  /** Whether the current event happened on this node. */
  readonly isActive: boolean;
  readonly onSelect: () => void;
  readonly words: UiWords;
}

function Node({
  node,
  nameOf,
  now,
  electionMs,
  layout,
  membership,
  isSelected,
  isActive,
  onSelect,
  words,
}: NodeProps): JSX.Element {
  const { x, y } = layout.nodes.get(node.id) as Point;
  const name = nameOf(node.id);
  const isAbove = hasLabelAbove(layout, { x, y });
  const isLeader = node.role === 'leader' && node.state !== 'down';
  const size = layout.radius * (isLeader ? 1.3 : membership === 'none' || membership === 'learner' ? 0.8 : 1);
  const role = roleOf(node, membership, words);
  // A node that has never been a member has no term to show.
  const title = node.term === 0 ? role : `${role} · ${words.term(node.term)}`;
  const vote =
    node.votedFor === undefined || isLeader || node.state === 'down'
      ? []
      : words.voted(shortName(nameOf(node.votedFor)));
  const notes = [vote, node.disk === 'works' ? [] : words.disks[node.disk]].flat().join(' · ');
  const left =
    node.deadline === undefined || node.state !== 'up'
      ? 0
      : Math.min(1, Math.max(0, (node.deadline - now) / electionMs));
  const shape = node.state === 'down' ? 'down' : node.role;
  return (
    <g
      {...asButton(onSelect)}
      class={`node ${shape} ${node.state} ${membership} ${isSelected ? 'selected' : ''} ${isActive ? 'active' : ''}`}
      style={{ ...colorOf(node.term), transform: `translate(${x}px, ${y}px)` }}
      aria-pressed={isSelected}
      aria-label={`${words.node(name)} ${title} ${notes}`.trim()}
    >
      <circle class="touch" r={Math.max(24, size + 8)} />
      {isLeader || node.state === 'down' ? undefined : (
        <circle
          class="timer"
          r={size + 6}
          pathLength={100}
          stroke-dasharray={`${left * 100} 100`}
          transform="rotate(-90)"
        />
      )}
      {shape === 'candidate' || shape === 'preCandidate' ? (
        <rect
          class="shape"
          x={-size * 0.82}
          y={-size * 0.82}
          width={size * 1.64}
          height={size * 1.64}
          rx="5"
          transform="rotate(45)"
        />
      ) : (
        <circle class="shape" r={size} />
      )}
      {isLeader && <circle class="office" r={size + 6} />}
      <text class={shortName(name).length > 3 ? 'id long' : 'id'} dy="0.35em">
        {shortName(name)}{' '}
      </text>
      <text class="role" y={isAbove ? -size - (notes === '' ? 14 : 29) : size + 24}>
        {title}{' '}
      </text>
      <text class="vote" y={isAbove ? -size - 14 : size + 39}>
        {notes}
      </text>
    </g>
  );
}

/** Drops a remark in parentheses and a domain, and keeps the end, because names such as `worker-12` differ only there. */
function shortName(name: string): string {
  const id = name.replace(/ \(.*/, '').replace(/\.[a-z][^:]*/i, '');
  return id.length > 6 ? `…${id.slice(-5)}` : id;
}

function roleOf({ state, role }: NodeView, membership: Membership, words: UiWords): string {
  if (state === 'down') return words.down;
  if (state === 'paused') return words.paused;
  if (role === 'follower' && membership === 'learner') return words.learner;
  if (role === 'follower' && membership === 'none') return words.spare;
  return words.roles[role];
}

interface MarkProps {
  readonly envelope: Message;
  readonly layout: Layout;
  readonly part: number;
  readonly class: string;
  readonly label?: string;
  readonly onSelect?: () => void;
}

/** Draws a message marker. It starts at the sender and advances as the messages ahead of it are delivered. */
function Mark({ envelope, layout, part, class: state, label, onSelect }: MarkProps): JSX.Element {
  const { from, to, term } = envelope.message;
  const { x, y } = between(layout, from, to, part);
  const start = between(layout, from, to, 0);
  const isResponse = envelope.message.type.endsWith('Response');
  const glyph = glyphOf(envelope);
  // Include the visible text in the accessible name, so that voice control users can refer to it.
  const name = glyph.startsWith('+') ? `${glyph}: ${label}` : label;
  return (
    <g
      {...(onSelect === undefined ? { 'aria-hidden': true } : { ...asButton(onSelect), 'aria-label': name })}
      class={`message ${isResponse ? 'answer' : 'request'} ${state}`}
      style={{ ...colorOf(term), transform: `translate(${x}px, ${y}px)`, '--from': `${start.x}px, ${start.y}px` }}
    >
      <circle class="touch" r="14" />
      <rect class="shape" x={-8 - glyph.length} y="-9" width={16 + glyph.length * 2} height="18" rx="9" />
      <text dy="0.35em" aria-hidden="true">
        {glyph}
      </text>
    </g>
  );
}

/** Returns the attributes that make an SVG shape act as a button for keyboards and screen readers. */
function asButton(press: () => void): JSX.IntrinsicElements['g'] {
  return {
    role: 'button',
    tabIndex: 0,
    onClick: press,
    onKeyDown(event) {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      press();
    },
  };
}
