import type { Dispatcher } from '@raft/service/internal';
import type { KeyValueResponse } from '../wire/response.js';
import type { Leases } from './leases/leases.js';
import type { Locks } from './locks/locks.js';
import type { Updates } from './updates.js';

interface ClientParts {
  readonly dispatcher: Dispatcher<KeyValueResponse>;
  readonly leases: Leases;
  readonly locks: Locks;
  readonly updates: Updates;
}

/** The private parts of each `KvClient`, for the cron engine and the member's thread, which are not part of the client's API. */
export const clientParts: WeakMap<object, ClientParts> = new WeakMap();
