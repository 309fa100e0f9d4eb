import { describe, expect, it } from 'vitest';
import { read, repositoryFiles } from './files.js';
import { logCalls } from './log-calls.js';

const sources = repositoryFiles()
  .filter((path) => /^(packages\/(?!testkit)[^/]+|apps\/server)\/src\/.*\.ts$/.test(path))
  .map((path) => ({ path, text: read(path) }))
  .filter(({ text }) => /\b(log|logger|warn)\b/i.test(text));
const calls = sources.flatMap(({ path, text }) => logCalls(path, text));

/** An entry is a list item that starts with one or more event names and a colon. */
const eventsIn = (path: string): string[] =>
  [...read(path).matchAll(/^- ((?:`[a-z_]+`(?:, )?)+):/gm)].flatMap(([, names]) => names!.match(/\w+/g)!).sort();

describe('log calls', () => {
  it('give every warning and error an event name, and pass the error that they quote', () => {
    expect(calls.length).toBeGreaterThan(100);
    expect(calls.filter(({ problem }) => problem !== undefined)).toEqual([]);
  });

  // `joinCluster` raises `new_cluster` from info to a warning.
  const serious = new Set(['new_cluster', ...calls.flatMap(({ event, isSerious }) => (isSerious && event) || [])]);

  it('use exactly the warning and error events of the troubleshooting page', () => {
    expect(eventsIn('docs/operations/troubleshooting.md')).toEqual([...serious].sort());
  });

  it('use exactly the other events of the logging page', () => {
    const others = new Set(calls.flatMap(({ event }) => (event === undefined || serious.has(event) ? [] : event)));
    expect(eventsIn('docs/reference/log-events.md')).toEqual([...others].sort());
  });

  // A new helper would hide its events from the tests above. Teach `logCalls` to find its callers, then add it here.
  it('take the event name from a caller only in known helpers', () => {
    const helpers = calls.filter(({ event, isSerious }) => isSerious && event === undefined);
    expect([...new Set(helpers.map(({ place }) => place.replace(/:\d+$/, '')))].sort()).toEqual([
      'packages/embedded/src/startup-warnings.ts',
      'packages/embedded/src/thread/blocked-warning.ts',
      'packages/embedded/src/thread/thread-backend.ts',
      'packages/kv/src/client/report-errors.ts',
      'packages/kv/src/jobs/cron-registration.ts',
      'packages/member/src/autopilot/autopilot.ts',
      'packages/member/src/suggestions.ts',
      'packages/net/src/log/throttled-log.ts',
      'packages/net/src/peer/peer.ts',
    ]);
  });

  it.each([
    ["logger('warn', 'text')", 'no event'],
    ["this.#host.logger(isBad ? 'error' : 'debug', 'text', { error })", 'no event'],
    ["this.#log('topic', 1, level, 'text')", 'no event'],
    ["logger('error', `failed: ${error.message}`, { event: 'failed' })", 'no error field'],
    ["log('error', 'failed', messageOf(error))", 'no error field'],
    ["log('error', 'failed', messageOf(error), error)", undefined],
    ["logger('error', String(error), { event: 'failed', error })", undefined],
    ["logger('info', 'text')", undefined],
    ["job.warn(name, 'text')", 'no event'],
    ["errorReporter(onError, logger, 'failed', 'job_failed')", undefined],
  ])('are checked: %s', (code, problem) => {
    expect(logCalls('a.ts', `class A { #host; #log; f() { ${code}; } }`)).toMatchObject([{ problem }]);
  });
});
