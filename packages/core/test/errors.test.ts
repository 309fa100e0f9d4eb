import { expect, test } from 'vitest';
import {
  ChannelError,
  CommandRejectedError,
  NodeStoppedError,
  ProposalDroppedError,
  ResultForgottenError,
  SessionExpiredError,
  TimeoutError,
  UnknownOutcomeError,
} from '../src/index.js';

test('maybeDone is set only on errors where the command may have been applied', () => {
  const undone = [
    new TimeoutError('late'),
    new ProposalDroppedError(5),
    new NodeStoppedError('stopped'),
    new ChannelError('RAFT_CHANNEL_LOST', 'lost', 'no'),
  ];
  const maybeDone = [
    new UnknownOutcomeError('late'),
    new CommandRejectedError('no money'),
    new SessionExpiredError(5),
    new ResultForgottenError(5, 1, 'not kept'),
    new NodeStoppedError('stopped', { maybeDone: true }),
    new ChannelError('RAFT_CHANNEL_LOST', 'lost', 'maybe'),
  ];
  expect(undone.filter((error) => error.maybeDone)).toEqual([]);
  expect(maybeDone.filter((error) => !error.maybeDone)).toEqual([]);
});
