import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { Ring } from '../picture/ring.js';
import type { Selection } from '../picture/selection.js';
import { useWidth } from '../picture/width.js';
import { PreferenceButtons, useLanguage } from '../preferences.js';
import { languages } from '../words/language.js';
import { findAppProblems, findHeapProblems } from './app-problems.js';
import { Application } from './application.js';
import { ConnectionNotice } from './connection-notice.js';
import { Costs } from './costs.js';
import { Controls } from './controls.js';
import { useFeed } from './feed.js';
import { Figures } from './figures.js';
import { follow } from './flows.js';
import type { Flow } from './flows.js';
import { addSample } from './history.js';
import type { Sample } from './history.js';
import { Marks, MarksLegend } from './marks.js';
import { nameOf } from './names.js';
import { changes, findProblems, findSkippedChecks } from './news.js';
import type { Say } from './news.js';
import type { LiveReport } from './report.js';
import { findStoreProblems } from './store-problems.js';
import { Store } from './store.js';
import type { UsedFeatures } from './store.js';
import { Strips } from './strips.js';
import { viewOf } from './view.js';
import { words as en } from './words.en.js';
import type { LiveWords } from './words.en.js';
import { words as zh } from './words.zh.js';

/** The number of recent events to list. */
const maxNews = 12;

interface News {
  readonly at: Date;
  readonly say: Say;
}

/** The live view of the cluster that serves this page. */
export function Live(): JSX.Element {
  const [language, setLanguage] = useLanguage();
  const [selected, setSelected] = useState<string>();
  const [picture, width] = useWidth();
  const seen = useRef<Seen>({
    report: undefined,
    history: [],
    news: [],
    flows: [],
    used: { jobs: false, locks: false, keys: false },
  });
  const feed = useFeed((report) => void (seen.current = see(seen.current, report)));
  const { report, history, news, flows, used } = seen.current;
  const hasWork = used.jobs || used.locks;
  const view = report && viewOf(report);
  const undrawn = (report?.nodes.length ?? 0) - (view?.nodes.length ?? 0);
  const { ui } = languages[language];
  const words = { en, zh }[language];
  const select = (selection: Selection | undefined): void =>
    setSelected(selection?.type === 'node' ? selection.id : undefined);
  const health = report && feed.state === 'open' ? healthOf(report, history) : undefined;
  const store = (hasWork || used.keys) && report?.store && (
    <Store store={report.store} used={used} report={report} words={words} />
  );
  return (
    <div class={`app live ${feed.state}`}>
      <header>
        <h1>
          <span class={`pulse ${health?.state ?? ''}`} /> {report?.clusterId ?? ui.title}{' '}
          <small>{report?.self === undefined ? words.live : words.liveFrom(nameOf(report.self, report))}</small>
        </h1>
        <a class="home" href="#lesson=election">
          {words.lessons}
        </a>
        <PreferenceButtons language={language} setLanguage={setLanguage} ui={ui} />
      </header>
      <ConnectionNotice feed={feed} words={words} />
      {report?.hidesNames && <p class="notice">{words.networkView}</p>}
      <main>
        {health !== undefined && <Health {...health} words={words} />}
        {report?.app && <Application app={report.app} showsRows={report.showsRows === true} words={words} />}
        {report?.costliest && <Costs report={report} words={words} />}
        {hasWork && store}
        <div class="raft">
          {(hasWork || (report?.app ?? report?.costliest) !== undefined) && <h2>{words.raft}</h2>}
          {report !== undefined && <Figures history={history} words={words} />}
          <div class="diagram">
            <section class="picture" ref={picture} aria-label={ui.ring}>
              {report !== undefined && view !== undefined && width > 0 && (
                <Ring
                  view={view}
                  words={{ ...ui, down: report.local === undefined ? words.unreachable : ui.down }}
                  selected={selected === undefined ? undefined : { type: 'node', id: selected }}
                  onSelect={select}
                  width={width}
                  electionMs={1}
                  nameOf={(id) => nameOf(id, report)}
                  overlay={(layout) => <Marks flows={flows} layout={layout} view={view} />}
                />
              )}
              {undrawn > 0 && <p class="hint flows">{words.undrawn(undrawn)}</p>}
              {report !== undefined && report.nodes.length > 1 && <MarksLegend words={words} />}
              {report !== undefined && <Controls report={report} selected={selected} ui={ui} words={words} />}
            </section>
            {report !== undefined && (
              <aside>
                <h2>{ui.happened}</h2>
                <ol class="earlier">
                  {news.map(({ at, say }) => (
                    <li key={`${at.getTime()} ${say(en)}`}>
                      <time>{at.toLocaleTimeString(language)}</time> {say(words)}
                    </li>
                  ))}
                </ol>
                {news.length === 0 && <p class="hint">{words.nothing}</p>}
              </aside>
            )}
            {report !== undefined && (
              <section class="records" aria-label={ui.logs}>
                <Strips report={report} ui={ui} words={words} />
              </section>
            )}
          </div>
        </div>
        {!hasWork && store}
      </main>
    </div>
  );
}

interface Seen {
  readonly report: LiveReport | undefined;
  readonly history: readonly Sample[];
  readonly flows: readonly Flow[];
  readonly used: UsedFeatures;
  /** Newest first. */
  readonly news: readonly News[];
}

function see({ report: before, history, news, flows, used }: Seen, report: LiveReport): Seen {
  const { jobCount = 0, lockCount = 0, keys = 0 } = report.store ?? {};
  const at = new Date();
  const latest = before === undefined ? [] : changes(before, report).map((say) => ({ at, say }));
  return {
    report,
    used: { jobs: used.jobs || jobCount > 0, locks: used.locks || lockCount > 0, keys: used.keys || keys > 0 },
    history: addSample(history, report, performance.now()),
    flows: follow(flows, before, report, performance.now()),
    news: [...latest.toReversed(), ...news].slice(0, maxNews),
  };
}

interface ClusterHealth {
  readonly state: 'well' | 'attention' | 'unwell';
  readonly messages: readonly Say[];
}

function healthOf(report: LiveReport, history: readonly Sample[]): ClusterHealth {
  const wrong = findProblems(report, history);
  const inStore = report.store === undefined ? [] : findStoreProblems(report.store);
  const warnings = [...findHeapProblems(report), ...findAppProblems(report), ...inStore, ...findSkippedChecks(report)];
  if (wrong.length > 0) return { state: 'unwell', messages: [...wrong, ...warnings] };
  if (warnings.length > 0) return { state: 'attention', messages: warnings };
  return { state: 'well', messages: [(say) => say.healthy(report.nodes.length)] };
}

/** Lists the cluster's current problems, or reports that it is healthy. */
function Health({ state, messages, words }: ClusterHealth & { readonly words: LiveWords }): JSX.Element {
  return (
    <div class={`health ${state}`} role="status" aria-label={words.health}>
      {messages.map((say) => (
        <p>{say(words)}</p>
      ))}
      {state === 'attention' && <p class="hint">{words.nodesAreUp}</p>}
    </div>
  );
}
