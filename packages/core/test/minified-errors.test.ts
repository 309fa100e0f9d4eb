import { expect, test } from 'vitest';
import { InvalidArgumentError, RaftError } from '@raft/core';

function minified(name: string): typeof RaftError {
  return Object.defineProperty(class extends RaftError {}, 'name', { value: name });
}

test.each(['', 'n'])('instanceof distinguishes error classes that a minifier has renamed to "%s"', (name) => {
  const [Own, Other] = [minified(name), minified(name)];
  const error = new Own('RAFT_TIMEOUT', 'timed out');
  expect([error instanceof Own, error instanceof RaftError, error instanceof Other]).toEqual([true, true, false]);
  expect(new InvalidArgumentError('invalid') instanceof Other).toBe(false);
});
