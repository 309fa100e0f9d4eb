import type { JobOverview, LockOverview, RunOverview, StoreOverview } from '@raft/kv/internal';
import type { JSX } from 'preact';
import { jobName, lockName } from './store-problems.js';
import type { LiveWords } from './words.en.js';

/** Outcomes differ in shape as well as in color. */
const glyphs: Readonly<Record<RunOverview['outcome'], string>> = {
  completed: '✓',
  failed: '✕',
  interrupted: '!',
  running: '…',
};

/** Shows the size of a key-value store, its locks and its jobs. */
export function Store({ store, words }: { readonly store: StoreOverview; readonly words: LiveWords }): JSX.Element {
  const { keys, memory, locks, lockCount, jobs, jobCount } = store;
  return (
    <section class="store" aria-label={words.store}>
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
      <div>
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
      </div>
      <div>
        <h2>{words.jobs}</h2>
        {jobs.length === 0 ? (
          <p class="hint">{words.noJobs}</p>
        ) : (
          <>
            <table class="jobs" aria-label={words.jobs}>
              <Head columns={words.jobColumns} />
              <tbody>
                {jobs.map((job) => (
                  <Job job={job} words={words} />
                ))}
              </tbody>
            </table>
            <p class="legend" aria-hidden="true">
              {(Object.keys(glyphs) as RunOverview['outcome'][]).map((outcome) => (
                <span key={outcome}>
                  <span class={`outcome ${outcome}`}>{glyphs[outcome]}</span> {words.outcomes[outcome]}
                </span>
              ))}
            </p>
          </>
        )}
        {jobCount > jobs.length && <p class="hint">{words.unlisted(jobCount - jobs.length, 'jobs')}</p>}
      </div>
      {!store.showsNames && lockCount + jobCount > 0 && <p class="hint names">{words.namesHidden}</p>}
    </section>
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
            <bdi>{owner || words.unknownOwner}</bdi> <small>{words.lease(token)}</small>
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
  const { runs, nextInMs, isOverdue, isFailing } = job;
  const last = runs.at(-1);
  const describe = ({ outcome, startedAgoMs }: RunOverview): string =>
    `${words.outcomes[outcome]}, ${words.ago(startedAgoMs < 1000 ? `<${words.span(1000)}` : words.span(startedAgoMs))}`;
  const details = ({ owner, durationMs }: RunOverview): string =>
    [owner, durationMs === undefined ? '' : words.span(durationMs)].filter((part) => part !== '').join(' · ');
  const next = (ms: number): string => {
    if (isOverdue) return words.overdueBy(words.span(-ms));
    return ms > 0 ? words.dueIn(words.span(Math.ceil(ms / 1000) * 1000)) : words.due;
  };
  return (
    <tr class={isOverdue || isFailing ? 'failing' : ''}>
      <th scope="row">{jobName(job)}</th>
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
  );
}
