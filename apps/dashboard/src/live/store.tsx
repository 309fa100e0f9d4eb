import type { JobOverview, LockOverview, RunOverview, StoreOverview } from '@raft/kv/internal';
import type { JSX } from 'preact';
import { nameOf } from './names.js';
import { hasLeader, membersOf } from './report.js';
import type { LiveReport } from './report.js';
import { jobName, lockName } from './store-problems.js';
import { formatIndex } from './units.js';
import type { LiveWords } from './words.en.js';

/** Outcomes differ in shape as well as in color. */
const glyphs: Readonly<Record<RunOverview['outcome'], string>> = {
  completed: '✓',
  failed: '✕',
  interrupted: '!',
  running: '…',
};

/** The features that have been in use since the page was opened. Brief locks must not keep rearranging the page. */
export type UsedFeatures = Readonly<Record<'jobs' | 'locks' | 'keys', boolean>>;

interface StoreProps {
  readonly used: UsedFeatures;
  readonly store: StoreOverview;
  readonly report: LiveReport;
  readonly words: LiveWords;
}

/** Shows the jobs, locks, members and size of a key-value store. */
export function Store({ store, used, report, words }: StoreProps): JSX.Element {
  const { keys, memory, locks, lockCount, jobs, jobCount } = store;
  const outcomes = new Set(jobs.flatMap(({ runs }) => runs.map(({ outcome }) => outcome)));
  return (
    <section class="store" aria-label={words.store}>
      {!hasLeader(report) && lockCount + jobCount > 0 && <p class="hint">{words.stale}</p>}
      {used.jobs && (
        <div>
          <h2>{words.jobs}</h2>
          {jobs.length === 0 ? (
            <p class="hint">{words.noJobs}</p>
          ) : (
            <>
              <table class="jobs" aria-label={words.jobs}>
                <Head columns={words.jobColumns} />
                {jobs.map((job) => (
                  <Job job={job} words={words} />
                ))}
              </table>
              <p class="legend" aria-hidden="true">
                {[...outcomes].toSorted().map((outcome) => (
                  <span key={outcome}>
                    <span class={`outcome ${outcome}`}>{glyphs[outcome]}</span> {words.outcomes[outcome]}
                  </span>
                ))}
              </p>
            </>
          )}
          {jobCount > jobs.length && <p class="hint">{words.unlisted(jobCount - jobs.length, 'jobs')}</p>}
        </div>
      )}
      <div>
        {used.locks && (
          <>
            <h2>{words.locks}</h2>
            {locks.length === 0 ? (
              <p class="hint">{words.noLocks}</p>
            ) : (
              <table class="locks" aria-label={words.locks}>
                <Head columns={words.lockColumns} />
                <tbody>
                  {locks.map((lock) => (
                    <Lock lock={lock} words={words} />
                  ))}
                </tbody>
              </table>
            )}
            {lockCount > locks.length && <p class="hint">{words.unlisted(lockCount - locks.length, 'locks')}</p>}
          </>
        )}
        <Members report={report} words={words} />
      </div>
      {used.keys && (
        <p class="usage">
          <span>
            <b>{words.count(keys)}</b> {words.keys(keys)}
          </span>
          {memory !== undefined && (
            <label>
              <span>
                <b>{words.bytes(memory.usedBytes)}</b> {words.memoryOf(words.bytes(memory.limitBytes))}
              </span>
              <meter value={memory.usedBytes / memory.limitBytes} low={0.75} high={0.85} optimum={0} />
            </label>
          )}
        </p>
      )}
      {!store.showsNames && !report.hidesNames && lockCount + jobCount > 0 && (
        <p class="hint names">{words.namesHidden}</p>
      )}
    </section>
  );
}

function Members({ report, words }: Pick<StoreProps, 'report' | 'words'>): JSX.Element {
  return (
    <div class="members">
      <h2>{words.memberList}</h2>
      <ul>
        {membersOf(report).map(({ node, role }) => (
          <li key={node.id} class={node.isSilent ? 'silent' : ''}>
            <bdi>{nameOf(node.id, report)}</bdi> <small>{node.isSilent ? words.unreachable : words.roles[role]}</small>
          </li>
        ))}
      </ul>
    </div>
  );
}

function Head({ columns }: { readonly columns: readonly string[] }): JSX.Element {
  return (
    <thead>
      <tr>
        {columns.map((column) => (
          <th scope="col">{column}</th>
        ))}
      </tr>
    </thead>
  );
}

function Lock({ lock, words }: { readonly lock: LockOverview; readonly words: LiveWords }): JSX.Element {
  const { holders, holderCount, waiters, isStuck } = lock;
  const heldMs = holders[0]?.heldMs;
  return (
    <tr class={isStuck ? 'waiting' : ''}>
      <th scope="row">{lockName(lock)}</th>
      <td>
        {holders.map(({ owner, token }) => (
          <p key={token}>
            <bdi>{owner || words.unknownOwner}</bdi>{' '}
            <small title={String(token)}>{words.lease(formatIndex(token))}</small>
          </p>
        ))}
        {holderCount > holders.length && <small>+{words.count(holderCount - holders.length)}</small>}
        {holderCount === 0 && words.unknown}
      </td>
      <td>{heldMs === undefined ? words.unknown : words.span(heldMs)}</td>
      <td>{words.count(waiters)}</td>
    </tr>
  );
}

function Job({ job, words }: { readonly job: JobOverview; readonly words: LiveWords }): JSX.Element {
  const { runs, nextInMs, isOverdue, isFailing, pattern, timezone, lastError } = job;
  const ago = (ms: number): string => words.ago(ms < 1000 ? `<${words.span(1000)}` : words.span(ms));
  const last = runs.at(-1);
  const describe = ({ outcome, startedAgoMs }: RunOverview): string =>
    `${words.outcomes[outcome]}, ${ago(startedAgoMs)}`;
  const details = ({ owner, durationMs }: RunOverview): string =>
    [owner, durationMs === undefined ? '' : words.span(durationMs)].filter((part) => part !== '').join(' · ');
  const next = (ms: number): string => {
    if (isOverdue) return words.overdueBy(words.span(-ms));
    return ms > 0 ? words.dueIn(words.span(Math.ceil(ms / 1000) * 1000)) : words.due;
  };
  return (
    <tbody class={isOverdue || isFailing ? 'failing' : ''}>
      <tr>
        <th scope="row">
          {jobName(job)}
          {pattern !== undefined && (
            <small>
              <code>{pattern}</code> {timezone}
            </small>
          )}
        </th>
        <td>
          {last === undefined ? words.unknown : describe(last)}
          {last !== undefined && <small>{details(last)}</small>}
        </td>
        <td>{nextInMs === undefined ? words.unknown : next(nextInMs)}</td>
        <td>
          {runs.map((run) => {
            const label = `${describe(run)} · ${details(run)}`;
            return (
              <span class={`outcome ${run.outcome}`} role="img" aria-label={label} title={label}>
                {glyphs[run.outcome]}
              </span>
            );
          })}
        </td>
      </tr>
      {lastError !== undefined && (
        <tr class="last-error">
          <td colSpan={words.jobColumns.length}>
            {words.lastError(ago(lastError.startedAgoMs))} <bdi>{lastError.text}</bdi>
          </td>
        </tr>
      )}
    </tbody>
  );
}
