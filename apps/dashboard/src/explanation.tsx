import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { PageData } from './data.js';
import type { Playback } from './playground/show.js';
import { storyAt } from './playground/story.js';
import type { Fact } from './words/explain.js';
import type { Words } from './words/language.js';
import { guaranteeFor } from './words/guarantees.js';

interface ExplanationProps {
  readonly show: Playback;
  /** Whether a question is pending. The explanation is hidden then, because it would give away the answer. */
  readonly isAsking: boolean;
  readonly words: Words;
  readonly rules: PageData['rules'];
}

/** The number of earlier events to list below the current one. */
const EARLIER = 4;

/** Explains the current event, citing the section of the Raft paper and the function responsible. */
export function Explanation({ show, isAsking, words, rules }: ExplanationProps): JSX.Element {
  const { source, track, frame, lesson } = show;
  const { ui } = words;
  const facts = track.frames[frame]?.facts ?? [];
  const earlier = earlierFrames(show).map((number) => ({ number, facts: track.frames[number]?.facts ?? [] }));
  const translated = source.type === 'scenario' && frame === 0 ? words.scenarios[source.name] : undefined;
  const isSeed = source.type === 'seed';
  const isLast = frame === track.frames.length - 1;
  const story =
    isSeed && frame === 0
      ? ui.seedBegins(track.frames[0]?.view.nodes.length ?? 0)
      : lesson === undefined
        ? (translated ?? storyAt(track, frame))
        : '';
  const isAtEnd = track.scriptEnd === frame && track.interventions.length === 0 && frame > 0;
  // A lesson shows its own introduction on the first frame.
  const isSilent = isAsking || (lesson !== undefined && frame === 0);
  return (
    <section class="explanation">
      {!isSilent && <h2>{ui.happened}</h2>}
      {story !== '' && <p class="story">{story}</p>}
      <div aria-live="polite" class="present">
        {(isSilent ? [] : facts).map((fact, place) => (
          <FactText key={`${frame}.${place}`} fact={fact} words={words} rules={rules} />
        ))}
        {track.error !== undefined && isLast && (
          <Failure text={track.error} cause={track.cause} words={words} isSeed={isSeed} />
        )}
        {track.hasEnded && track.error === undefined && isLast && !isSeed && <p>{ui.nothing}</p>}
        {isAtEnd && lesson === undefined && track.error === undefined && (
          <p class="end">{isSeed ? ui.seedEnds : `${source.type === 'scenario' ? ui.asExpected : ''} ${ui.goesOn}`}</p>
        )}
      </div>
      <div class="earlier-events">
        {earlier.length > 0 && <h2>{ui.before}</h2>}
        <ol class="earlier">
          {earlier.map(({ number, facts: old }) => (
            <li key={number}>{old.map(({ say }) => say(words.events)).join(' ')}</li>
          ))}
        </ol>
        <Journal show={show} words={words} />
      </div>
    </section>
  );
}

/** Shows why playback stopped. For a failed simulator check, it also names the violated guarantee. */
function Failure({
  text,
  cause,
  isSeed,
  words: { language, ui },
}: Pick<ExplanationProps, 'words'> & {
  readonly text: string;
  readonly cause: unknown;
  readonly isSeed: boolean;
}): JSX.Element {
  if (!isSeed)
    return (
      <p role="alert">
        {ui.failed} <code>{text}</code>
      </p>
    );
  const guarantee = guaranteeFor(cause, language);
  return (
    <div role="alert" class="lesson failure">
      <h2>{ui.check}</h2>
      <p>
        <code>{text}</code>
      </p>
      {guarantee !== undefined && (
        <p>
          {ui.promised} {guarantee}
        </p>
      )}
      <p>{ui.stepBack}</p>
    </div>
  );
}

function earlierFrames({ track, frame }: Playback): number[] {
  const numbers: number[] = [];
  for (let number = frame; number > 0 && numbers.length < EARLIER;) {
    number = track.previous(number);
    numbers.push(number);
  }
  return numbers;
}

function FactText({
  fact,
  words,
  rules,
}: { readonly fact: Fact } & Pick<ExplanationProps, 'words' | 'rules'>): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const rule = fact.rule === undefined ? undefined : rules[fact.rule];
  return (
    <div class="fact">
      <p>{fact.say(words.events)}</p>
      <p class="source">
        {fact.section !== undefined && <span>{words.ui.paper(fact.section)}</span>}
        {rule !== undefined && (
          <button type="button" class="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {words.ui.code(fact.rule ?? '')}
          </button>
        )}
      </p>
      {isOpen && rule !== undefined && (
        <figure>
          <figcaption>packages/core/src/consensus/{rule.file}</figcaption>
          <pre tabIndex={0}>{rule.text}</pre>
        </figure>
      )}
    </div>
  );
}

/** A collapsible log of all events up to the current frame, for use in bug reports. */
function Journal({ show, words }: Pick<ExplanationProps, 'show' | 'words'>): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const texts = show.track.frames.slice(0, show.frame + 1).map(({ text }) => text);
  // Some simulator steps log nothing.
  const lines = texts.filter((text) => text !== '');
  return (
    <details class="journal" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{words.ui.journal}</summary>
      {isOpen && <pre tabIndex={0}>{lines.join('\n')}</pre>}
    </details>
  );
}
