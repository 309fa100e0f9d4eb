import type { Message } from '@raft/core';
import { expect, test } from 'vitest';
import { oneOfEach } from '../../src/transport-suite/messages.js';
import { withData } from '../../src/transport-suite/world.js';

/** Whether the fields of a message contradict each other, so that a transport's encoding need not preserve them. */
function isImpossible(message: Message): boolean {
  // A transfer skips the pre-vote.
  if (message.type === 'requestVote') return message.preVote && message.transfer;
  if (message.type === 'propose') return message.commands.length === 0;
  if (message.type !== 'appendEntries') return false;
  const { prevLogIndex, prevLogTerm, entries, term, quiesce } = message;
  const terms = [prevLogTerm, ...entries.map((entry) => entry.term), term];
  return (
    (prevLogIndex === 0) !== (prevLogTerm === 0) ||
    (quiesce && entries.length > 0) ||
    terms.some((each, at) => each < (terms[at - 1] ?? 0)) ||
    entries.some(({ index }, at) => index !== prevLogIndex + 1 + at)
  );
}

test('the transport suite sends only messages that a node can send', () => {
  const withEntries = [1, 2].map((index) => withData('1', '2', index, new Uint8Array(1)));
  expect([...oneOfEach, ...withEntries].filter(isImpossible)).toEqual([]);
});
