import { type LogIndex, RaftError, TimeoutError } from '@raft/core';
import { MAX_TIMER_MS } from '@raft/core/internal';
import type { kvV1 } from '@raft/proto';
import { type Dispatcher, type History, type PreparedRequest, protoRequest } from '@raft/service/internal';
import type { KeyValueResponse } from '../../wire/response.js';
import type { HeldLease } from './lease.js';

// The calls that a lease depends on take their time limits from its TTL. The client's timeout, its `maxInFlight` and
// its session are meant for the application's calls, and must not cost a holder its lock or the result of its job.

/**
 * How long to wait for one server. A paused leader keeps its connections open, so only a timeout reveals it, and there
 * must be time left to try the others.
 */
export function attemptMsFor(ttlMs: number): number {
  return Math.min(ttlMs / 10, 1000);
}

/**
 * How long the client keeps trying to learn the outcome of a lock's grant, or to revoke a lease. This does not depend on
 * the TTL: a grant or renewal that was appended just before an outage commits after it, and only then starts its TTL.
 * A lease that the client had given up on would block its lock for that long, in a cluster that is healthy again.
 */
export const maxOutageMs = 60_000;

/**
 * Prepares a write that is safe to apply twice. It is sent without a session, so it neither waits behind the
 * application's writes nor fails when the session expires.
 */
export function idempotentWrite<Type extends 'renewLeases' | 'revokeLease' | 'transaction'>(
  type: Type,
  body: NonNullable<kvV1.Request.$Properties[Type]>,
  { history, ttlMs }: Pick<HeldLease, 'history' | 'ttlMs'>,
): PreparedRequest<Type> {
  const encode = protoRequest({ [type]: body });
  return { type, encode, kind: 'read', history, attemptMs: attemptMsFor(ttlMs), needsLeader: true };
}

export function readRequest(
  key: Uint8Array,
  { history, ttlMs }: { history?: History; ttlMs: number },
): PreparedRequest<'get'> {
  const encode = protoRequest({ get: { key } });
  return { type: 'get', encode, kind: 'read', scope: key, history, attemptMs: attemptMsFor(ttlMs) };
}

/** A revocation in the client's session. It follows the client's earlier writes, and reports `existed` exactly. */
export function revokeRequest(id: LogIndex, history: History | undefined): PreparedRequest<'revokeLease'> {
  const encode = protoRequest({ revokeLease: { id } });
  return { type: 'revokeLease', encode, kind: 'command', history, needsUpgrade: true };
}

/** Whether a write was refused for lack of space, which can be freed while a lease is still valid. */
export function isFull(error: unknown): error is RaftError {
  return error instanceof RaftError && (error.code === 'RAFT_STORAGE_FULL' || error.code === 'RAFT_MEMORY_FULL');
}

/** Sends an idempotent request, and retries it after timeouts for as long as the lease is held. */
export async function callWhileHeld<Type extends 'get' | 'transaction'>(
  dispatcher: Dispatcher<KeyValueResponse>,
  lease: HeldLease,
  request: PreparedRequest<Type>,
  signal?: AbortSignal,
): Promise<KeyValueResponse & { readonly type: Type }> {
  const { clock, timeoutMs: minMs } = dispatcher.options;
  for (;;) {
    const timeoutMs = Math.min(Math.max(minMs, lease.deadline - clock.now()), MAX_TIMER_MS);
    try {
      return (await dispatcher.call(request, { timeoutMs, signal }, 'own')) as KeyValueResponse & { type: Type };
    } catch (error) {
      if (!(error instanceof TimeoutError && lease.isHeld())) throw error;
    }
  }
}

/** Giving up would run a finished job again, so a write that a full cluster refuses is retried while the lease is held. */
export async function retryWhileFull<Value>(
  dispatcher: Dispatcher<KeyValueResponse>,
  lease: HeldLease,
  write: () => Promise<Value>,
  onFull: (error: RaftError, isFirst: boolean) => void,
): Promise<Value> {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await write();
    } catch (error) {
      if (!isFull(error) || !lease.isHeld()) throw lease.endReason ?? error;
      onFull(error, isFirst);
    }
    await dispatcher.pause(attemptMsFor(lease.ttlMs), lease.signal);
  }
}
