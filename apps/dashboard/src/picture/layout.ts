import type { ClusterView, NodeView } from '@raft/testkit';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export type Message = ClusterView['messages'][number];

/** Where everything is: nodes on an ellipse, messages on the way between two of them. In pixels. */
export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly radius: number;
  /** So many nodes on so narrow a screen that their words need a taller ring and smaller letters. */
  readonly isCrowded: boolean;
  readonly nodes: ReadonlyMap<string, Point>;
}

export function layOut(ids: readonly string[], width: number): Layout {
  const isNarrow = width < 520;
  const isCrowded = isNarrow && ids.length > 6;
  const height = isNarrow ? Math.max(isCrowded ? 460 : 320, width * 0.95) : Math.min(440, Math.max(360, width * 0.6));
  const radius = (isNarrow ? 21 : 26) * (ids.length > 6 ? 0.85 : 1);
  // Labels are as wide as this to either side, and stand below their nodes.
  const [rx, ry] = [Math.min(width / 2 - (isNarrow ? 54 : 80), 300), height / 2 - radius - 44];
  const center = { x: width / 2, y: height / 2 };
  const nodes = ids.map((id, place): [string, Point] => {
    const angle = (place / ids.length) * 2 * Math.PI - Math.PI / 2;
    return [id, { x: center.x + rx * Math.cos(angle), y: center.y + ry * Math.sin(angle) }];
  });
  return { width, height, radius, isCrowded, nodes: new Map(nodes) };
}

/** Messages cross the middle: the words of the node at the top stand above it, those of the others below. */
export function hasWordsAbove({ width, height }: Layout, { x, y }: Point): boolean {
  return y < height / 4 && Math.abs(x - width / 2) < 1;
}

/** How far messages that leave or come from straight below keep off a node, for its words. */
const WORDS = 26;

/** Keeps messages of the two directions apart. */
const ASIDE = 11;

/** A point between two nodes: 0 is at the edge of the sender, 1 at that of the receiver. */
export function between(layout: Layout, from: string, to: string, part: number): Point {
  const { nodes, radius } = layout;
  const [a, b] = [nodes.get(from) ?? { x: 0, y: 0 }, nodes.get(to) ?? { x: 0, y: 0 }];
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
  const edge = (node: Point, down: number): number =>
    radius + 12 + (hasWordsAbove(layout, node) ? 0 : WORDS * Math.max(0, down));
  const [start, end] = [edge(a, dy), length - edge(b, -dy)];
  const along = start + (end - start) * part;
  return { x: a.x + dx * along - dy * ASIDE, y: a.y + dy * along + dx * ASIDE };
}

/** How far a message has come. Those on one link follow each other, the oldest in front. */
export function progress({ message, id }: Message, messages: readonly Message[]): number {
  const queue = messages.filter((one) => one.message.from === message.from && one.message.to === message.to);
  const place = queue.findIndex((one) => one.id === id);
  return 0.45 - (place - (queue.length - 1) / 2) * Math.min(0.22, 0.8 / queue.length);
}

/** The configuration that is in force: that of the latest leader, or else the latest that anybody has. */
export function configurationOf(nodes: readonly NodeView[]): NodeView['configuration'] {
  const byTerm = nodes.toSorted((a, b) => b.term - a.term);
  const best = byTerm.find(({ role, state }) => role === 'leader' && state !== 'down') ?? byTerm[0];
  return best?.configuration ?? { voters: [], outgoing: [], learners: [] };
}
