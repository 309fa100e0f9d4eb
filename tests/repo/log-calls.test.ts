import { describe, expect, it } from 'vitest';
import { logCalls, loggingSources } from './log-calls.js';

const calls = loggingSources().flatMap(({ path, text }) => logCalls(path, text));

describe('log calls', () => {
  it('give every warning and error an event name, and pass the error that they quote', () => {
    expect(calls.length).toBeGreaterThan(100);
    expect(calls.filter(({ problem }) => problem !== undefined)).toEqual([]);
  });

  // A new helper would hide its events from docs/reference/log-events.md. Teach `logCalls` to find its callers, then add it here.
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
