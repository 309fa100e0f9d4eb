import { type VirtualClock, virtualClock } from '../../../../tests/support/virtual-clock.js';
import { KvClient, type KvClientOptions } from '../../src/index.js';
import { encodeError } from '../../src/wire/response.js';
import { FakeServers } from './servers.js';

export interface World {
  readonly clock: VirtualClock;
  readonly servers: FakeServers;
  readonly client: KvClient;
}

/** Creates a client for the fake servers a, b and c, with minimal backoff and no background requests. */
export function world(options: Partial<KvClientOptions> = {}): World {
  const clock = virtualClock();
  const servers = new FakeServers(clock, encodeError);
  const client = new KvClient({
    peers: ['a', 'b', 'c'],
    connector: servers,
    clock,
    random: () => 0,
    sessions: false,
    refreshMs: 0,
    ...options,
  });
  return { clock, servers, client };
}
