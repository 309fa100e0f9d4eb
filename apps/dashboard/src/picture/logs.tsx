import type { ClusterView, EntryView, NodeView } from '@raft/testkit';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { UiWords } from '../words/ui.en.js';
import { colorOf } from './terms.js';

interface LogsProps {
  readonly view: ClusterView;
  /** The previous view, used to animate the entries that have since been discarded. */
  readonly before: ClusterView | undefined;
  readonly words: UiWords;
}

/** Longer logs show only this many of their latest entries. */
const MAX_ENTRIES = 40;

/** Draws each node's log as a row, aligned by index, and scrolls to keep the latest entries visible. */
export function Logs({ view, before, words }: LogsProps): JSX.Element {
  const last = Math.max(...view.nodes.map(lastIndexOf));
  const folded = Math.max(last - MAX_ENTRIES, Math.min(...view.nodes.map(({ compactedTo }) => compactedTo)));
  const columns = Array.from({ length: last - folded }, (_, place) => folded + place + 1);
  const logs = useRef<HTMLDivElement>(null);
  useEffect(() => void logs.current?.scrollTo({ left: logs.current.scrollWidth }), [last]);
  return (
    <div ref={logs} class="logs" tabIndex={0} role="group" aria-label={words.logs}>
      <div class="indexes" aria-hidden="true">
        <span />
        {columns.map((index) => (
          <span key={index}>{index}</span>
        ))}
      </div>
      {view.nodes.map((node) => (
        <Strip
          key={node.id}
          node={node}
          folded={folded}
          words={words}
          before={before?.nodes.find(({ id }) => id === node.id)}
        />
      ))}
      <p class="legend">
        {(['committed', 'committed applied', ''] as const).map((state, place) => (
          <span key={state}>
            <span class={`entry ${state}`} style={colorOf(1)} />{' '}
            {[words.committed, words.applied, words.uncommitted][place]}
          </span>
        ))}
      </p>
    </div>
  );
}

interface StripProps {
  readonly node: NodeView;
  readonly before: NodeView | undefined;
  /** Entries up to and including this index are hidden. */
  readonly folded: number;
  readonly words: UiWords;
}

function Strip({ node, before, folded, words }: StripProps): JSX.Element {
  const { id, log, compactedTo, commitIndex, appliedIndex } = node;
  const isThere = (entry: EntryView): boolean =>
    entry.index <= compactedTo || log.some(({ index, term }) => index === entry.index && term === entry.term);
  const lost = before === undefined || before.log === log ? [] : before.log.filter((entry) => !isThere(entry));
  const shown = log.slice(Math.max(0, folded - compactedTo));
  const terms = shown.map(({ term }) => term).join(' ');
  const last = lastIndexOf(node);
  return (
    <div class={`strip ${node.state}`} role="img" aria-label={words.logOf(id, terms, commitIndex, appliedIndex)}>
      <b style={colorOf(node.term)}>{id}</b>
      {compactedTo > folded && (
        <span class="compacted" style={{ gridColumn: `2 / span ${compactedTo - folded}` }}>
          {words.compacted(compactedTo)}
        </span>
      )}
      {last > 0 && last <= folded && (
        <span class="compacted behind" style={{ gridColumn: '2 / span 2' }}>
          … {last}
        </span>
      )}
      {shown.map((entry) => (
        <Entry
          key={`${entry.index}:${entry.term}`}
          entry={entry}
          column={entry.index - folded + 1}
          class={entry.index > commitIndex ? '' : entry.index > appliedIndex ? 'committed' : 'committed applied'}
        />
      ))}
      {lost.map(
        (entry) =>
          entry.index > folded && (
            <Entry
              key={`lost ${entry.index}:${entry.term}`}
              entry={entry}
              column={entry.index - folded + 1}
              class="lost"
            />
          ),
      )}
    </div>
  );
}

const lastIndexOf = ({ log, compactedTo }: NodeView): number => log.at(-1)?.index ?? compactedTo;

const symbols = { empty: '∅', configuration: '⚙', session: '◌', command: '' } as const;

function Entry({
  entry,
  column,
  class: state,
}: {
  readonly entry: EntryView;
  readonly column: number;
  readonly class: string;
}): JSX.Element {
  const { term, type, text } = entry;
  // Entries that a script preloads have a placeholder text of index and term, such as `2:3`. Do not show it.
  const isNamed = text !== '' && text !== `${entry.index}:${term}`;
  return (
    <span class={`entry ${state}`} style={{ ...colorOf(term), gridColumn: column }}>
      <b>{term}</b>
      <span>{isNamed ? text : symbols[type]}</span>
    </span>
  );
}
