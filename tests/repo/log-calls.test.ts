import { describe, expect, it } from 'vitest';
import { read, repositoryFiles } from './files.js';
import { logCalls } from './log-calls.js';

const sources = repositoryFiles()
  .filter((path) => /^(packages\/(?!testkit)[^/]+|apps\/server)\/src\/.*\.ts$/.test(path))
  .map((path) => ({ path, text: read(path) }))
  .filter(({ text }) => /\blog(ger)?\b/i.test(text));
const calls = sources.flatMap(({ path, text }) => logCalls(path, text));

describe('log calls', () => {
  it('give every warning and error an event name, and pass the error that they quote', () => {
    expect(calls.length).toBeGreaterThan(100);
    expect(calls.filter(({ problem }) => problem !== undefined)).toEqual([]);
  });

  it('use exactly the documented event names', () => {
    // These names do not appear in a log call: they pass through `errorReporter` or `Registration.warn`, or bypass the logger.
    const logged = new Set([
      'invalid_value',
      'mirror_failed',
      'log_dropped',
      'job_duplicate',
      'job_removed',
      'job_repeated',
      'job_skipped',
      ...calls.flatMap(({ event }) => event ?? []),
    ]);
    const documented = [...read('docs/logging.md').matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name!);
    expect(documented.sort()).toEqual([...logged].sort());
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
  ])('are checked: %s', (code, problem) => {
    expect(logCalls('a.ts', `class A { #host; #log; f() { ${code}; } }`)).toMatchObject([{ problem }]);
  });
});
