import { ChannelError } from '@raft/core';
import type { Address, Channel, Connector, RequestOptions } from '@raft/core';
import { finishesWithin, onAbort, realTime } from '@raft/core/internal';
import type { Discover } from '@raft/net';
import { createDiscovery } from '@raft/net/internal';
import type { SeedingConnector } from '@raft/service/internal';

/**
 * A placeholder address until a lookup succeeds. A request to it waits for the lookup and then fails, so that the
 * client retries.
 */
export const noInstance: Address = 'discover';

/** Minimum time between two lookups. A client asks for the addresses after every failed attempt. */
const minIntervalMs = 250;

/** Adds the addresses that `discover` finds to a client's servers. It has no timer, so an idle client does nothing. */
export function discoveringConnector(connector: Connector, discover: Discover, closed: AbortSignal): SeedingConnector {
  const lookUp = createDiscovery(discover, { signal: closed });
  let found: readonly Address[] = [];
  let problem = 'discovery has not finished';
  let lookup = Promise.resolve();
  let nextAt = 0;

  const refresh = (): Promise<void> => {
    if (realTime.now() < nextAt) return lookup;
    nextAt = Infinity;
    return (lookup = lookUp()
      .then(
        (addresses) => {
          problem = 'discovery found no instance';
          if (addresses.length > 0) found = addresses;
        },
        (error: Error) => void (problem = error.message),
      )
      .finally(() => (nextAt = realTime.now() + minIntervalMs)));
  };

  const waitForLookup = async ({ timeoutMs = 5000, signal }: RequestOptions = {}): Promise<never> => {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const unwatch = signal && onAbort(signal, end);
    void refresh().then(end);
    await finishesWithin(ended, timeoutMs);
    unwatch?.();
    if (signal?.aborted === true) throw new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no');
    throw new ChannelError('RAFT_CHANNEL_LOST', problem, 'no');
  };
  const waiting: Channel = { closed: false, request: (_payload, options) => waitForLookup(options), close() {} };

  return {
    connect: (address, options) => (address === noInstance ? waiting : connector.connect(address, options)),
    seeds: () => found,
    lookUp: refresh,
  };
}
