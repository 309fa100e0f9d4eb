import { expect, test } from 'vitest';
import { errorText } from '../../src/jobs/records.js';

const refused = new Error('connect ECONNREFUSED');

test.each([
  [refused, 'Error: connect ECONNREFUSED'],
  [new TypeError('fetch failed', { cause: refused }), 'TypeError: fetch failed: connect ECONNREFUSED'],
  [new Error('sync: connect ECONNREFUSED', { cause: refused }), 'Error: sync: connect ECONNREFUSED'],
  [new AggregateError([refused]), 'AggregateError: connect ECONNREFUSED'],
  [{ status: 500 }, 'a value that is not an Error was thrown: {"status":500}'],
  ['x'.repeat(300), 'x'.repeat(200)],
])("a job's record names the reason of error %#", (error, text) => expect(errorText(error)).toBe(text));
