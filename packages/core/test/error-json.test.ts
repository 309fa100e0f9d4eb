import { expect, it } from 'vitest';
import { withErrorJson } from '../src/util/error-json.js';

function logged(error: Error): unknown {
  let line = '';
  withErrorJson(error, () => (line = JSON.stringify(error)));
  return JSON.parse(line);
}

const stack = expect.any(String);
const request: Record<string, unknown> = { headers: { authorization: 'secret' } };
request['self'] = request;

it('logs only the primitive properties of an error and its cause', () => {
  const cause = Object.assign(new Error('HTTP 500'), { request, status: 500, size: 1n, code: 2n });
  expect(logged(Object.assign(new Error('sync failed', { cause }), { request, job: 'sync' }))).toEqual({
    type: 'Error',
    message: 'sync failed',
    job: 'sync',
    stack,
    cause: { type: 'Error', message: 'HTTP 500', status: 500, stack },
  });
});

it('reduces a cause that is not an error to a short string', () => {
  const error = new AggregateError([request, 1n, 'text'], 'failed', { cause: request });
  expect(logged(error)).toMatchObject({ cause: '[object]', errors: ['[object]', '1', 'text'] });
});

it('logs an error that is its own cause and has an object as its message', () => {
  const error = Object.assign(new Error('failed'), { message: request });
  error.cause = error;
  expect(logged(error)).toMatchObject({ cause: '[object Object]' });
});
