// Lists leases and locks, and revokes leases by id, whichever client holds them.
import type { CallOptions, LogIndex } from '@raft/core';
import { callOptionNames, checkInteger, checkOptions } from '@raft/core/internal';
import { detached, type Dispatcher, type History, protoRequest } from '@raft/service/internal';
import type { LeaseInfo } from '../../types.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { revokeRequest } from './lease-requests.js';
import { leaseScope } from '../protocol.js';
import { stoppable } from '../stoppable.js';

export interface RevokeLeaseResult {
  readonly existed: boolean;
  /** The revision at which the lease's keys were deleted. */
  readonly revision: LogIndex;
}

export interface LockInfo {
  /** Decoded as UTF-8. */
  readonly name: string;
  /** In the order of arrival. A token is also the id of the holder's lease. */
  readonly holders: readonly { readonly owner: string; readonly token: LogIndex; readonly heldMs: number }[];
  /** The number of callers that wait for the lock. */
  readonly waiters: number;
}

export async function revokeLease(
  dispatcher: Dispatcher<KeyValueResponse>,
  id: LogIndex,
  options: CallOptions,
): Promise<RevokeLeaseResult> {
  checkOptions('revokeLease', options, callOptionNames);
  const history = dispatcher.history.of(checkInteger('lease id', id, 1), leaseScope);
  const { existed, revision } = await dispatcher.call(revokeRequest(id, history), options);
  return { existed, revision };
}

export function listLeases(
  dispatcher: Dispatcher<KeyValueResponse>,
  options: CallOptions,
): AsyncGenerator<LeaseInfo, void, void> {
  return stoppable(async function* (unlessStopped) {
    checkOptions('leases', options, callOptionNames);
    const { timeoutMs } = options;
    let history: History | undefined;
    for (let after = 0; ;) {
      const encode = protoRequest({ listLeases: { after } });
      const request = { type: 'listLeases', encode, kind: 'read', history, needsUpgrade: true } as const;
      const page = await unlessStopped(options.signal, (signal) => dispatcher.call(request, { timeoutMs, signal }));
      if (page === undefined) return;
      history ??= dispatcher.history.current;
      for (const lease of page.leases) yield { ...lease, lock: lease.lock && detached(lease.lock) };
      const last = page.leases.at(-1);
      if (!page.more || last === undefined) return;
      after = last.id;
    }
  });
}

export async function listLocks(dispatcher: Dispatcher<KeyValueResponse>, options: CallOptions): Promise<LockInfo[]> {
  checkOptions('locks', options, callOptionNames);
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  const locks: LockInfo[] = [];
  let history: History | undefined;
  for (let after: Uint8Array = new Uint8Array(0); ;) {
    const encode = protoRequest({ listLocks: { after } });
    const request = { type: 'listLocks', encode, kind: 'read', history, needsUpgrade: true } as const;
    const page = await dispatcher.call(request, options);
    history ??= dispatcher.history.current;
    for (const { name, holders, waiters } of page.locks) locks.push({ name: decoder.decode(name), holders, waiters });
    const last = page.locks.at(-1);
    if (!page.more || last === undefined) return locks;
    after = detached(last.name);
  }
}
