import type { JSX } from 'preact';
import { colorOf } from '../picture/terms.js';
import type { UiWords } from '../words/ui.en.js';
import { nameOf } from './names.js';
import { membersOf, membershipOf } from './report.js';
import type { LiveNode, LiveReport, MemberView } from './report.js';
import { formatIndex } from './units.js';
import type { LiveWords } from './words.en.js';

interface StripsProps {
  readonly report: LiveReport;
  readonly ui: UiWords;
  readonly words: LiveWords;
}

/** Lists each node's role and last contact, with the tail of its log as a horizontal bar, aligned by index. */
export function Strips({ report, ui, words }: StripsProps): JSX.Element {
  const known = report.nodes.flatMap(({ status }) => (status === undefined ? [] : [status]));
  const { last, span } = rangeOf(known);
  const addresses = membershipOf(report)?.addresses;
  // The bars are colored by term, so the legend takes the color of their latest entries.
  const latestTerm = Math.max(0, ...known.map(({ terms }) => terms?.at(-1)?.term ?? 0));
  const idLength = Math.max(...report.nodes.map(({ id }) => Math.max(id.length, nameOf(id, report).length)));
  return (
    <div class="strips" style={{ '--id-length': idLength }}>
      <p class="ends" aria-hidden="true">
        <span>{formatIndex(last - span + 1)}</span>
        <span>{formatIndex(last)}</span>
      </p>
      {membersOf(report).map((member) => (
        <Strip
          key={member.node.id}
          member={member}
          name={nameOf(member.node.id, report)}
          address={addresses?.[member.node.id]}
          last={last}
          span={span}
          words={words}
        />
      ))}
      <p class="legend">
        {(['committed applied', 'committed', '', 'compacted'] as const).map((state, place) => (
          <span key={state}>
            <span class={`entry ${state}`} style={colorOf(latestTerm)} />{' '}
            {[`${ui.committed} ${ui.applied}`, ui.committed, ui.uncommitted, words.compacted][place]}
          </span>
        ))}
        <span>{words.termColors}</span>
      </p>
    </div>
  );
}

/** Returns the last index, and how many entries to show so that the logs' differences fit. */
export function rangeOf(logs: readonly NonNullable<LiveNode['status']>[]): { last: number; span: number } {
  const last = Math.max(1, ...logs.map(({ lastIndex }) => lastIndex));
  const compacted = Math.min(...logs.map(({ firstIndex, lastIndex }) => (lastIndex < last ? last : firstIndex - 1)));
  // Including a node that is behind the whole log would shrink the other logs to nothing.
  const ends = logs.map((log) => Math.min(log.lastIndex, log.commitIndex)).filter((end) => end >= compacted);
  // The span grows by factors of 4 to rescale rarely.
  const steps = Math.ceil(Math.log((last - Math.min(last, ...ends)) / 100) / Math.log(4));
  return { last, span: Math.min(last, 200 * 4 ** Math.max(0, steps)) };
}

interface StripProps {
  readonly member: MemberView;
  readonly name: string;
  readonly address: string | undefined;
  readonly last: number;
  readonly span: number;
  readonly words: LiveWords;
}

function Strip({ member, name, address, last, span, words }: StripProps): JSX.Element {
  const { id, status, isSilent } = member.node;
  const { term = 0, firstIndex = 1, lastIndex = 0, commitIndex = 0, appliedIndex = 0 } = status ?? {};
  const start = last - span;
  /** The part of the strip after entry `from` and up to entry `to`. */
  const part = (from: number, to: number): { readonly left: string; readonly width: string } => {
    const begin = Math.max(0, from - start);
    return { left: `${(begin / span) * 100}%`, width: `${(Math.max(0, to - start - begin) / span) * 100}%` };
  };
  const terms = status?.terms ?? [];
  // Entries whose term the node did not report get the neutral color of term 0.
  const runs = [{ index: firstIndex, term: 0 }, ...terms]
    .map((run, place) => ({ term: run.term, from: run.index - 1, to: (terms[place]?.index ?? lastIndex + 1) - 1 }))
    .filter(({ from, to }) => to > Math.max(from, start));
  const said = runs.flatMap((run) => (run.term === 0 ? [] : words.termFrom(run.term, run.from + 1)));
  const label = [words.logOf(name, firstIndex, lastIndex, commitIndex), ...said].join('; ');
  const states = [
    ['committed applied', 0, appliedIndex],
    ['committed', appliedIndex, commitIndex],
    ['', commitIndex, lastIndex],
  ] as const;
  return (
    <div class={`strip-line ${isSilent ? 'down' : ''}`} style={colorOf(term)}>
      <b title={`${id} ${address ?? ''}`.trim()}>
        <bdi>{name}</bdi>
        {member.node.label !== undefined && <small>{id}</small>}
      </b>
      <span class="member">
        {words.roles[member.role]}
        {member.lastContactMs !== undefined && <small>{words.lastContact(member.lastContactMs)}</small>}
      </span>
      <div class="bar" role="img" aria-label={label} title={label}>
        <span class="compacted" style={part(0, firstIndex - 1)} />
        {runs.flatMap((run) =>
          states.map(([state, after, upTo]) => {
            const within = (index: number): number => Math.min(run.to, Math.max(run.from, index));
            const style = { ...colorOf(run.term), ...part(within(after), within(upTo)) };
            return (
              <span key={`${run.term} ${state}`} class={`entry ${state}`} style={style}>
                {run.term > 0 && <b>{run.term}</b>}
              </span>
            );
          }),
        )}
      </div>
      <span class="reach">
        {status === undefined ? (isSilent ? words.unreachable : words.unknown) : formatIndex(lastIndex)}
        {appliedIndex < commitIndex && <small> {words.applied(appliedIndex)}</small>}
      </span>
    </div>
  );
}
