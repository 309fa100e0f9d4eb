import type { ClusterView, NodeView } from '@raft/testkit';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export type Message = ClusterView['messages'][number];

/** The geometry of the diagram, in pixels. Nodes sit on an ellipse, and messages travel between them. */
export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly radius: number;
  /** Whether many nodes share a narrow screen, which requires a taller diagram and a smaller font. */
  readonly isCrowded: boolean;
  readonly nodes: ReadonlyMap<string, Point>;
}

export function layOut(ids: readonly string[], width: number): Layout {
  const isNarrow = width < 520;
  const isCrowded = isNarrow && ids.length > 6;
  const height = isNarrow ? Math.max(isCrowded ? 460 : 320, width * 0.95) : Math.min(440, Math.max(360, width * 0.6));
  const radius = (isNarrow ? 21 : 26) * (ids.length > 6 ? 0.85 : 1);
  // Leave a margin for the labels, which extend to both sides of a node and below it.
  const [rx, ry] = [Math.min(width / 2 - (isNarrow ? 54 : 80), 300), height / 2 - radius - 44];
  const center = { x: width / 2, y: height / 2 };
  const nodes = ids.map((id, place): [string, Point] => {
    const angle = (place / ids.length) * 2 * Math.PI - Math.PI / 2;
    return [id, { x: center.x + rx * Math.cos(angle), y: center.y + ry * Math.sin(angle) }];
  });
  return { width, height, radius, isCrowded, nodes: new Map(nodes) };
}

/** The top node has its label above it, clear of the messages crossing the middle. Other labels are below. */
export function hasLabelAbove({ width, height }: Layout, { x, y }: Point): boolean {
  return y < height / 4 && Math.abs(x - width / 2) < 1;
}

/** The extra clearance below a node that keeps messages from covering its label. */
const LABEL_CLEARANCE = 26;

/** The sideways offset that separates the two directions of a link. */
const LANE_OFFSET = 11;

/** Interpolates between two nodes: `part` is 0 at the edge of the sender and 1 at the edge of the receiver. */
export function between(layout: Layout, from: string, to: string, part: number): Point {
  const { nodes, radius } = layout;
  const [a, b] = [nodes.get(from) ?? { x: 0, y: 0 }, nodes.get(to) ?? { x: 0, y: 0 }];
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
  const edge = (node: Point, down: number): number =>
    radius + 12 + (hasLabelAbove(layout, node) ? 0 : LABEL_CLEARANCE * Math.max(0, down));
  const [start, end] = [edge(a, dy), length - edge(b, -dy)];
  const along = start + (end - start) * part;
  return { x: a.x + dx * along - dy * LANE_OFFSET, y: a.y + dy * along + dx * LANE_OFFSET };
}

/** Returns a message's position along its link, from 0 to 1. Messages on a link line up with the oldest in front. */
export function progress({ message, id }: Message, messages: readonly Message[]): number {
  const queue = messages.filter((one) => one.message.from === message.from && one.message.to === message.to);
  const place = queue.findIndex((one) => one.id === id);
  return 0.45 - (place - (queue.length - 1) / 2) * Math.min(0.22, 0.8 / queue.length);
}

/** Returns the configuration of the newest running leader or, without one, of the node with the highest term. */
export function configurationOf(nodes: readonly NodeView[]): NodeView['configuration'] {
  const byTerm = nodes.toSorted((a, b) => b.term - a.term);
  const best = byTerm.find(({ role, state }) => role === 'leader' && state !== 'down') ?? byTerm[0];
  return best?.configuration ?? { voters: [], outgoing: [], learners: [] };
}
