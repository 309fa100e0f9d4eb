import { InvalidArgumentError } from '@raft/core';
import type { Storage } from '@raft/core';
import { findOwnAddress } from '@raft/net/internal';
import { storedNodeId } from '@raft/storage-common/internal';
import type { DiscoveryOptions, ResolvedOptions } from './options.js';

/** Finds the id and the address that `peers` would otherwise specify. */
export async function identify(
  resolved: ResolvedOptions,
  discovery: DiscoveryOptions,
  storage: Storage,
): Promise<ResolvedOptions> {
  const { clusterId, directory, logger } = resolved;
  const id = directory === undefined ? resolved.id : await storedNodeId(storage, clusterId, resolved.id);
  // An `id` that is left over from `peers` is harmless for as long as the directory exists.
  if (discovery.expectedId !== undefined && discovery.expectedId !== id) {
    throw new InvalidArgumentError(
      `cannot use id with discover: ids are generated and stored with the data, and ${directory} belongs to node ${id}; remove the id option`,
    );
  }
  const address = discovery.advertise ?? (await findOwnAddress(discovery.source, discovery.listen, logger));
  return { ...resolved, id, listen: discovery.listen, network: { peers: {}, address } };
}
