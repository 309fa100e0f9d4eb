import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Controls } from './controls.js';
import type { PageData } from './data.js';
import { Explanation } from './explanation.js';
import { LessonCard } from './lesson-card.js';
import { Menu } from './menu.js';
import { Logs } from './picture/logs.js';
import { Ring } from './picture/ring.js';
import type { Selection } from './picture/selection.js';
import { useWidth } from './picture/width.js';
import { Toolbox } from './toolbox.js';
import { lessons } from './playground/lessons.js';
import { readLink, writeLink } from './playground/link.js';
import type { PageState } from './playground/link.js';
import { act, initialState, go, next, open, openQuestion, openRecording, previous } from './playground/show.js';
import type { Playback } from './playground/show.js';
import { loadSimulator, recordWholeNodes } from './playground/whole-nodes.js';
import { PreferenceButtons, useLanguage } from './preferences.js';
import { languages } from './words/language.js';

/** The delay between events at each playback speed, in milliseconds. */
const STEP_DELAYS_MS = [2600, 1100, 250, 40] as const;

interface AppProps {
  readonly data: PageData;
  /** Whether a server serves the page, in which case it also links to the live cluster view. */
  readonly isServed: boolean;
}

export function App({ data, isServed }: AppProps): JSX.Element {
  const [language, setLanguage] = useLanguage();
  const [show, setShow] = useState<Playback>(() => open(initialState, data) as Playback);
  const [selected, setSelected] = useState<Selection>();
  const [isPlaying, setPlaying] = useState(false);
  const [speed, setSpeed] = useState(1);
  const [isMenuOpen, setMenuOpen] = useState(false);
  const [problem, setProblem] = useState('');
  const [isLinkBroken, setLinkBroken] = useState(false);
  const [notice, setNotice] = useState<'simulating' | 'noSimulator'>();
  const visiting = useRef<AbortController | undefined>(undefined);
  const [picture, width] = useWidth();
  const words = languages[language];
  const { ui } = words;

  const visit = (place: PageState | undefined): void => {
    visiting.current?.abort();
    const source = place?.source;
    if (place === undefined || source?.type !== 'seed' || source.isWhole !== true)
      return arrive(place && open(place, data));
    const { signal } = (visiting.current = new AbortController());
    setPlaying(false);
    setNotice('simulating');
    void loadSimulator().then(async (simulate) => {
      const recording = simulate && (await recordWholeNodes(simulate, source, signal));
      if (signal.aborted) return;
      if (recording === undefined) setNotice('noSimulator');
      else arrive(openRecording(place, recording));
    });
  };
  const arrive = (found: Playback | undefined): void => {
    setNotice(undefined);
    setLinkBroken(found === undefined && location.hash !== '');
    setShow(found ?? (open(initialState, data) as Playback));
    setSelected(undefined);
    setPlaying(false);
    setProblem('');
  };
  const change = (how: (show: Playback) => Playback): void => {
    setProblem('');
    setLinkBroken(false);
    setShow(how);
  };
  const take = (line: string): void => {
    try {
      const after = act(show, line);
      change(() => after);
      // The action may have removed the selected message from the diagram.
      if (selected?.type === 'message') setSelected(undefined);
    } catch (error) {
      setProblem(ui.impossible(error instanceof Error ? error.message : String(error)));
    }
  };

  useEffect(() => {
    const follow = (): void => void readLink(location.hash).then(visit);
    if (location.hash !== '') follow();
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  useUrlSync(show);
  useKeys({ ArrowRight: () => change(next), ArrowLeft: () => change(previous), ' ': () => setPlaying(!isPlaying) });
  const question = openQuestion(show);
  useEffect(() => {
    if (!isPlaying || question !== undefined) return setPlaying(false);
    const timer = setTimeout(() => change(next), STEP_DELAYS_MS[speed]);
    return () => clearTimeout(timer);
  }, [isPlaying, question, show, speed]);

  const { track, frame, lesson } = show;
  const now = track.frames[frame];
  const title = titleOf(show, words);
  useEffect(() => void (document.title = `${title} · ${ui.title}`), [title]);
  if (now === undefined) return <Broken error={track.error} ui={ui} onReset={() => visit(initialState)} />;
  return (
    <div class="app">
      <header>
        <h1>{ui.title}</h1>
        <button type="button" class="source" onClick={() => setMenuOpen(true)} aria-haspopup="dialog">
          <span>{title}</span>
        </button>
        {isServed && <a href="#">{ui.cluster}</a>}
        <PreferenceButtons language={language} setLanguage={setLanguage} ui={ui} />
      </header>
      <main>
        <section class="picture" ref={picture} aria-label={ui.ring}>
          {width > 0 && (
            <Ring
              view={now.view}
              event={now.event}
              electionMs={track.electionMs}
              words={ui}
              width={width}
              selected={selected}
              onSelect={setSelected}
            />
          )}
          <Toolbox
            view={now.view}
            selected={selected}
            problem={problem}
            knowsTimers={now.event.type !== 'change'}
            words={ui}
            onAct={show.source.type === 'seed' ? undefined : take}
          />
        </section>
        <aside>
          {notice !== undefined && (
            <p class="lesson" role="alert">
              {ui[notice]}
            </p>
          )}
          {isLinkBroken && (
            <p class="lesson" role="alert">
              {ui.brokenLink}
            </p>
          )}
          {lesson !== undefined && (
            <LessonCard
              show={show}
              question={question}
              words={words}
              onAnswer={(answer) => change((show) => ({ ...show, answers: [...show.answers, answer] }))}
              onNext={() => {
                const following = lessons[(lessons.indexOf(lesson) + 1) % lessons.length];
                visit({ ...initialState, source: { type: 'lesson', name: following?.id ?? '' } });
              }}
            />
          )}
          <Explanation show={show} words={words} isAsking={question !== undefined} rules={data.rules} />
        </aside>
        <section class="records" aria-label={ui.logs}>
          <Logs view={now.view} before={track.frames[frame - 1]?.view} words={ui} />
        </section>
      </main>
      <Controls
        show={show}
        isPlaying={isPlaying}
        speed={speed}
        isWaiting={question !== undefined}
        words={ui}
        onBack={() => change(previous)}
        onNext={() => change(next)}
        onGo={(frame) => change((show) => go(show, frame))}
        onPlay={() => setPlaying(!isPlaying)}
        onSpeed={setSpeed}
      />
      {isMenuOpen && (
        <Menu
          scenarios={data.scenarios}
          words={words}
          onClose={() => setMenuOpen(false)}
          onChoose={(source) => {
            setMenuOpen(false);
            visit({ source, frame: undefined, interventions: [] });
          }}
        />
      )}
    </div>
  );
}

function titleOf({ source, lesson }: Playback, { ui, lessons: texts }: (typeof languages)['en']): string {
  if (lesson !== undefined) return `${ui.lesson(lessons.indexOf(lesson) + 1)} · ${texts[lesson.id].title}`;
  if (source.type === 'seed') return ui.seedTitle(source.seed) + (source.isWhole === true ? ` · ${ui.wholeNodes}` : '');
  return source.type === 'scenario' ? source.name.replaceAll('-', ' ') : ui.ownTitle;
}

/** Shown when a custom script fails before it creates a cluster. */
function Broken({
  error,
  ui,
  onReset,
}: {
  readonly error: string | undefined;
  readonly ui: (typeof languages)['en']['ui'];
  readonly onReset: () => void;
}): JSX.Element {
  return (
    <main class="broken">
      <p role="alert">
        {ui.failed} {error}
      </p>
      <button type="button" onClick={onReset}>
        {ui.start}
      </button>
    </main>
  );
}

/** Keeps the URL in sync with the playback state without adding entries to the browser history. */
function useUrlSync({ source, track, frame, answers }: Playback): void {
  const isFirst = useRef(true);
  useEffect(() => {
    // Skip the first render, so that the initial URL is not overwritten before it is read.
    if (isFirst.current) return void (isFirst.current = false);
    let isLatest = true;
    void writeLink({ source, frame, interventions: track.interventions, answers }).then((link) => {
      if (isLatest) history.replaceState(null, '', link);
    });
    return () => void (isLatest = false);
  }, [source, track, frame, answers]);
}

function useKeys(keys: Readonly<Record<string, () => void>>): void {
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const { target, key } = event;
      const isTaken = target instanceof Element && target.closest('input, textarea, select, dialog, .logs') !== null;
      const isButton =
        key === ' ' && target instanceof Element && target.closest('button, [role=button], summary') !== null;
      if (isTaken || isButton || event.altKey || event.ctrlKey || event.metaKey || keys[key] === undefined) return;
      event.preventDefault();
      keys[key]();
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  });
}
