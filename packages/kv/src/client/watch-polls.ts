import { TimeoutError } from '@raft/core';
import { type Dispatcher, type History, type LongPoll, LongPolls } from '@raft/service/internal';
import type { KvChanges } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import { abortedError, unlessAborted } from './signals.js';

interface SharedPoll {
  readonly controller: AbortController;
  readonly done: Promise<KvChanges>;
  watchers: number;
}

/** Each client has its own `History` objects. */
const inFlight = new WeakMap<History, Map<string, SharedPoll>>();

/**
 * Sends a poll, or joins the one in flight that has the same `key` and belongs to the client's current history. The
 * result is shared, so it must not reach the application without a copy.
 *
 * Watches that have caught up get the same next revision from the server, so they meet here. Nothing is buffered: a watch
 * that falls behind asks for another revision, and so gets its own poll.
 */
export async function sharePoll(
  dispatcher: Dispatcher<KeyValueResponse>,
  key: string,
  poll: LongPoll<'watch'>,
): Promise<KvChanges> {
  const { signal, timeoutMs } = poll;
  if (signal.aborted) throw abortedError(signal);
  const { clock } = dispatcher.options;
  const deadline = clock.now() + timeoutMs;
  const polls = pollsOf(dispatcher.history.current);
  let shared = polls.get(key);
  const hasJoined = shared !== undefined;
  const forget = (): boolean => polls.get(key) === shared && polls.delete(key);
  if (shared === undefined) {
    const controller = new AbortController();
    const sent = LongPolls.of(dispatcher).send({ ...poll, signal: controller.signal });
    polls.set(key, (shared = { controller, done: sent.finally(forget), watchers: 0 }));
  }
  shared.watchers++;
  try {
    return await unlessAborted(shared.done, signal);
  } catch (error) {
    if (!(error instanceof TimeoutError) || !hasJoined || clock.now() >= deadline) throw error;
    // This watch joined late, and has time left. That may be too little to find out what is wrong, so keep the error.
    const alone = LongPolls.of(dispatcher).send(poll, deadline);
    return await alone.catch((later: unknown) => Promise.reject(later instanceof TimeoutError ? error : later));
  } finally {
    if (--shared.watchers === 0 && forget()) shared.controller.abort();
  }
}

function pollsOf(history: History): Map<string, SharedPoll> {
  if (!inFlight.has(history)) inFlight.set(history, new Map());
  return inFlight.get(history)!;
}
