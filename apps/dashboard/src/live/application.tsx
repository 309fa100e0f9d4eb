import type { JSX } from 'preact';
import { routeUrl } from './feed.js';
import type { AppReport } from './report.js';
import type { LiveWords } from './words.en.js';

interface Props {
  readonly app: AppReport;
  readonly showsRows: boolean;
  readonly words: LiveWords;
}

/** Shows the application's version, what it replicates, its failing alarms, and the row count of each table. */
export function Application({ app, showsRows, words }: Props): JSX.Element {
  const { active, latest, replicate, failingAlarms = 0, tables } = app;
  return (
    <section class="application" aria-label={words.application}>
      <div>
        <h2>{words.application}</h2>
        <dl>
          <Fact name={words.activeVersion} value={String(active)} />
          {replicate === 'rows' && <Fact name={words.replicates} value={words.changedRows} />}
          {latest > active && <Fact name={words.pendingVersion} value={String(latest)} />}
          {failingAlarms > 0 && <Fact name={words.failingAlarms} value={words.count(failingAlarms)} />}
        </dl>
      </div>
      {tables.length > 0 && (
        <div>
          <h2>{words.rowsPerTable}</h2>
          <dl class="tables">
            {tables.map(({ name, rows }) => (
              <Fact key={name} name={name} value={words.count(rows)} />
            ))}
          </dl>
          {showsRows && (
            <p>
              <a href={routeUrl('rows')}>{words.browseRows}</a> <span class="hint">{words.rowsNeedAdmin}</span>
            </p>
          )}
        </div>
      )}
    </section>
  );
}

function Fact({ name, value }: { readonly name: string; readonly value: string }): JSX.Element {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}
