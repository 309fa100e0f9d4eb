import { readdir } from 'node:fs/promises';
import type { Connector, Logger, Storage } from '@raft/core';
import type { TlsConfig } from '@raft/net';
import { createDiscovery, defaultListen, findOwnAddress, tlsForDiscovery } from '@raft/net/internal';
import { generateNodeId, loadAutopilot } from '@raft/member/internal';
import type { Autopilot } from '@raft/member/internal';
import { storedNodeId } from '@raft/storage-common/internal';
import type { DiscoveryOptions } from './discovery-options.js';
import type { ServerOptions } from './options.js';
import { detectStorage } from '../storages.js';
import { UsageError } from '../usage-error.js';

/** What `--discover` adds to a server. */
export interface ServerDiscovery {
  readonly identity: Pick<ServerOptions, 'id' | 'listen' | 'advertise'>;
  /** Makes the settings accept certificates for the names in `--discover`. */
  adaptTls(tls: TlsConfig): TlsConfig;
  /** Call this once the node has started. */
  start(node: object, connector: Connector): Autopilot;
  /** Cancels the lookups in progress. */
  close(): void;
}

/** Determines the node's id and address. Creates the storage if it is new, and leaves it closed. */
export async function prepareDiscovery(
  options: ServerOptions,
  { addresses, ...settings }: DiscoveryOptions,
  storage: Storage,
  logger: Logger,
): Promise<ServerDiscovery> {
  const listen = options.listen || defaultListen(addresses);
  const ephemeral = !options.storage.needsData;
  const id = ephemeral ? generateNodeId() : await readId(options, storage);
  const advertise = options.advertise || (await findOwnAddress(addresses, listen, logger));
  const startAutopilot = await loadAutopilot();
  const lookups = new AbortController();
  const discover = createDiscovery(addresses, { listen, signal: lookups.signal });
  return {
    identity: { id, listen, advertise },
    adaptTls: (tls) => tlsForDiscovery(tls, addresses),
    start: (node, connector) =>
      startAutopilot({ ...settings, node, address: advertise, connector, discover, ephemeral }),
    close: () => lookups.abort(),
  };
}

/** `--id` may stay on the command line of a node that switches from `--peers`, but it cannot name a new node. */
async function readId({ id, clusterId, directory }: ServerOptions, storage: Storage): Promise<string> {
  if (id !== '' && detectStorage(await readdir(directory)) === undefined) {
    throw new UsageError(`--discover generates the ID of a new node, and ${directory} has no data; remove --id`);
  }
  const stored = await storedNodeId(storage, clusterId, generateNodeId());
  if (id === '' || id === stored) return stored;
  throw new UsageError(`--data ${directory} belongs to node ${stored}, not to node ${id}; remove --id`);
}
