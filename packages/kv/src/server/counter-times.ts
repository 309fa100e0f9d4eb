// Replicas store each result in the session table, so a result cannot include local time, or a field that an earlier
// release omits. The server that responds to `increment` therefore adds the counter's remaining time afterward.
import { isBytes } from '@raft/core/internal';
import { kvV1 } from '@raft/proto';
import type { ServiceContext } from '@raft/service/internal';
import type { StoreAnswer, StoreResult } from '../types.js';
import type { EncodedResult } from './extension.js';
import type { StoreNode } from './node.js';

/** Adds `remainingMs` to the replies, in place. Returns undefined if none of them needs it. Never rejects. */
export function addCounterTimes(
  node: StoreNode,
  { logger }: ServiceContext,
  replies: (StoreResult | EncodedResult | undefined)[],
  commands: readonly unknown[],
): Promise<unknown> | undefined {
  let reads: Promise<unknown>[] | undefined;
  for (let at = 0; at < replies.length; at++) {
    const reply = replies[at];
    if (reply?.type !== 'transaction' || !reply.succeeded) continue;
    if (reply.results.length !== 1 || reply.results[0]!.type !== 'increment') continue;
    // A client that reuses a sequence number gets the result of an earlier command, so this one can be of any type.
    const command = commands[at];
    const { success, failure } = (isBytes(command) ? kvV1.Command.decode(command).transaction : null) ?? {};
    const key = success?.[0]?.increment?.key;
    // Only an increment with a TTL has a failure branch, which creates the key.
    if (!key || !failure?.length) continue;
    const read = node.read({ type: 'keyTime', key }, { level: 'local' }).then(
      (answer) => (replies[at] = { ...reply, remainingMs: (answer as StoreAnswer & { type: 'keyTime' }).remainingMs }),
      // The increment was applied, so it must not fail.
      (error: unknown) =>
        logger('warn', `could not read the TTL of a counter: ${String(error)}`, { event: 'counter_ttl_failed', error }),
    );
    (reads ??= []).push(read);
  }
  return reads && Promise.all(reads);
}
