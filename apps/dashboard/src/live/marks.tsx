import type { ClusterView } from '@raft/testkit';
import type { JSX } from 'preact';
import { between } from '../picture/layout.js';
import type { Layout } from '../picture/layout.js';
import { colorOf } from '../picture/terms.js';
import type { Flow } from './flows.js';
import type { LiveWords } from './words.en.js';

/** The same glyphs as in the playground. Unknown message types, such as from a newer server, are not drawn. */
const glyphs = {
  heartbeat: '♥',
  appendEntries: '+',
  preVote: '??',
  requestVote: '?',
  installSnapshot: '▤',
  timeoutNow: '!',
  appendEntriesResponse: '✓',
  requestVoteResponse: '✓',
  installSnapshotResponse: '✓',
  rejection: '✕',
  readIndex: 'R',
  readIndexResponse: 'R',
  propose: '>',
  proposeResponse: '>',
} as const;

/** Built from the glyphs, so that it lists every marker that can be drawn. */
export function MarksLegend({ words }: { readonly words: LiveWords }): JSX.Element {
  const entries = [...new Set(Object.values(glyphs))].map((glyph) =>
    `${glyph} ${words.markers[glyph]}`.replaceAll(' ', '\u00A0'),
  );
  return <p class="hint flows">{words.flows(entries)}</p>;
}

interface MarksProps {
  readonly flows: readonly Flow[];
  readonly view: ClusterView;
  readonly layout: Layout;
}

/** Draws a moving marker for each flow, colored by the sender's term. On a disconnected link, it stops halfway. */
export function Marks({ flows, view, layout }: MarksProps): JSX.Element {
  const shown = flows.filter(({ from, to, kind }) => layout.nodes.has(from) && layout.nodes.has(to) && kind in glyphs);
  return (
    <g aria-hidden="true">
      {shown.map((flow) => {
        const { key, from, to, kind } = flow;
        const link = shown.filter((one) => one.from === from && one.to === to);
        const reach = view.cuts.includes(`${from}->${to}`) ? 0.5 : 1;
        // Give each flow its own segment of the link, so that markers do not overlap.
        const at = (part: number): string => {
          const { x, y } = between(layout, from, to, (reach * (link.indexOf(flow) + part)) / link.length);
          return `${x}px, ${y}px`;
        };
        const color = colorOf(view.nodes.find(({ id }) => id === from)?.term ?? 0);
        return (
          <g
            key={key}
            class={`message flow ${kind === 'rejection' || kind.endsWith('Response') ? 'answer' : 'request'}`}
            style={{ ...color, transform: `translate(${at(0.5)})`, '--from': at(0), '--to': at(1) }}
          >
            <rect class="shape" x="-10" y="-9" width="20" height="18" rx="9" />
            <text dy="0.35em">{glyphs[kind as keyof typeof glyphs]}</text>
          </g>
        );
      })}
    </g>
  );
}
