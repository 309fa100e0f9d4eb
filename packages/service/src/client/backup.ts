import type { BackupOptions } from '@raft/core';
import type { kvV1 } from '@raft/proto';
import { protoRequest } from '../wire/request.js';
import { callAnyMember } from './any-member.js';
import type { Dispatcher } from './dispatcher.js';
import type { PreparedRequest } from './request.js';

const chunkTimeoutMs = 60_000;
const cancelTimeoutMs = 1000;

function requestOf(backup: kvV1.BackupRequest.$Properties): PreparedRequest<'backup'> {
  return { type: 'backup', encode: protoRequest({ backup }), kind: 'read' };
}

/** Downloads a backup from one member. It cannot fail over midway, because each member has a different snapshot. */
export async function* downloadBackup(
  dispatcher: Dispatcher<never>,
  { stale = false, ...options }: BackupOptions & { readonly timeoutMs: number },
): AsyncGenerator<Uint8Array, void> {
  const { address, answer } = await callAnyMember(dispatcher, requestOf(stale ? { stale } : {}), options, stale);
  const { id } = answer;
  let chunk = answer;
  try {
    while (!chunk.done) {
      yield chunk.data;
      chunk = await dispatcher.callServer(address, requestOf({ id }), { ...options, timeoutMs: chunkTimeoutMs });
    }
  } finally {
    if (!chunk.done) {
      const canceling = dispatcher.callServer(address, requestOf({ id, cancel: true }), { timeoutMs: cancelTimeoutMs });
      await canceling.catch(() => 'the server also closes a backup that is idle');
    }
  }
}
