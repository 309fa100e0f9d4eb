import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { guardLogger } from '../src/util/callbacks.js';

const log = guardLogger(undefined);
let printed: unknown[][];

beforeEach(() => {
  printed = [];
  vi.spyOn(console, 'error').mockImplementation((...args) => void printed.push(args));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function print(error: unknown): string {
  log('error', 'failed', { event: 'job_failed', error });
  return String(printed.at(-1));
}

test('prints every lasting warning and error, and nothing else', () => {
  log('debug', 'a');
  log('info', 'b', { event: 'role' });
  log('warn', 'restarting', { event: 'peer_unreachable', transient: true });
  log('warn', 'c', { event: 'peer_reverted', peer: '2' });
  log('error', '100%s', { event: 'disk_full' });
  expect(printed).toEqual([['raft warn: c [peer_reverted]'], ['raft error: 100%s [disk_full]']]);
});

test('prints the stack, the code and the causes of an error', () => {
  const inner = Object.assign(new Error('inner'), { code: 'EIO' });
  const outer = new TypeError('outer', { cause: new AggregateError([inner, 'text'], 'both') });
  inner.cause = outer;
  expect(print(outer)).toMatch(
    /^raft error: failed \[job_failed\] TypeError: outer\n +at .*by: AggregateError: both.*by: Error: inner.*code: EIO\n {2}caused by: text$/s,
  );
});

test('prints a message that was changed after the stack was captured', () => {
  expect(print(Object.assign(new Error('new'), { stack: 'Error: old' }))).toContain('Error: new');
});

test('omits the other properties of an error, which may hold credentials', () => {
  const request = { headers: { authorization: 'secret' } };
  const error = Object.assign(new Error('refused', { cause: request }), { request, token: 'secret' });
  expect(print(error) + print(request)).not.toContain('secret');
});

test('does not let text pass for a record or control the terminal', () => {
  log('warn', 'a\n\u001b[31m', { error: new Error('b\u001b[2J\nraft error: forged') });
  expect(String(printed).split('\n').slice(0, 2)).toEqual([
    String.raw`raft warn: a\n\u001b[31m Error: b\u001b[2J`,
    '  raft error: forged',
  ]);
});

test('survives any thrown value, and shortens a long one', () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  for (const value of [proxy, null, Symbol('s'), 'x'.repeat(1e6)]) expect(print(value).length).toBeLessThan(9000);
  expect(printed).toHaveLength(4);
});

test('limits each event to 20 records per minute across all components', () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  for (let n = 0; n < 1000; n++) guardLogger(undefined)('warn', `client ${n}`, { event: 'connection_refused' });
  log('warn', 'full', { event: 'disk_full' });
  vi.setSystemTime(Date.now() + 60_000);
  log('warn', 'later', { event: 'connection_refused' });
  expect(printed.slice(19).flat()).toEqual([
    'raft warn: client 19 [connection_refused]',
    expect.stringMatching(/^raft warn: omitting further records .*\[connection_refused\]$/),
    'raft warn: full [disk_full]',
    'raft warn: later [connection_refused]',
  ]);
});
