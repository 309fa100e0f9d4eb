import type { Suggestion } from '@raft/core/internal';
import { expect, test, vi } from 'vitest';
import { renderingSuggestions } from '../src/suggestions.js';

const add: Suggestion = { advice: 'run', program: 'raft-client', args: ['members', 'add', 'a b=own:1'] };
const move: Suggestion = { ...add, args: ['members', 'move', '2=HOST:PORT'] };
const recover: Suggestion = { advice: 'run', program: 'raft-server', args: ['storage', 'recover'] };

test.each([
  [add, ['other:1'], "raft-client members add 'a b=own:1' --transport tcp --peers other:1,own:1 --tls"],
  [add, [], "raft-client members add 'a b=own:1' --transport tcp --peers MEMBER_ADDRESS --tls"],
  [move, [], 'raft-client members move 2=HOST:PORT --transport tcp --peers own:1 --tls'],
  [recover, ['other:1'], 'raft-server storage recover'],
])('completes a suggested command (%#)', (suggestion, others, command) => {
  const sink = vi.fn();
  const style = { transport: 'tcp', tlsFlags: ['--tls'], start: (program: string) => `npx ${program}` };
  renderingSuggestions(sink, style, others, () => 'own:1')('warn', 'bare', { event: 'some_event', suggestion });
  expect(sink.mock.calls).toEqual([['warn', `run "npx ${command}"`, { event: 'some_event' }]]);
});

test('leaves text alone that only looks like a command', () => {
  const sink = vi.fn();
  const message = 'cannot reach peer "raft-client members move 2=x"';
  renderingSuggestions(sink, { transport: 'tcp', tlsFlags: [] }, [], () => 'own:1')('warn', message, undefined);
  expect(sink.mock.calls).toEqual([['warn', message, undefined]]);
});
