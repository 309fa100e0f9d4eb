import { expect, it } from 'vitest';
import { loggingSources } from '../repo/log-calls.js';
import { logEventReference, logEvents } from './log-events.js';

// `pnpm generate` runs this file with --update, which rewrites the page.
it('docs/reference/log-events.md matches the log calls and their comments', async () => {
  const instruction = 'docs/reference/log-events.md is out of date; run "pnpm generate" and commit the result';
  const page = logEventReference(loggingSources());
  await expect(page).toMatchFileSnapshot('../../docs/reference/log-events.md', instruction);
});

const call = "logger('info', 'text', { event: 'full' });";
const comment = '/** @event full It is full. */';
const eventsOf = (...texts: string[]) => logEvents(texts.map((text, index) => ({ path: `${index}.ts`, text })));

it('joins the lines of a description, and collects the levels of all calls', () => {
  const described = `/**\n * @event full {warn} It is\n * **full.**\n */\n${call}`;
  expect(eventsOf(described, "log(isBad ? 'error' : 'info', 'full', 'text');")).toEqual([
    { name: 'full', levels: ['error', 'warn', 'info'], description: 'It is **full.**' },
  ]);
});

it.each([
  ['no description', [call], 'the event full has no description'],
  ['an empty description', [`/** @event full */ ${call}`], 'the event full has no description'],
  ['a description in another file', [call, comment], '1.ts describes the event full, but does not log it'],
  ['two descriptions', [comment + call, comment + call], '1.ts has a second description'],
])('rejects an event with %s', (_, texts, message) => {
  expect(() => eventsOf(...texts)).toThrow(message);
});
