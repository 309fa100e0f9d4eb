import type { Dispatcher } from '@raft/service/internal';
import type { KeyValueResponse } from '../wire/response.js';
import type { Locks } from './locks.js';

interface ClientParts {
  readonly dispatcher: Dispatcher<KeyValueResponse>;
  readonly locks: Locks;
}

/** The private parts of each `KvClient`, for the cron engine, which is not part of the client's API. */
export const clientParts: WeakMap<object, ClientParts> = new WeakMap();
